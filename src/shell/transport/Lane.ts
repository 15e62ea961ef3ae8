/** A first-in, first-out queue that knows the size of its items in bytes. */

interface Node<A> {
  readonly item: A
  readonly bytes: number
  next: Node<A> | undefined
}

export class Lane<A> {
  length = 0
  bytes = 0
  #first: Node<A> | undefined
  #last: Node<A> | undefined

  add(item: A, bytes: number): void {
    const node: Node<A> = { item, bytes, next: undefined }
    if (this.#last === undefined) this.#first = node
    else this.#last.next = node
    this.#last = node
    this.length++
    this.bytes += bytes
  }

  /** The size of the oldest item; 0 if the lane is empty. */
  get nextBytes(): number {
    return this.#first?.bytes ?? 0
  }

  /** Removes the oldest item. The lane must not be empty. */
  take(): A {
    const { bytes, item, next } = this.#first!
    this.#first = next
    if (next === undefined) this.#last = undefined
    this.length--
    this.bytes -= bytes
    return item
  }

  /** Moves the oldest items that fit into `room` bytes to `batch`, and returns the room that is left. */
  fill(batch: Array<A>, room: number): number {
    const floor = this.bytes - room
    while (this.length > 0 && this.bytes - this.nextBytes >= floor) batch.push(this.take())
    return this.bytes - floor
  }
}
