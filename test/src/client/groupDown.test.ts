// Goal: a group that is down locks no key of another group, and a server soon stops waiting for it, but never after
// a short pause. Method: two fake groups on virtual time. The even shards are in the group that fails.
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { describe, expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Gateway } from "../../../src/client/Gateway.ts"
import type { Refusal } from "../../../src/client/Gateway.ts"
import type { Servers } from "../../../src/client/Servers.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import { RecoverIntent } from "../../../src/shards/Coordinator.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import { nowMs } from "../../check/runs/simulation/replicas/virtualTime.ts"
import { onVirtualTime } from "./ScriptedServers.ts"
import { ShardedServers } from "./ShardedServers.ts"

const timeoutMs = 1500

class TwoGroups extends ShardedServers {
  /** The types of the transaction requests that were sent, and `look` for each read. */
  readonly sent: Array<string> = []
  readonly looked: Array<{ at: number; server: string; shard: number; mode: string }> = []
  override looks = true
  readonly fail = Effect.sync(() => this.groups[1]!.forEach((server) => this.dead.add(server)))
  readonly recover = Effect.sync(() => this.dead.clear())

  override shardOf(key: string): number {
    return shardOf(key, this.holder.length)
  }

  override transact(...all: Parameters<ShardedServers["transact"]>): ReturnType<ShardedServers["transact"]> {
    this.sent.push(all[1].type)
    return super.transact(...all)
  }

  override look(...all: Parameters<ShardedServers["look"]>): ReturnType<ShardedServers["look"]> {
    this.sent.push("look")
    const [server, [key], mode] = all
    const record = Effect.map(nowMs, (at) => this.looked.push({ at, server, shard: this.shardOf(key!), mode }))
    return Effect.andThen(record, super.look(...all))
  }

  keyIn(shard: number): string {
    for (let n = 0;; n++) if (this.shardOf(`k${n}`) === shard) return `k${n}`
  }

  write(...shards: ReadonlyArray<number>): Operation {
    return { op: "swap", from: [], to: shards.map((shard) => [this.keyIn(shard), "v"]) }
  }
}

const converted = (shards?: number): TwoGroups => {
  const cluster = new TwoGroups(shards)
  cluster.convert()
  return cluster
}

const run = <A, E>(cluster: TwoGroups, work: Effect.Effect<A, E, Servers>): A => {
  const exit = onVirtualTime(cluster, work)
  if (Exit.isSuccess(exit)) return exit.value
  throw Cause.squash(exit.cause)
}

const atServer = <A, E>(work: (gateway: Gateway["Service"]) => Effect.Effect<A, E>): Effect.Effect<A, E, Servers> =>
  Effect.provide(Gateway.use(work), layerClerks("s1", { patience: timeoutMs }))

/** `ok`; `refused`: without effect, and without a wait for a server that is down; or `timeout`. */
const outcome = Effect.fnUntraced(function*(command: Effect.Effect<unknown, Refusal>): Effect.fn.Return<string> {
  const start = yield* nowMs
  const result = yield* Effect.match(command, { onSuccess: () => "ok", onFailure: ({ _tag }) => _tag })
  if (result === "ok") return result
  return (yield* nowMs) - start >= 50 ? "timeout" : result === "Unavailable" ? "refused" : result
})

type Client = Pick<Gateway["Service"], "execute">
type WithClient = <A, E>(work: (client: Client) => Effect.Effect<A, E>) => Effect.Effect<A, E, Servers>

describe.each<[string, WithClient]>([
  ["a server", atServer],
  ["the library", (work) => Effect.flatMap(makeClerk({ patience: timeoutMs }), work)]
])("a transaction of %s", (_, withClient) => {
  /** The requests up to the decision of a transaction that follows another one after `meanwhile`. */
  const second = (cluster: TwoGroups, meanwhile: (client: Client) => Effect.Effect<unknown, unknown>) =>
    run(
      cluster,
      withClient(Effect.fnUntraced(function*(client) {
        yield* client.execute(cluster.write(1, 4))
        yield* Effect.sleep(100)
        yield* meanwhile(client)
        cluster.sent.length = cluster.entries.length = 0
        const result = yield* outcome(client.execute(cluster.write(1, 4)))
        return { result, sent: cluster.sent.filter((type) => type !== "commit"), entries: [...cluster.entries] }
      }))
    )

  test("locks no key if its home has been down for a second", () => {
    const cluster = converted()
    expect(second(cluster, () => Effect.andThen(cluster.fail, Effect.sleep(1000))))
      .toMatchObject({ result: "timeout", entries: [] })
    expect(cluster.content(1).ledger!.intents.size).toBe(0)
  })

  test("asks an idle home once, without a log entry", () => {
    expect(second(converted(), () => Effect.sleep(2000)))
      .toEqual({ result: "ok", sent: ["look", "prepare", "decide"], entries: ["prepare", "decide"] })
  })

  test("asks through the log if the servers cannot read without it", () => {
    const cluster = Object.assign(converted(), { looks: false })
    expect(second(cluster, () => Effect.sleep(2000)).sent).toEqual(["convert", "prepare", "decide"])
  })

  test("does not ask a home that has just replied in another session", () => {
    const cluster = converted()
    expect(second(cluster, (client) => Effect.delay(client.execute(cluster.write(4)), 2000)).sent)
      .toEqual(["prepare", "decide"])
  })
})

describe("a server", () => {
  /** Runs `work` once the second group has been down for `ms`. One command, on shard 2, has met the outage. */
  const afterOutage = <A, E>(
    cluster: TwoGroups,
    ms: number,
    work: (gateway: Gateway["Service"]) => Effect.Effect<A, E>
  ): A =>
    run(
      cluster,
      atServer(Effect.fnUntraced(function*(gateway) {
        for (const shard of [1, 2, 3, 4]) yield* gateway.execute(cluster.write(shard))
        yield* gateway.execute(cluster.write(1, 4))
        yield* Effect.delay(cluster.fail, 100)
        yield* Effect.forkChild(outcome(gateway.execute(cluster.write(2))))
        yield* Effect.sleep(ms)
        return yield* work(gateway)
      }))
    )

  const writes = (cluster: TwoGroups, shards: ReadonlyArray<number>) => (gateway: Client) =>
    Effect.forEach(shards, (shard) => outcome(gateway.execute(cluster.write(shard))))

  test("refuses a command after five seconds of silence, and not before", () => {
    const [early, late] = [converted(), converted()]
    expect(afterOutage(early, 4900, writes(early, [2]))).toEqual(["timeout"])
    expect(afterOutage(late, 5300, writes(late, [2]))).toEqual(["refused"])
  })

  test("waits for a longer commandTimeout, and names it", () => {
    const refusalAt = (ms: number) => {
      const cluster = converted()
      const write = (gateway: Gateway["Service"]) => Effect.flip(gateway.execute(cluster.write(2), 1))
      const work = Gateway.use((gateway) =>
        cluster.fail.pipe(
          Effect.andThen(Effect.forkChild(outcome(gateway.execute(cluster.write(2))))),
          Effect.andThen(Effect.delay(write(gateway), ms))
        )
      )
      return run(cluster, Effect.provide(work, layerClerks("s1", { patience: 20_000 }))).message
    }
    expect(refusalAt(19_900)).not.toContain("has not replied")
    expect(refusalAt(20_700)).toContain("the group of shard 2 has not replied for 20 s")
  })

  test("probes every 500 ms, by lease reads in the first half of the silence, and then by linearizable ones", () => {
    const cluster = converted()
    afterOutage(cluster, 4900, () => Effect.void)
    const probes = cluster.looked.filter(({ server, shard }) => server === "s1" && shard === 2)
    const times = probes.map(({ at }) => at - probes[0]!.at)
    expect(times).toEqual(times.map((_, n) => 500 * n))
    const count = (mode: string) => probes.filter((probe) => probe.mode === mode).length
    expect(probes.map(({ mode }) => mode)).toEqual([
      ...Array(count("lease")).fill("lease"),
      ...Array(count("linearizable")).fill("linearizable")
    ])
    // The silence began one attempt of 1 s before the first probe.
    expect([count("lease"), count("linearizable")]).toEqual([3, 5])
  })

  test("refuses all kinds of commands on all shards of the silent group, and no others", () => {
    const cluster = converted(64)
    const keys = (...shards: Array<number>): Array<string> => shards.map((shard) => cluster.keyIn(shard))
    const outcomes = afterOutage(
      cluster,
      7000,
      (gateway) =>
        Effect.forEach(
          [[4], [64], [1, 4], [1, 2, 3], [1], [63], [1, 3]],
          (shards) =>
            Effect.all([outcome(gateway.execute(cluster.write(...shards))), outcome(gateway.read(keys(...shards)))])
        )
    )
    expect(outcomes.flat()).toEqual([...Array(8).fill("refused"), ...Array(6).fill("ok")])
  })

  test("still tries a stale read, which needs no quorum", () => {
    const cluster = converted()
    expect(afterOutage(cluster, 7000, (gateway) => outcome(gateway.read([cluster.keyIn(2)], timeoutMs, "stale"))))
      .toBe("timeout")
  })

  test("still sends the requests that end a transaction", () => {
    const cluster = converted()
    afterOutage(cluster, 7000, (gateway) => gateway.recover!(RecoverIntent("4:9:1", 1)))
    expect(cluster.sent).toContain("settle")
  })

  test("serves the group again once it is back, although no command has asked it", () => {
    const cluster = converted(64)
    const outcomes = afterOutage(
      cluster,
      60_000,
      (gateway) => Effect.andThen(cluster.recover, Effect.delay(writes(cluster, [2, 4, 64])(gateway), 200))
    )
    expect(outcomes).toEqual(["ok", "ok", "ok"])
  })

  test("counts the five seconds anew after a break", () => {
    const cluster = converted()
    const outcomes = afterOutage(cluster, 3000, (gateway) =>
      cluster.recover.pipe(
        Effect.andThen(Effect.delay(cluster.fail, 700)),
        Effect.andThen(Effect.delay(writes(cluster, [2, 4])(gateway), 3000))
      ))
    expect(outcomes).toEqual(["timeout", "timeout"])
  })

  test("serves a shard that has moved away from the silent group, and goes on refusing the others", () => {
    const cluster = converted()
    const outcomes = afterOutage(
      cluster,
      7000,
      (gateway) => Effect.andThen(cluster.move(2, 0, 1), Effect.delay(writes(cluster, [2, 4])(gateway), 2000))
    )
    expect(outcomes).toEqual(["ok", "refused"])
  })

  test("sends no probe while all groups reply, and takes no idle group for silent", () => {
    const cluster = converted()
    const outcomes = run(
      cluster,
      atServer((gateway) => Effect.forEach([0, 60_000], (ms) => Effect.delay(writes(cluster, [1, 2])(gateway), ms)))
    )
    expect([outcomes.flat(), cluster.sent]).toEqual([["ok", "ok", "ok", "ok"], []])
  })

  test("probes one shard at a time in a long outage, and none after it", () => {
    const cluster = converted(64)
    const probesInASecond = Effect.suspend(() => {
      cluster.sent.length = 0
      return Effect.delay(Effect.sync(() => cluster.sent.length / cluster.ids.length), 1000)
    })
    const counts = afterOutage(
      cluster,
      10_050,
      () => Effect.all([probesInASecond, Effect.andThen(cluster.recover, Effect.delay(probesInASecond, 1000))])
    )
    expect(counts).toEqual([10, 0])
  })
})
