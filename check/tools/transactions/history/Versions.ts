// The version forest of a history.
import { MISSING, Pairs } from "../../linearizability/procedures/Pairs.ts"
import { Column } from "./Column.ts"

/** No version, no operation, no transaction. */
export const NONE = -1

/**
 * The versions of all objects, as a forest: a version's parent is the version that it was derived from. A read of a
 * list identifies all earlier versions, because each version adds one element. If the reads of a list agree, its
 * versions form a chain, so a million reads of long lists need no more memory than the longest of them.
 */
export class Versions {
  readonly #initial = new Column()
  readonly #keys = new Column()
  readonly #values = new Column()
  readonly #before = new Column()
  readonly #after = new Column()
  /** By version and element, the later successors of a version. They exist only where reads contradict each other. */
  readonly #forks = new Pairs()

  get length(): number {
    return this.#keys.length
  }

  /** What an object has at first. */
  initial(key: number): number {
    while (this.#initial.length <= key) this.#initial.push(NONE)
    const known = this.#initial.at(key)
    if (known !== NONE) return known
    const version = this.#add(key, 0, NONE)
    this.#initial.set(key, version)
    return version
  }

  /** The version that `value` makes of `version`. */
  next(version: number, value: number): number {
    const first = this.#after.at(version)
    if (first !== NONE && this.#values.at(first) === value) return first
    const fork = first === NONE ? MISSING : this.#forks.get(version, value)
    if (fork !== MISSING) return fork
    const made = this.#add(this.#keys.at(version), value, version)
    if (first === NONE) this.#after.set(version, made)
    else this.#forks.set(version, value, made)
    return made
  }

  key(version: number): number {
    return this.#keys.at(version)
  }

  /** The element that the version has more than the one before, or the register's value. */
  value(version: number): number {
    return this.#values.at(version)
  }

  before(version: number): number {
    return this.#before.at(version)
  }

  /** The first of those that were made from this one; there are more where reads contradict each other. */
  after(version: number): number {
    return this.#after.at(version)
  }

  #add(key: number, value: number, before: number): number {
    this.#keys.push(key)
    this.#values.push(value)
    this.#before.push(before)
    this.#after.push(NONE)
    return this.#keys.length - 1
  }
}
