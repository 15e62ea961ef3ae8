/** The watches of one replica. They share one subscription and one probe. src/shards/Watch.ts has the rule. */
import type { Answer } from "../../client/Servers.ts"
import { keepaliveMs } from "../../client/WatchEvents.ts"
import type { Index } from "../../raft/Server.ts"
import type { Shard } from "../../shards/Configs.ts"
import { Continue, Open, OpeningRead, ProbeRead, Survives } from "../../shards/Watch.ts"
import type { Sighting } from "../../shards/Watch.ts"
import type { AppliedEntry } from "../replica/Replicated.ts"
import { backlogOf } from "./Backlog.ts"
import { eventsOf } from "./Events.ts"
import { Feed } from "./Feed.ts"
import type { KeyIndex } from "./KeyIndex.ts"
import { sendCost } from "./Watcher.ts"
import type { Watcher } from "./Watcher.ts"
import type { WatchLimits } from "./watchLimits.ts"
import type { Store, WatchedReplica, WatchSource } from "./WatchSource.ts"
import { inSteps } from "./Worker.ts"
import type { Task, Worker } from "./Worker.ts"

export interface HubOptions extends Pick<WatchSource<unknown>, "onLocked"> {
  readonly limits: WatchLimits
  readonly worker: Worker
  readonly indexOf: (shard: Shard) => KeyIndex
  readonly now: () => number
  readonly elsewhere: (shard: Shard) => Answer<never>
}

/** The interval of `tick`, and so of the retries of a probe. */
export const tickMs = keepaliveMs / 4

interface Seen<State> {
  readonly state: State
  readonly index: Index
}

const noAnswer: Answer<never> = { type: "notLeader", leader: null }
const skipped: Answer<never> = { type: "notLeader", leader: null, reason: "the server may have missed an event" }

const feedId = (shard: Shard, forSubscribers: boolean): number => 2 * shard + Number(forSubscribers)

export class Hub<State> {
  /** By `feedId`. */
  readonly feeds = new Map<number, Feed>()
  /** The subscribers that have a feed. */
  readonly #subscribers = new Set<Watcher>()
  /** Every watcher, with its feed once the opening read has succeeded. */
  readonly #watchers = new Map<Watcher, Feed | undefined>()
  readonly #replica: WatchedReplica<State>
  readonly #options: HubOptions
  readonly #unsubscribe: () => void
  #latest: Seen<State> | undefined
  /** The state after the latest entry, which may not be durable yet. */
  #applied: Seen<State> | undefined
  #isRoundDue = false
  #isProbing = false
  /** The time since the latest successful probe. It is counted in ticks, so a pause of the process ends no watch. */
  #silenceMs = 0
  /** The answer to the latest probe, if that has failed. */
  #refusal = noAnswer

  constructor(replica: WatchedReplica<State>, options: HubOptions) {
    this.#replica = replica
    this.#options = options
    this.#unsubscribe = replica.subscribe((applied) => {
      options.worker.noteWrite()
      this.#observe(applied)
    }, { isPrompt: true })
  }

  open(watcher: Watcher): void {
    this.#watchers.set(watcher, undefined)
    this.#replica.readThen(OpeningRead, (state, index, elapsed) => ({ state, index, elapsed }), (answer) => {
      if (answer.type !== "replied") return watcher.end(answer)
      this.#observe(answer.reply)
      this.#options.worker.add(this.#admit(watcher, answer.reply))
    })
  }

  resume(watcher: Watcher): void {
    this.#watchers.get(watcher)?.resume(watcher)
  }

  /** Forgets a closed watcher, and returns whether it was the last. The hub is of no use after that. */
  remove(watcher: Watcher): boolean {
    const id = feedId(watcher.shard, watcher.isSubscriber)
    const feed = this.#watchers.get(watcher)
    feed?.watchers.delete(watcher)
    if (feed?.watchers.size === 0 && this.feeds.get(id) === feed) this.feeds.delete(id)
    this.#subscribers.delete(watcher)
    this.#watchers.delete(watcher)
    if (this.#watchers.size === 0) this.#unsubscribe()
    return this.#watchers.size === 0
  }

  /** Notes the events of an entry for the subscribers. */
  applied(index: Index, applied: AppliedEntry<State, unknown>): void {
    // `applied.before` may already lack the keys that expire at the entry.
    const previous = this.#applied
    const { state } = applied
    if (previous?.index !== index - 1) return this.#skipTo({ state, index })
    this.#applied = { state, index }
    if (this.#subscribers.size === 0) return
    for (const shard of this.#replica.changed(previous.state, state)) {
      const feed = this.feeds.get(feedId(shard, true))
      if (feed === undefined) continue
      const before = this.#replica.visible(previous.state, shard)
      const after = this.#replica.visible(state, shard)
      if (before === undefined || after === undefined) feed.hasGap = true
      else feed.queue.note(index, eventsOf(before.kv, after.kv, this.#replica.written(applied)))
    }
  }

  /** An installed snapshot hides the events of the entries that it covers. */
  #skipTo(seen: Seen<State>): void {
    this.#applied = seen
    for (const feed of this.feeds.values()) feed.hasGap = feed.options.forSubscribers
  }

  /** Begins a probe if one is due, or ends all watches if none has succeeded for too long. */
  tick(): void {
    const { limits, worker } = this.#options
    const refusal = this.#refusal
    this.#silenceMs += tickMs
    if (!Survives(this.#silenceMs, limits.patienceMs)) {
      worker.add(endAll([...this.#watchers.keys()], () => refusal))
      // A watcher that joins meanwhile has its own opening read.
      this.#silenceMs = 0
      this.#isProbing = false
    } else if (!this.#isProbing && this.#silenceMs >= keepaliveMs - tickMs) this.#probe()
  }

  #probe(): void {
    const { limits, now, onLocked, worker } = this.#options
    this.#isProbing = true
    this.#replica.readThen(ProbeRead, (state, index) => ({ state, index }), (answer) => {
      this.#isProbing = false
      this.#refusal = answer.type === "replied" ? noAnswer : answer
      if (answer.type !== "replied") return
      this.#silenceMs = 0
      this.#observe(answer.reply)
      for (const feed of this.feeds.values()) {
        onLocked?.(feed.lockedKeys())
        worker.add(feed.keepAlive(now(), limits.lagMs))
      }
    })
  }

  #observe({ index, state }: Seen<State>): void {
    if (Continue(this.#latest?.index ?? -1, { index, content: state }) === "keep") return
    this.#latest = { state, index }
    if (index > (this.#applied?.index ?? -1)) this.#skipTo(this.#latest)
    this.#requestRound()
  }

  #sighting({ index, state }: Seen<State>, shard: Shard): Sighting<Store> {
    return { index, content: this.#replica.visible(state, shard) }
  }

  *#admit(watcher: Watcher, read: Seen<State> & { readonly elapsed: number }): Task {
    const { elsewhere, indexOf, now, onLocked, worker } = this.#options
    const { isSubscriber: forSubscribers, prefix, shard } = watcher
    const seen = this.#sighting(read, shard)
    if (watcher.isClosed) return
    if (Open(read.index, seen) === "end") return watcher.end(elsewhere(shard))
    const [id, keys] = [feedId(shard, forSubscribers), () => indexOf(shard)]
    const feed = this.feeds.getOrInsertComputed(
      id,
      () => new Feed(seen, { shard, forSubscribers, keys, worker, requestRound: () => this.#requestRound() })
    )
    if (forSubscribers) this.#subscribers.add(watcher)
    this.#watchers.set(watcher, feed)
    feed.watchers.add(watcher)
    // The entries that were applied before this moment may have no events, so the first view must include them.
    const first = forSubscribers ? this.#applied!.index : read.index
    const reading = this.#replica.timeOf(read.state, shard) + read.elapsed
    const backlog = yield* backlogOf(seen.content!, reading, prefix, onLocked && keys())
    onLocked?.(backlog.locks.map(({ key }) => key))
    if (!watcher.isClosed) feed.open(watcher, { read: first, since: now(), backlog })
    yield sendCost
  }

  /** States that arrive before the round begins are merged. */
  #requestRound(): void {
    if (this.#isRoundDue) return
    this.#isRoundDue = true
    this.#options.worker.add(this.#round())
  }

  *#round(): Task {
    const { elsewhere, worker } = this.#options
    this.#isRoundDue = false
    yield* inSteps(this.feeds, ([id, feed]) => {
      const { shard } = feed.options
      const isServed = feed.observe(this.#sighting(this.#latest!, shard))
      if (isServed && !feed.hasGap) return feed.round()
      this.feeds.delete(id)
      worker.add(endAll(feed.watchers, () => isServed ? skipped : elsewhere(shard)))
      return 1
    })
  }
}

const endAll = (watchers: Iterable<Watcher>, answer: () => Answer<never>): Task =>
  inSteps(watchers, (watcher) => {
    watcher.end(answer())
    return sendCost
  })
