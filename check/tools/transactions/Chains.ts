import { NONE } from "./Versions.ts"

/**
 * Which versions follow each other directly. What an object has at first begins a chain; versions of which nobody knows
 * what they followed begin others, which all come later, in some order.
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
