/** Where what has arrived at a server waits until its program asks for it. */
import * as Effect from "effect/Effect"

export class Port<A> {
  #arrived: Array<A> = []
  #wake: (() => void) | undefined
  #listener: ((one: A) => void) | undefined

  /** Hears each as it arrives, and nobody receives. */
  readonly listen = (listener: (one: A) => void): void => {
    this.#listener = listener
    this.#arrived.splice(0).forEach(listener)
  }

  put(one: A): void {
    if (this.#listener !== undefined) return this.#listener(one)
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
