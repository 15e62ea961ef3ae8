/**
 * Requests with sizes and numbers at the limits, and beyond them. One client sends them to a cluster without faults, so
 * each has a definite outcome. The keys are outside the model: `kept` has what each must hold in the end.
 */
import * as Effect from "effect/Effect"
import { maxDurationMs, maxRedisTtlMs } from "../../../../src/kv/Limits.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Shard } from "../../../../src/shards/Configs.ts"
import { transactionId } from "../../../../src/shards/Ledger.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { insist } from "./FinalAudit.ts"
import type { Outcome } from "./History.ts"
import type { Words } from "./Model.ts"
import type { RedisClient } from "./RedisClient.ts"
import { limits } from "./Server.ts"
import type { Stage } from "./Stage.ts"
import type { SystemWorld } from "./SystemWorld.ts"

interface Probe extends Stage {
  readonly client: RedisClient
  readonly kept: Map<string, string | null>
}

const filled = (bytes: number): string => "x".repeat(bytes)
const endless = [maxDurationMs, maxDurationMs + 1, Number.MAX_SAFE_INTEGER]

const send = ({ client }: Probe, ...pipeline: ReadonlyArray<Words>): Effect.Effect<Outcome> =>
  client.send(pipeline, "ERR", "EXECABORT")

/** The shard's leader, which takes requests that have passed no other server. Without one, any server will do. */
const leaderOf = (world: SystemWorld, shard: Shard): ReadonlyArray<ServerId> => {
  const leader = world.leaderOf(world.logOf(shard))
  return leader === undefined ? world.ids : [leader]
}

/** LimitsHold: a request at a limit is accepted, and one beyond it is refused. */
const expectEdge = Effect.fnUntraced(function*(probe: Probe, limit: string, at: Words, beyond: Words) {
  const outcomes = [yield* send(probe, at), yield* send(probe, beyond)].map(({ type }) => type).join(" and ")
  if (outcomes === "done and refused") return probe.world.happens(`limit.${limit}`)
  probe.world.violate("LimitsHold", `requests at the ${limit} limit and beyond it are ${outcomes}`)
})

const probeSizes = Effect.fnUntraced(function*(probe: Probe) {
  const { clients, kept, workload, world } = probe
  const [large, growing, lasting] = workload.probeKeys("size", 3) as [string, string, string]
  const [long, full] = ["probe ".padEnd(limits.key, "k"), filled(limits.value)]
  yield* expectEdge(probe, "key", ["SET", long, "v"], ["SET", `${long}k`, "v"])
  yield* expectEdge(probe, "value", ["SET", large, full], ["SET", large, `${full}x`])
  yield* expectEdge(
    probe,
    "ttl",
    ["SET", lasting, "v", "PX", `${maxRedisTtlMs}`],
    ["PEXPIRE", lasting, `${maxRedisTtlMs + 1}`]
  )
  yield* send(probe, ["SET", growing, full.slice(1)])
  yield* expectEdge(probe, "append", ["APPEND", growing, "x"], ["APPEND", growing, "x"])
  if (yield* clients.withLibrary((library) => library.append(growing, "x"))) {
    world.violate("LimitsHold", "the library appends to a value that has the maximum size")
  }
  const copies = (count: number): Words => ["MGET", ...Array.from({ length: count }, () => large)]
  const fitting = Math.floor(limits.reply / limits.value)
  yield* expectEdge(probe, "reply", copies(fitting - 1), copies(fitting + 1))
  kept.set(long, "v").set(large, full).set(growing, full).set(lasting, "v")
})

/**
 * A short transaction on large values needs a large log entry. A binary search finds the largest such transaction that
 * is accepted: its entry must fit in a frame.
 */
const probeEntry = Effect.fnUntraced(function*(probe: Probe, keys: ReadonlyArray<string>) {
  const { kept, world } = probe
  let [accepted, refused] = [0, limits.value + 1]
  for (let bytes = limits.value; refused - accepted > 4; bytes = (accepted + refused) >> 1) {
    for (const key of keys) yield* send(probe, ["SET", key, filled(bytes)])
    const { type } = yield* send(probe, ["MULTI"], ...keys.map((key) => ["DEL", key]), ["EXEC"])
    if (type === "unknown")
      return world.violate("LimitsHold", `DEL of ${keys.length} values of ${bytes} bytes has no outcome`)
    for (const key of keys) kept.set(key, type === "done" ? null : filled(bytes))
    if (type === "done") accepted = bytes
    else refused = bytes
  }
  if (accepted > 0 && refused <= limits.value) world.happens("limit.entry")
})

/** A lease, a TTL or an expiry time that was accepted lasts beyond the run. */
const probeDurations = Effect.fnUntraced(function*(probe: Probe, ms: number) {
  const { clients, kept, workload, world } = probe
  const name = `lock for ${ms}`
  const isGranted = yield* clients.withLibrary((library, kill) => library.abandonLock(name, ms, kill))
  const holder = yield* send(probe, ["GET", name])
  if (isGranted && holder.type === "done") {
    if (holder.output === null) world.violate("NeverEarly", `the ${name} ms has expired`)
    kept.set(name, holder.output as string)
    world.happens("endlessLeases")
  }

  const [lasting, until, prepared] = workload.probeKeys(`for ${ms}`, 3, 1) as [string, string, string]
  const shard = shardOf(lasting, world.shards)
  yield* clients.withRedis(
    Effect.fnUntraced(function*(client) {
      const ask = (...words: ReadonlyArray<string | number>) => client.send([words.map(String)], "ERR", "NOTLEADER")
      const opened = yield* ask("LOCKSTEP.OPEN", ms, ...world.sharing === undefined ? [] : [shard])
      if (opened.type !== "done") return
      const session = opened.output as number
      for (const [seq, key, clause] of [[1, lasting, "last"], [2, until, "until"]] as const) {
        const outcome = yield* ask("LOCKSTEP.DO", session, seq, seq, "swap", "put", key, "v", clause, key, ms)
        const isSwapped = outcome.type === "done" && outcome.output === 1
        kept.set(key, isSwapped ? "v" : null)
        if (isSwapped) world.happens("endlessTtls")
      }
      if (world.sharing === undefined) return
      const id = transactionId(shard, { session, seq: 3 })
      world.transactions.exempt(id)
      const step = (...words: ReadonlyArray<string | number>) => ask("LOCKSTEP.TXN", shard, ...words)
      const vote = yield* step("prepare", id, session, 3, ms, "put", prepared, "v", "last", prepared, ms)
      if (vote.type !== "done" || vote.output !== "yes") return
      if ((yield* step("commit", id)).type === "done") kept.set(prepared, "v")
      world.happens("endlessIntents")
    }),
    leaderOf(world, shard)
  )
})

/** Sends the requests, lets `between` happen, and reads back what was accepted. */
export const probeLimits = Effect.fnUntraced(function*(stage: Stage, between: Effect.Effect<void>) {
  const { clients, workload, world } = stage
  const kept = new Map<string, string | null>()
  const count = Math.ceil(limits.frame / limits.value) + 2
  const run = (use: (probe: Probe) => Effect.Effect<void>, servers = world.ids): Effect.Effect<void> =>
    clients.withRedis((client) => use({ ...stage, client, kept }), servers)
  yield* run((probe) => probeEntry(probe, workload.probeKeys("entry", count, 1)), leaderOf(world, 1))
  yield* run((probe) => probeEntry(probe, workload.probeKeys("entries", count, 2)))
  for (const ms of endless) yield* run((probe) => probeDurations(probe, ms))
  yield* run(probeSizes)
  yield* between
  for (const [key, value] of kept) {
    yield* insist(
      stage,
      `GET ${key}`,
      (client) =>
        Effect.tap(client.send([["GET", key]]), (outcome) =>
          Effect.sync(() => {
            if (outcome.type !== "done" || outcome.output === value) return
            world.violate(
              "LimitsHold",
              `${key} has ${JSON.stringify(outcome.output).slice(0, 40)} after a different value was accepted`
            )
          }))
    )
  }
  world.happens("limitsReadBack")
})
