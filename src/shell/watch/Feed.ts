/** The watchers of one shard on one replica. The feed leads each of them to the latest view. */
import type { Index } from "../../raft/Server.ts"
import { Continue, Open } from "../../shards/Watch.ts"
import type { Sighting } from "../../shards/Watch.ts"
import { isSettled } from "./Backlog.ts"
import type { Backlog } from "./Backlog.ts"
import { Cohort, startOf } from "./Cohort.ts"
import type { Position } from "./Cohort.ts"
import type { Comparison } from "./Comparison.ts"
import { emptyView, viewOf } from "./View.ts"
import type { View } from "./View.ts"
import { sendCost } from "./Watcher.ts"
import type { Watcher } from "./Watcher.ts"
import type { Store } from "./WatchSource.ts"
import { inSteps } from "./Worker.ts"
import type { Task, Worker } from "./Worker.ts"

/** A watcher that has had its opening read, and no view yet. */
export interface Opening {
  readonly read: Index
  readonly since: number
  readonly lists: boolean
  readonly backlog: Backlog
}

export class Feed {
  /** All watchers. Each is also opening, stalled, or in a cohort, once its backlog is known. */
  readonly watchers = new Set<Watcher>()
  readonly #opening = new Map<Watcher, Opening>()
  /** The watchers that have missed a step. They hold no queue, only the position before that step. */
  readonly #stalled = new Map<Watcher, Position>()
  /** The cohorts that have a complete view. */
  readonly #resting = new Map<View, Cohort>()
  /** The cohorts that go on in the middle of a view in the next round. */
  readonly #resumed = new Map<Comparison, readonly [Cohort, Position]>()
  readonly #running = new Map<Cohort, Position>()
  /** The cohort of the latest listing. Watchers that open while it runs share the next one. */
  #listing: Cohort | undefined
  /** The number of cohorts that send their last parts. Rounds wait for them, so that cohorts meet at one view. */
  #finishing = 0
  #seen: Sighting<Store>
  #view: View
  #isBeating = false
  readonly #worker: Worker
  readonly #requestRound: () => void

  constructor(first: Sighting<Store>, worker: Worker, requestRound: () => void) {
    this.#seen = first
    this.#view = viewOf(first.index, first.content!.kv)
    this.#worker = worker
    this.#requestRound = requestRound
  }

  get view(): View {
    return this.#view
  }

  open(watcher: Watcher, opening: Opening): void {
    watcher.moveTo(this.#opening)
    this.#opening.set(watcher, opening)
    this.#requestRound()
  }

  /** Takes a state of the replica, and returns whether the watches go on. */
  observe(seen: Sighting<Store>): boolean {
    const decision = Continue(this.#seen.index, seen)
    if (decision !== "show") return decision === "keep"
    const { kv } = seen.content!
    const isSame = kv.data === this.#view.data && kv.ends === this.#seen.content!.kv.ends
    this.#seen = seen
    if (!isSame) this.#view = viewOf(seen.index, kv)
    return true
  }

  /** Starts every cohort that has something to send, and returns the cost. */
  round(): number {
    if (this.#finishing > 0) return 1
    const cost = 1 + this.#resting.size + this.#resumed.size + this.#opening.size
    for (const [view, cohort] of this.#resting) {
      if (view === this.#view) continue
      this.#resting.delete(view)
      this.#start(cohort, startOf(view, this.#view))
    }
    for (const [cohort, position] of this.#resumed.values()) this.#start(cohort, position)
    this.#resumed.clear()
    if (this.#opening.size > 0) this.#startFirstViews()
    return cost
  }

  #startFirstViews(): void {
    const mayList = this.#listing === undefined || !this.#running.has(this.#listing)
    const [listing, marking] = [new Cohort(), new Cohort()]
    for (const [watcher, { backlog, lists, read }] of this.#opening) {
      if (lists && !mayList || Open(read, this.#seen) !== "show" || !isSettled(backlog, this.#seen.content!)) continue
      ;(lists ? listing : marking).add(watcher)
    }
    if (mayList) this.#listing = listing
    this.#start(listing, startOf(emptyView, this.#view))
    this.#start(marking, startOf(this.#view, this.#view))
  }

  #start(cohort: Cohort, position: Position): void {
    if (cohort.watchers.size === 0) return
    this.#running.set(cohort, position)
    this.#worker.add(this.#run(cohort, position))
  }

  *#run(cohort: Cohort, start: Position): Task {
    const { from, to } = start
    for (let next: Comparison | undefined = start.rest; next !== undefined && cohort.watchers.size > 0;) {
      const position: Position = { from, to, rest: next }
      const { changes, cost, rest } = cohort.compare(position)
      const isLast = rest === undefined
      if (isLast) this.#finishing++
      yield cost
      yield* cohort.send(changes, { isLast, epoch: to.epoch }, (watcher) => this.#stall(watcher, position))
      if (isLast) this.#finishing--
      next = rest
    }
    this.#running.delete(cohort)
    cohort.isLate = false
    if (cohort.watchers.size > 0) this.#rest(cohort, to)
    this.#requestRound()
  }

  #rest(cohort: Cohort, view: View): void {
    const other = this.#resting.get(view) ?? new Cohort()
    const [small, large] = other.watchers.size < cohort.watchers.size ? [other, cohort] : [cohort, other]
    for (const watcher of small.watchers) large.add(watcher)
    this.#resting.set(view, large)
  }

  /** A watcher that has been sent nothing of the next view needs only its last one. */
  #stall(watcher: Watcher, position: Position): void {
    watcher.moveTo(this.#stalled)
    this.#stalled.set(watcher, watcher.isMidView ? position : startOf(position.from, position.from))
  }

  /** Goes on with a watcher whose connection has room again. */
  resume(watcher: Watcher): void {
    const position = this.#stalled.get(watcher)
    if (position === undefined) return
    const cohort = this.#resumed.get(position.rest)?.[0] ?? new Cohort()
    cohort.isLate = true
    cohort.add(watcher)
    if (watcher.isMidView) this.#resumed.set(position.rest, [cohort, position])
    else this.#rest(cohort, position.from)
    this.#requestRound()
  }

  /** The watchers that keep old states because they are slow, each with its position. */
  *slow(): Generator<readonly [Watcher, Position]> {
    yield* this.#stalled
    for (const [cohort, position] of this.#running)
      if (cohort.isLate) { for (const watcher of cohort.watchers) yield [watcher, position] }
  }

  /** The keys whose locks delay first views. */
  lockedKeys(): ReadonlyArray<string> {
    return [...new Set([...this.#opening.values()].flatMap(({ backlog }) => backlog.locks.map(({ key }) => key)))]
  }

  /** Sends each watcher an empty part, and ends those that have waited, or have been full, since before `tooEarly`. */
  *keepAlive(time: number, tooEarly: number): Task {
    if (this.#isBeating) return
    this.#isBeating = true
    const { epoch } = this.#view
    const [midView, last] = [{ changes: [], isLast: false, epoch }, { changes: [], isLast: true, epoch }]
    yield* inSteps(this.watchers, (watcher) => {
      if ((this.#opening.get(watcher)?.since ?? time) < tooEarly) watcher.end({ type: "busy", locked: true })
      else if (!watcher.isFull) watcher.send(watcher.isMidView ? midView : last)
      else if ((watcher.fullSince ??= time) < tooEarly) watcher.endForLag()
      return sendCost
    })
    this.#isBeating = false
  }
}
