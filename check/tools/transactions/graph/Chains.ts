// Version chains: the known parts of each object's version order.
import { NONE } from "../history/Versions.ts"

/**
 * Sequences of versions that follow each other directly. An object's initial version begins one chain. Each version
 * with an unknown predecessor begins another; those chains all come later, in an unknown order.
 */
export class Chains {
  readonly before: Int32Array
  readonly after: Int32Array

  constructor(before: Int32Array, after: Int32Array) {
    this.before = before
    this.after = after
  }

  copy(): Chains {
    return new Chains(this.before.slice(), this.after.slice())
  }

  /** Says that `version`, which begins a chain, follows `before`; false where another one does. */
  follow(version: number, before: number): boolean {
    if (this.after[before] !== NONE) return false
    this.after[before] = version
    this.before[version] = before
    return true
  }

  /** The last version of the chain that goes on from this one. */
  end(version: number): number {
    let end = version
    while (this.after[end] !== NONE) end = this.after[end]!
    return end
  }
}
