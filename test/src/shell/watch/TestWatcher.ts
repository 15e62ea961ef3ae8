/** A client of `Front.watch` that records its views. */
import type { Answer } from "../../../../src/client/Servers.ts"
import type { KeyChange, ViewPart, Watch, WatchHandle, WatchRequest } from "../../../../src/client/WatchEvents.ts"

export class TestWatcher {
  /** Every part, including keepalives. */
  readonly parts: Array<ViewPart> = []
  /** The first view, and each later one that has changes. */
  readonly views: Array<Record<string, string>> = []
  ending: Answer<never> | undefined
  /** The number of parts after which the connection is full. */
  room: number
  readonly handle: WatchHandle
  #changes: Array<KeyChange> = []

  constructor(
    watch: Watch,
    prefix: string,
    { room = Infinity, ...more }: Partial<WatchRequest & { room: number }> = {}
  ) {
    this.room = room
    this.handle = watch(
      { prefix, lists: true, ...more },
      { send: (part) => this.#receive(part), end: (answer) => void (this.ending = answer) }
    )
  }

  get view(): Record<string, string> | undefined {
    return this.views.at(-1)
  }

  get changes(): ReadonlyArray<KeyChange> {
    return this.parts.flatMap(({ changes }) => changes)
  }

  resume(room: number = Infinity): void {
    this.room = room
    this.handle.resume()
  }

  #receive(part: ViewPart): boolean {
    if (this.room <= 0 || this.ending !== undefined) throw new Error("a part for a full or ended connection")
    this.parts.push(part)
    this.#changes.push(...part.changes)
    if (part.isLast && (this.#changes.length > 0 || this.view === undefined)) {
      const view = { ...this.view }
      for (const [key, value] of this.#changes.splice(0)) {
        if (value === (view[key] ?? null)) throw new Error(`${key} has not changed`)
        if (value === null) delete view[key]
        else view[key] = value
      }
      this.views.push(view)
    }
    return --this.room > 0
  }
}
