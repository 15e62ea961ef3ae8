/** Passes each control message to all listeners. A message without a listener is lost, as any message may be. */
import type { Letter } from "../Transport.ts"

export class Inbox {
  readonly #listeners: Array<(letter: Letter) => void> = []

  readonly listen = (listener: (letter: Letter) => void): void => void this.#listeners.push(listener)

  put(letter: Letter): void {
    for (const listener of this.#listeners) listener(letter)
  }
}
