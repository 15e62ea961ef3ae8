/** The watches of one replica. They share one subscription and one probe. src/shards/Watch.ts has the rule. */
import type { Answer } from "../../client/Servers.ts"
import { keepaliveMs } from "../../client/WatchEvents.ts"
import type { Index } from "../../raft/Server.ts"
import type { Shard } from "../../shards/Configs.ts"
import { Continue, Open, OpeningRead, ProbeRead, Survives } from "../../shards/Watch.ts"
import type { Sighting } from "../../shards/Watch.ts"
import { backlogOf } from "./Backlog.ts"
import { Feed } from "./Feed.ts"
import { sendCost } from "./Watcher.ts"
import type { Watcher } from "./Watcher.ts"
import type { WatchLimits } from "./watchLimits.ts"
import type { Store, WatchedReplica, WatchSource } from "./WatchSource.ts"
import { inSteps } from "./Worker.ts"
import type { Task, Worker } from "./Worker.ts"

export interface HubOptions extends Pick<WatchSource<unknown>, "onLocked"> {
  readonly limits: WatchLimits
  readonly worker: Worker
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

export class Hub<State> {
  readonly feeds = new Map<Shard, Feed>()
  /** Every watcher, with its feed once the opening read has succeeded. */
  readonly #watchers = new Map<Watcher, Feed | undefined>()
  readonly #replica: WatchedReplica<State>
  readonly #options: HubOptions
  readonly #unsubscribe: () => void
  #latest: Seen<State> | undefined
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

  open(watcher: Watcher, shard: Shard, lists: boolean): void {
    this.#watchers.set(watcher, undefined)
    this.#replica.readThen(OpeningRead, (state, index, elapsed) => ({ state, index, elapsed }), (answer) => {
      if (answer.type !== "replied") return watcher.end(answer)
      this.#observe(answer.reply)
      this.#options.worker.add(this.#admit(watcher, shard, lists, answer.reply))
    })
  }

  resume(watcher: Watcher): void {
    this.#watchers.get(watcher)?.resume(watcher)
  }

  /** Forgets a closed watcher, and returns whether it was the last. The hub is of no use after that. */
  remove(watcher: Watcher, shard: Shard): boolean {
    const feed = this.#watchers.get(watcher)
    feed?.watchers.delete(watcher)
    if (feed?.watchers.size === 0 && this.feeds.get(shard) === feed) this.feeds.delete(shard)
    this.#watchers.delete(watcher)
    if (this.#watchers.size === 0) this.#unsubscribe()
    return this.#watchers.size === 0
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
    this.#requestRound()
  }

  #sighting({ index, state }: Seen<State>, shard: Shard): Sighting<Store> {
    return { index, content: this.#replica.visible(state, shard) }
  }

  *#admit(watcher: Watcher, shard: Shard, lists: boolean, read: Seen<State> & { readonly elapsed: number }): Task {
    const { elsewhere, now, onLocked, worker } = this.#options
    const seen = this.#sighting(read, shard)
    if (watcher.isClosed) return
    if (Open(read.index, seen) === "end") return watcher.end(elsewhere(shard))
    const feed = this.feeds.get(shard) ?? new Feed(seen, worker, () => this.#requestRound())
    this.feeds.set(shard, feed)
    this.#watchers.set(watcher, feed)
    feed.watchers.add(watcher)
    const reading = this.#replica.timeOf(read.state, shard) + read.elapsed
    const backlog = yield* backlogOf(seen.content!, reading, watcher.prefix, onLocked !== undefined)
    onLocked?.(backlog.locks.map(({ key }) => key))
    if (!watcher.isClosed) feed.open(watcher, { read: read.index, since: now(), lists, backlog })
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
    yield* inSteps(this.feeds, ([shard, feed]) => {
      if (feed.observe(this.#sighting(this.#latest!, shard))) return feed.round()
      this.feeds.delete(shard)
      worker.add(endAll(feed.watchers, () => elsewhere(shard)))
      return 1
    })
  }
}

const endAll = (watchers: Iterable<Watcher>, answer: () => Answer<never>): Task =>
  inSteps(watchers, (watcher) => {
    watcher.end(answer())
    return sendCost
  })
