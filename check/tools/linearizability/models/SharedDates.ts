// A model may compare dates by identity, as in `days.includes(day)`. So all arguments with one time are one `Date`. If the
// model could change two dates of a state through one object, the sharing ends, and each place gets a date of its own.
import { StateCopy } from "./StateCopy.ts"

const setters = Object.getOwnPropertyNames(Date.prototype).filter((name) => name.startsWith("set"))

/** Makes each setter of the date call `refuse`. */
export const readOnlyDate = (date: Date, refuse: () => never): void => {
  for (const name of setters) Object.defineProperty(date, name, { value: refuse })
}

export class SharedDates {
  isSharing = true
  /** A date's identity matters only while a state has it. */
  readonly #known = new Map<string, WeakRef<Date>>()
  readonly #collected = new FinalizationRegistry<string>((text) => {
    if (this.#known.get(text)?.deref() === undefined) this.#known.delete(text)
  })

  readonly #refuse = (): never => {
    this.isSharing = false
    throw new TypeError("a shared date is read-only")
  }

  /** The date for an argument. */
  readonly of = (text: string): Date => {
    const known = this.isSharing ? this.#known.get(text)?.deref() : new Date(text)
    if (known !== undefined) return known
    const date = new Date(text)
    readOnlyDate(date, this.#refuse)
    this.#known.set(text, new WeakRef(date))
    this.#collected.register(date, text)
    return date
  }

  /** What the copy of a state has in one place of a shared date; `undefined` for any other date. */
  readonly copyOf = (date: Date): Date | undefined =>
    date.setTime !== this.#refuse ? undefined : this.isSharing ? date : new Date(date)

  /** Ends the sharing if the state has a writable date twice. `structuredClone` makes one of a date that was shared twice. */
  noteClones(state: unknown): void {
    const writable = (date: Date): Date | undefined => date.setTime === this.#refuse ? undefined : date
    if (new StateCopy(state, writable).repeatsDate) this.isSharing = false
  }

  /** The result of a call. A call that ends the sharing runs again. */
  guarded<A>(call: () => A): A {
    const wasSharing = this.isSharing
    try {
      const result = call()
      if (this.isSharing === wasSharing) return result
    } catch (error) {
      if (this.isSharing === wasSharing) throw error
    }
    return call()
  }
}
