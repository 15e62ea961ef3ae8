/** The subscribers, or the other watchers, of one shard on one replica. The feed leads each to the latest view. */
import type { Index } from "../../raft/Server.ts"
import type { Shard } from "../../shards/Configs.ts"
import { Continue, Open } from "../../shards/Watch.ts"
import type { Sighting } from "../../shards/Watch.ts"
import { isSettled } from "./Backlog.ts"
import type { Backlog } from "./Backlog.ts"
import { Cohort } from "./Cohort.ts"
import { EventQueue } from "./EventQueue.ts"
import type { KeyIndex } from "./KeyIndex.ts"
import { Leg } from "./Leg.ts"
import type { LegEvents, Position } from "./Leg.ts"
import { emptyView, viewOf } from "./View.ts"
import type { View } from "./View.ts"
import { sendCost } from "./Watcher.ts"
import type { Watcher } from "./Watcher.ts"
import type { Store } from "./WatchSource.ts"
import { inSteps } from "./Worker.ts"
import type { Task, Worker } from "./Worker.ts"

/** A watcher that has had its opening read, and no view yet. */
export interface Opening {
  /** The least index of its first view. */
  readonly read: Index
  readonly since: number
  readonly backlog: Backlog
}

export interface FeedOptions {
  readonly shard: Shard
  readonly forSubscribers: boolean
  readonly keys: () => KeyIndex
  readonly worker: Worker
  readonly requestRound: () => void
}

export class Feed {
  /** All watchers. Each is also opening, stalled, or in a cohort, once its backlog is known. */
  readonly watchers = new Set<Watcher>()
  readonly #opening = new Map<Watcher, Opening>()
  /** The watchers that have missed a part. They hold no queue, only their view or their position. */
  readonly #stalled = new Map<Watcher, Position | View>()
  /** The cohorts that have a complete view. */
  readonly #resting = new Map<View, Cohort>()
  /** The legs that run, and those of them that begin to run in the next round. */
  readonly #legs = new Set<Leg>()
  readonly #due = new Set<Leg>()
  /** Empty, unless the feed is for subscribers. */
  readonly queue = new EventQueue()
  /** Whether events may have gone unnoted. The next round ends the feed. */
  hasGap = false
  /** The number of cohorts that send their last parts. Rounds wait for them, so that cohorts meet at one view. */
  #finishing = 0
  #seen: Sighting<Store>
  #view: View
  #isBeating = false
  readonly options: FeedOptions
  readonly #events: LegEvents = {
    onStall: (watcher, position, isOnlyPart) => {
      watcher.moveTo(this.#stalled)
      this.#stalled.set(watcher, isOnlyPart && !watcher.isMidView ? position.leg.from : position)
    },
    onLastParts: () => void this.#finishing++,
    onArrival: (cohort, view) => {
      this.#finishing--
      this.#rest(cohort, view)
      this.options.requestRound()
    }
  }

  constructor(first: Sighting<Store>, options: FeedOptions) {
    this.#seen = first
    this.#view = viewOf(first.index, first.content!.kv)
    this.options = options
  }

  get view(): View {
    return this.#view
  }

  open(watcher: Watcher, opening: Opening): void {
    watcher.moveTo(this.#opening)
    this.#opening.set(watcher, opening)
    this.options.requestRound()
  }

  /** Takes a state of the replica, and returns whether the watches go on. */
  observe(seen: Sighting<Store>): boolean {
    const decision = Continue(this.#seen.index, seen)
    if (decision !== "show") return decision === "keep"
    const { kv } = seen.content!
    const hasEvents = this.queue.advance(seen.index)
    const isSame = !hasEvents && kv.data === this.#view.data && kv.ends === this.#seen.content!.kv.ends
    this.#seen = seen
    if (!isSame) this.#view = viewOf(seen.index, kv)
    return true
  }

  /** Starts every cohort that has something to send, and returns the cost. */
  round(): number {
    if (this.#finishing > 0) return 1
    const cost = 1 + this.#resting.size + this.#due.size + this.#opening.size
    for (const [view, cohort] of this.#resting) {
      if (view === this.#view) continue
      this.#resting.delete(view)
      this.#depart(cohort, view)
    }
    if (this.#opening.size > 0) this.#startFirstViews()
    for (const leg of this.#due) this.options.worker.add(this.#run(leg))
    this.#due.clear()
    if (this.options.forSubscribers)
      this.queue.dropUpTo(this.#legs.values().reduce((least, { to }) => Math.min(least, to.index), this.#view.index))
    return cost
  }

  #startFirstViews(): void {
    const cohort = new Cohort()
    for (const [watcher, { backlog, read }] of this.#opening)
      if (Open(read, this.#seen) === "show" && isSettled(backlog, this.#seen.content!)) cohort.add(watcher)
    if (cohort.watchers.size > 0) this.#depart(cohort, this.options.forSubscribers ? this.#view : emptyView)
  }

  #depart(cohort: Cohort, from: View): void {
    const { forSubscribers, keys, worker } = this.options
    const to = this.#view
    const leg = forSubscribers ? new Leg(cohort, to, to, this.queue.take(from.index)) : new Leg(cohort, from, to)
    this.#legs.add(leg)
    worker.add(this.#run(leg, leg.begin(keys())))
  }

  #enter(cohort: Cohort, position: Position): void {
    position.leg.enter(cohort, position)
    if (!this.#legs.has(position.leg)) this.#due.add(position.leg)
    this.#legs.add(position.leg)
  }

  *#run(leg: Leg, beginning: Iterable<number> = []): Task {
    yield* beginning
    yield* leg.run(this.#events)
    this.#legs.delete(leg)
    this.options.requestRound()
  }

  #rest(cohort: Cohort, view: View): void {
    if (cohort.watchers.size > 0) this.#resting.set(view, this.#resting.get(view)?.merge(cohort) ?? cohort)
  }

  /** Goes on with a watcher whose connection has room again. */
  resume(watcher: Watcher): void {
    const stop = this.#stalled.get(watcher)
    if (stop === undefined) return
    const cohort = new Cohort()
    cohort.add(watcher)
    if ("leg" in stop) this.#enter(cohort, stop)
    else this.#rest(cohort, stop)
    this.options.requestRound()
  }

  /** The states that watchers keep, oldest first for each group of watchers. */
  *kept(): Generator<readonly [views: ReadonlyArray<View>, watchers: Iterable<Watcher>]> {
    const viewsOf = ({ from, to }: Leg): ReadonlyArray<View> => from === emptyView ? [to] : [from, to]
    for (const leg of this.#legs) yield [viewsOf(leg), leg.watchers()]
    for (const [watcher, stop] of this.#stalled) yield ["leg" in stop ? viewsOf(stop.leg) : [stop], [watcher]]
  }

  /** The legs that run, or on which a watcher is stalled. */
  legs(): ReadonlySet<Leg> {
    return new Set([...this.#legs, ...this.#stalled.values().flatMap((stop) => "leg" in stop ? [stop.leg] : [])])
  }

  /** The keys whose locks delay first views. */
  lockedKeys(): ReadonlyArray<string> {
    return [...new Set([...this.#opening.values()].flatMap(({ backlog }) => backlog.locks.map(({ key }) => key)))]
  }

  /** Sends each watcher an empty part, and ends those that have waited, or have been full, for more than `lagMs`. */
  *keepAlive(time: number, lagMs: number): Task {
    const tooEarly = time - lagMs
    if (this.#isBeating) return
    this.#isBeating = true
    const { epoch } = this.#view
    const [midView, last] = [{ changes: [], isLast: false, epoch }, { changes: [], isLast: true, epoch }]
    yield* inSteps(this.watchers, (watcher) => {
      if ((this.#opening.get(watcher)?.since ?? time) < tooEarly) watcher.end({ type: "busy", locked: true })
      else if (!watcher.isFull) watcher.send(watcher.isMidView ? midView : last)
      else if ((watcher.fullSince ??= time) < tooEarly) watcher.end({ type: "busy" }, `was not read for ${lagMs} ms`)
      return sendCost
    })
    this.#isBeating = false
  }
}
