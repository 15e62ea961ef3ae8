// The errors that the online checker remembers, because its caller may have taken them for timeouts.

/** Anything may be thrown, even `undefined`. */
interface Thrown {
  readonly error: unknown
}

/** The first errors of each object. The object `undefined` stands for an operation whose key was refused. */
export class OnlineErrors<Subject> {
  readonly #unchecked = new Map<Subject | undefined, Thrown>()
  readonly #doubts = new Map<Subject | undefined, Thrown>()

  /** The error left an operation unchecked, so a pass may be false. */
  noteUnchecked(object: Subject | undefined, error: unknown): void {
    this.#unchecked.getOrInsert(object, { error })
  }

  /** A violation may be false, so the error replaces it. A pass stays true. */
  noteDoubt(object: Subject | undefined, error: () => unknown): void {
    this.#doubts.getOrInsertComputed(object, () => ({ error: error() }))
  }

  hasUnchecked(object: Subject): boolean {
    return this.#unchecked.has(object)
  }

  get firstUnchecked(): Thrown | undefined {
    return this.#unchecked.values().next().value
  }

  /** An operation whose key was refused may belong to any object. */
  doubtOf(object: Subject): Thrown | undefined {
    return this.#doubts.get(object) ?? this.#doubts.get(undefined)
  }
}
