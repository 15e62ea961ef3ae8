/**
 * Passes each control message to all listeners. A message without a listener is lost, as any message may be.
 *
 * Messages that wait for the disk may take half the process's budget. Beyond that, a group above its equal share drops
 * entries and snapshot chunks, and the other groups continue.
 */
import type { Letter } from "../Transport.ts"

export class Inbox {
  readonly #listeners: Array<(letter: Letter) => void> = []

  readonly listen = (listener: (letter: Letter) => void): void => void this.#listeners.push(listener)

  put(letter: Letter): void {
    for (const listener of this.#listeners) listener(letter)
  }
}
