/**
 * Three real replicas on links with a bandwidth, with all sizes at 1/128 of a server's. A follower falls ten windows
 * behind and returns, and the other follower stops. Besides the properties of `World`, a run checks these:
 *
 * - `HeldBytesAreBounded`: a send queue and its socket hold at most two windows.
 * - `PeersLeaveBudget`: the links take at most a quarter of a server's budget, and nothing once they are closed.
 * - `CatchUpIsEfficient`: the follower receives at most twice its gap.
 */
import * as Effect from "effect/Effect"
import { lastIndex } from "../../../../../src/raft/Server.ts"
import type { ServerId, Settings } from "../../../../../src/raft/Server.ts"
import { ByteBudget } from "../../../../../src/shell/Budget.ts"
import { servedSettings } from "../../../../../src/shell/ClusterFile.ts"
import type { Parcel } from "../../../../../src/shell/Transport.ts"
import { sendLimits } from "../../../../../src/shell/transport/SendQueue.ts"
import type { SendLimits } from "../../../../../src/shell/transport/SendQueue.ts"
import type { Violation } from "../../../../../check/runs/fuzz/Run.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { Link } from "./Link.ts"
import { configurationOf } from "../../../../../check/runs/simulation/replicas/Run.ts"
import { World } from "../../../../../check/runs/simulation/replicas/World.ts"

const scaled = (bytes: number): number => Math.floor(bytes / 128)
const windowBytes = scaled(servedSettings.maxInflightBytes!)
const settings: Settings = {
  ...servedSettings,
  maxBatchBytes: scaled(servedSettings.maxBatchBytes),
  maxInflightBytes: windowBytes
}
const limits: SendLimits = {
  lane: scaled(sendLimits.lane),
  replies: scaled(sendLimits.replies),
  disconnected: scaled(sendLimits.disconnected),
  large: scaled(sendLimits.large),
  fragment: scaled(sendLimits.fragment)
}
const gapBytes = 10 * windowBytes

/** What any eight consecutive seeds must reach. */
export const slowLinkGates: ReadonlyArray<string> = [
  "fragments",
  "windowFull",
  "windowFullOfCompacted",
  "snapshotChunks",
  "copiesDropped",
  "shareOfBudgetFull",
  "cutsInFlight"
]

class LinkedWorld extends World {
  readonly budgets = new Map(this.ids.map((id) => [id, new ByteBudget(windowBytes / 4)]))
  readonly #links = new Map<string, Link>()

  link(source: ServerId, dest: ServerId): Link {
    const known = this.#links.get(`${source} ${dest}`)
    if (known !== undefined) return known
    const link = new Link({
      source,
      dest,
      limits,
      clock: this.simulator.clock,
      budget: this.budgets.get(source)!,
      bytesPerMs: this.chance.between(100, 1000),
      latencyMs: this.chance.between(0.2, 4),
      deliver: (parcel) => this.arrive(dest, ({ ports }) => ports.get("")?.put(parcel)),
      count: (what) => this.happens(what)
    })
    this.#links.set(`${source} ${dest}`, link)
    link.connect()
    return link
  }

  linksTo(dest: ServerId): ReadonlyArray<Link> {
    return this.ids.flatMap((source) => source === dest ? [] : [this.link(source, dest)])
  }

  protected override send(source: ServerId, parcel: Parcel): void {
    const { dest, type } = parcel.message
    const link = this.link(source, dest)
    const { queue } = link
    const before = queue.waiting + queue.dropped
    queue.add(parcel)
    if (queue.waiting + queue.dropped === before) this.happens("copiesDropped")
    if (type === "InstallSnapshotRequest") this.happens("snapshotChunks")
    link.flush()

    const { log, matchIndex, nextIndex, pipelined } = this.server(source)
    if (pipelined.includes(dest) && nextIndex[dest]! <= lastIndex(log))
      this.happens(matchIndex[dest]! < log.lastIncludedIndex ? "windowFullOfCompacted" : "windowFull")
    const bytes = queue.waitingBytes + link.writableLength
    if (bytes > 2 * windowBytes) this.violate("HeldBytesAreBounded", `${source} holds ${bytes} bytes for ${dest}`)
    const { held, limit } = this.budgets.get(source)!
    if (held === limit / 4) this.happens("shareOfBudgetFull")
    if (held > limit / 4) this.violate("PeersLeaveBudget", `the links of ${source} take ${held} of ${limit} bytes`)
  }

  protected override finish(): void {
    super.finish()
    for (const link of this.#links.values()) link.disconnect()
    for (const [id, { held }] of this.budgets)
      if (held !== 0) this.violate("PeersLeaveBudget", `the closed links of ${id} take ${held} bytes`)
  }
}

const fallBehindAndReturn = Effect.fnUntraced(function*(world: LinkedWorld, hangs: boolean, isCut: boolean) {
  const clerk = yield* world.clerk()
  yield* clerk.put("k", "first")
  const leader = yield* world.leader
  const [slow, other] = world.ids.filter((id) => id !== leader) as [ServerId, ServerId]
  const links = world.linksTo(slow)
  yield* world.until(() => world.server(leader).pipelined.includes(slow))
  if (!hangs) world.crash(slow)
  for (const link of links) {
    if (hangs) link.isHung = true
    else link.disconnect()
  }
  for (let written = 0; written < gapBytes;) {
    const value = "v".repeat(world.chance.below(1.5 * settings.maxBatchBytes))
    yield* clerk.put(`k${world.chance.below(2)}`, value)
    written += value.length
  }

  world.crash(other)
  world.start(slow)
  for (const link of links) {
    link.received = 0
    link.isHung = false
    if (!hangs) link.connect()
  }
  const received = (): number => links.reduce((sum, link) => sum + link.received, 0)
  const target = lastIndex(world.server(leader).log)
  const until = (bytes: number): Effect.Effect<void> =>
    world.until(() => received() > bytes || lastIndex(world.server(slow).log) >= target)
  if (isCut) {
    yield* until(world.chance.below(gapBytes / 2))
    for (const link of links) {
      if (link.queue.waiting > 0) world.happens("cutsInFlight")
      link.disconnect()
      link.connect()
    }
  }
  yield* until(2 * gapBytes)
  if (received() > 2 * gapBytes)
    world.violate("CatchUpIsEfficient", `${slow} has received ${received()} bytes for a gap of ${gapBytes}`)
  yield* clerk.put("k", "last")
})

/** The seed's lowest bits choose: a hung or a dead follower, snapshots or none, and a lost connection or none. */
export const runSlowLinks = (seed: number, count: (what: string) => void = () => {}): Violation | undefined => {
  const configuration = configurationOf({ servers: 3, settings, maxRaftStateBytes: seed & 2 ? windowBytes / 2 : -1 })
  const world = new LinkedWorld({ configuration, choices: new Choices([]), chance: new Chance(seed), count })
  return world.run(() => fallBehindAndReturn(world, (seed & 1) > 0, (seed & 4) > 0), 120_000)
}
