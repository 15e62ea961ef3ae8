/** A `Front.watch` whose watches a test drives by hand. */
import type { ViewPart, Watch, WatchRequest, WatchSink } from "../../../../src/client/WatchEvents.ts"

export interface FakeWatch {
  readonly request: WatchRequest
  readonly sink: WatchSink
  onResume: () => void
  isClosed: boolean
}

export const view = (changes: ViewPart["changes"]): ViewPart => ({ changes, isLast: true, epoch: 0 })

export class FakeWatches {
  readonly all: Array<FakeWatch> = []
  onOpen: (watch: FakeWatch) => void = () => {}

  readonly watch: Watch = (request, sink) => {
    const watch: FakeWatch = { request, sink, onResume: () => {}, isClosed: false }
    this.all.push(watch)
    this.onOpen(watch)
    return { resume: () => watch.onResume(), close: () => watch.isClosed = true }
  }

  get open(): ReadonlyArray<FakeWatch> {
    return this.all.filter(({ isClosed }) => !isClosed)
  }
}
