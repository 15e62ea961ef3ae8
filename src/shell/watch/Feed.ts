/** The watchers of one shard on one replica. The feed leads each of them to the latest view. */
import type { Index } from "../../raft/Server.ts"
import { Continue, Open } from "../../shards/Watch.ts"
import type { Sighting } from "../../shards/Watch.ts"
import { isSettled } from "./Backlog.ts"
import type { Backlog } from "./Backlog.ts"
import { Cohort } from "./Cohort.ts"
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
  readonly read: Index
  readonly since: number
  readonly lists: boolean
  readonly backlog: Backlog
}

/** The listings of one shard that run at once. */
const maxListings = 4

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
  /** The listings that have not stopped yet. Watchers that open meanwhile wait for a keepalive, and share the next. */
  readonly #listings = new Set<Leg>()
  #hasWaited = false
  /** The number of cohorts that send their last parts. Rounds wait for them, so that cohorts meet at one view. */
  #finishing = 0
  #seen: Sighting<Store>
  #view: View
  #isBeating = false
  readonly #worker: Worker
  readonly #requestRound: () => void
  readonly #events: LegEvents = {
    onStall: (watcher, position, isOnlyPart) => {
      watcher.moveTo(this.#stalled)
      this.#stalled.set(watcher, isOnlyPart && !watcher.isMidView ? position.leg.from : position)
    },
    onLastParts: () => void this.#finishing++,
    onArrival: (cohort, view) => {
      this.#finishing--
      this.#rest(cohort, view)
      this.#requestRound()
    }
  }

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
    const cost = 1 + this.#resting.size + this.#due.size + this.#opening.size
    for (const [view, cohort] of this.#resting) {
      if (view === this.#view) continue
      this.#resting.delete(view)
      this.#depart(cohort, view)
    }
    if (this.#opening.size > 0) this.#startFirstViews()
    for (const leg of this.#due) this.#worker.add(this.#run(leg))
    this.#due.clear()
    return cost
  }

  #startFirstViews(): void {
    const mayList = this.#listings.size < (this.#hasWaited ? maxListings : 1)
    const [listing, marking] = [new Cohort(), new Cohort()]
    for (const [watcher, { backlog, lists, read }] of this.#opening) {
      if (lists && !mayList || Open(read, this.#seen) !== "show" || !isSettled(backlog, this.#seen.content!)) continue
      ;(lists ? listing : marking).add(watcher)
    }
    this.#hasWaited = false
    if (listing.watchers.size > 0) this.#listings.add(this.#depart(listing, emptyView))
    if (marking.watchers.size > 0) this.#depart(marking, this.#view)
  }

  #depart(cohort: Cohort, from: View): Leg {
    const leg = new Leg(from, this.#view)
    this.#enter(cohort, leg.start)
    return leg
  }

  #enter(cohort: Cohort, position: Position): void {
    position.leg.enter(cohort, position)
    if (!this.#legs.has(position.leg)) this.#due.add(position.leg)
    this.#legs.add(position.leg)
  }

  *#run(leg: Leg): Task {
    yield* leg.run(this.#events)
    this.#legs.delete(leg)
    this.#listings.delete(leg)
    this.#requestRound()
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
    this.#requestRound()
  }

  /** The states that watchers keep, oldest first for each group of watchers. */
  *kept(): Generator<readonly [views: ReadonlyArray<View>, watchers: Iterable<Watcher>]> {
    const viewsOf = ({ from, to }: Leg): ReadonlyArray<View> => from === emptyView ? [to] : [from, to]
    for (const leg of this.#legs) yield [viewsOf(leg), leg.watchers()]
    for (const [watcher, stop] of this.#stalled) yield ["leg" in stop ? viewsOf(stop.leg) : [stop], [watcher]]
  }

  /** The keys whose locks delay first views. */
  lockedKeys(): ReadonlyArray<string> {
    return [...new Set([...this.#opening.values()].flatMap(({ backlog }) => backlog.locks.map(({ key }) => key)))]
  }

  /** Sends each watcher an empty part, and ends those that have waited, or have been full, for more than `lagMs`. */
  *keepAlive(time: number, lagMs: number): Task {
    const tooEarly = time - lagMs
    this.#hasWaited = this.#opening.size > 0
    if (this.#hasWaited) this.#requestRound()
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
