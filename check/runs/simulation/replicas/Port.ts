/** Where what has arrived at a server waits until its program asks for it. */
import * as Effect from "effect/Effect"

export class Port<A> {
  #arrived: Array<A> = []
  #wake: (() => void) | undefined
  readonly #listeners: Array<(one: A) => void> = []

  /** Adds a listener. Every listener hears each arrival, and nobody receives. */
  readonly listen = (listener: (one: A) => void): void => {
    this.#listeners.push(listener)
    this.#arrived.splice(0).forEach(listener)
  }

  put(one: A): void {
    if (this.#listeners.length > 0) return this.#listeners.forEach((listener) => listener(one))
    this.#arrived.push(one)
    this.#wake?.()
  }

  readonly receive: Effect.Effect<ReadonlyArray<A>> = Effect.suspend(() => {
    const all = this.#arrived
    this.#arrived = []
    return all.length > 0 ? Effect.succeed(all) : Effect.andThen(this.#something, this.receive)
  })

  readonly #something = Effect.callback<void>((resume) => {
    this.#wake = () => {
      this.#wake = undefined
      resume(Effect.void)
    }
    return Effect.sync(() => {
      this.#wake = undefined
    })
  })
}
