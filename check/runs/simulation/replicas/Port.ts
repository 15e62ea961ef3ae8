/** Where what has arrived at a server waits until its program listens. */
export class Port<A> {
  #arrived: Array<A> = []
  readonly #listeners: Array<(one: A) => void> = []

  /** Adds a listener. Every listener hears each arrival. */
  readonly listen = (listener: (one: A) => void): void => {
    this.#listeners.push(listener)
    this.#arrived.splice(0).forEach(listener)
  }

  put(one: A): void {
    if (this.#listeners.length > 0) return this.#listeners.forEach((listener) => listener(one))
    this.#arrived.push(one)
  }
}
