/**
 * The watches of one connection. While the connection is full, each watch holds at most one part, which is not encoded
 * yet. The waiting watches then take turns, so that a long listing does not starve the others. A watch without a
 * listing never waits.
 */
import type { Answer } from "../../client/Servers.ts"
import type { ViewPart, Watch, WatchHandle, WatchRequest } from "../../client/WatchEvents.ts"
import { encodeEnd, encodePart } from "../../client/watchPushes.ts"
import type { Bytes } from "../../wire/Resp.ts"
import type { Client } from "./Command.ts"

interface OpenWatch {
  readonly id: number
  /** Whether the watch ends with its first view. */
  readonly once: boolean
  handle: WatchHandle | undefined
}

export class ConnectionWatches {
  readonly #client: Client
  readonly #errorOf: (answer: Answer<never>) => Bytes
  readonly #open = new Map<number, OpenWatch>()
  /** The watches that wait for room, in the order of their turns, each with the part that it holds. */
  readonly #waiting = new Map<OpenWatch, ViewPart | undefined>()
  #unregister: (() => void) | undefined

  constructor(client: Client, errorOf: (answer: Answer<never>) => Bytes) {
    this.#client = client
    this.#errorOf = errorOf
  }

  has(id: number): boolean {
    return this.#open.has(id)
  }

  open(id: number, source: Watch, request: WatchRequest, once: boolean): void {
    const watch: OpenWatch = { id, once, handle: undefined }
    this.#open.set(id, watch)
    this.#unregister ??= this.#client.pushes.add({
      onDrain: () => this.#takeTurns(),
      onEnd: () => this.#open.forEach(({ id }) => this.close(id))
    })
    watch.handle = source(request, {
      send: (part) => request.lists ? this.#send(watch, part) : this.#push(id, part),
      end: (answer) => this.#end(id, answer)
    })
    if (!this.has(id)) watch.handle.close()
  }

  /** Returns whether the watch was open. */
  close(id: number): boolean {
    const watch = this.#open.get(id)
    if (watch === undefined) return false
    this.#open.delete(id)
    this.#waiting.delete(watch)
    watch.handle?.close()
    if (this.#open.size === 0) {
      this.#unregister?.()
      this.#unregister = undefined
    }
    return true
  }

  /** A connection that is still full when its last watch has fallen behind is closed, which frees its buffers. */
  #end(id: number, answer: Answer<never>): void {
    if (!this.close(id)) return
    const { protocol, pushes } = this.#client
    const hasLagged = answer.type === "busy" && answer.locked !== true
    if (hasLagged && pushes.isFull && this.#open.size === 0) pushes.close()
    else pushes.send(encodeEnd(id, this.#errorOf(answer), protocol))
  }

  #push(id: number, part: ViewPart): boolean {
    return this.#client.pushes.send(...encodePart(id, part, this.#client.protocol))
  }

  /** Returns whether the watch may send another part at once. */
  #send(watch: OpenWatch, part: ViewPart): boolean {
    if (this.#client.pushes.isFull) {
      this.#waiting.set(watch, part)
      return false
    }
    const hasRoom = this.#push(watch.id, part)
    if (watch.once && part.isLast) {
      this.close(watch.id)
      return false
    }
    if (!hasRoom) this.#waiting.set(watch, undefined)
    return hasRoom
  }

  #takeTurns(): void {
    for (const [watch, part] of this.#waiting) {
      if (this.#client.pushes.isFull) return
      this.#waiting.delete(watch)
      if (part === undefined || this.#send(watch, part)) watch.handle?.resume()
    }
  }
}
