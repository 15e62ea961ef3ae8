/** Loads that exceed a small budget and a small heap: crowds of writers, stalled clients, a full state and large reads. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import * as net from "node:net"
import { isOverBudget } from "../../../../src/client/Servers.ts"
import { heapPerByte } from "../../../../src/kv/Demands.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { insist } from "./FinalAudit.ts"
import type { Words } from "./Model.ts"
import { addressOf, limits, tightMemory } from "./Server.ts"
import { Process, readBytes } from "./Sockets.ts"
import type { Stage } from "./Stage.ts"
import type { SystemWorld } from "./SystemWorld.ts"

const value = "x".repeat(limits.value)
const writers = 30

/** The budget, an overdraft in each lane, and one read from each connection. */
const maxRequestBytes = tightMemory.limit + 2 * limits.command + 2 * writers * readBytes

const repeated = <A>(count: number, item: A): ReadonlyArray<A> => Array.from({ length: count }, () => item)

const mustDo = (stage: Stage, words: Words, servers?: ReadonlyArray<ServerId>): Effect.Effect<void> =>
  insist(
    stage,
    `${words[0]} under pressure`,
    (client) =>
      Effect.tap(client.send([words]), (outcome) =>
        Effect.sync(() => {
          if (outcome.type === "refused" && outcome.reason.includes(isOverBudget)) stage.world.happens("budget.busy")
        })),
    servers
  )

/** BytesBounded, as the sockets see it: a server holds the requests that it has read and not answered. */
const watchRequests = (world: SystemWorld): Effect.Effect<never> =>
  Effect.forever(Effect.map(Effect.sleep(2), () => {
    for (const id of world.ids) {
      const bytes = world.sockets.unansweredAt(id)
      if (bytes > maxRequestBytes) world.violate("BytesBounded", `${id} holds ${bytes} bytes of requests`)
    }
  }))

/** A client that sends these bytes, and then neither sends nor reads. */
const stall = (world: SystemWorld, id: ServerId, bytes: string): Effect.Effect<unknown, never, Scope.Scope> =>
  Effect.acquireRelease(
    Effect.sync(() => {
      const socket: net.Socket = net.connect(addressOf(id)).once("connect", () => socket.write(bytes))
      // A client that has sent a whole command gets a reply.
      if (bytes.endsWith("\n")) socket.pause()
      return socket.once("end", () => world.happens("budget.evictions"))
    }),
    (socket) => Effect.sync(() => socket.destroy())
  ).pipe(Effect.provideService(Process, { address: "stalled", isAlive: () => true, run: (go) => go(), windowBytes: 1 }))

const writeBesideStalled = Effect.fnUntraced(function*(stage: Stage, write: Words, bytes: string) {
  const { clients, world } = stage
  const id = world.chance.pick(world.ids)
  for (let n = 0; n < 8; n++) yield* stall(world, id, bytes)
  yield* Effect.sleep(100)
  const ping = yield* clients.withRedis((client) => Effect.timeoutOption(client.send([["PING"]]), 150), [id])
  if (ping?._tag !== "Some") world.violate("Available", `PING waits behind the stalled clients of ${id}`)
  yield* mustDo(stage, write, [id])
}, Effect.scoped)

/** Writes until the memory guard refuses; returns the keys. */
const fillHeap = Effect.fnUntraced(function*({ clients, workload, world }: Stage) {
  const keys = workload.probeKeys("heap", Math.ceil(tightMemory.groupHeapBytes / heapPerByte / value.length) + 1, 1)
  for (const [n, key] of keys.entries()) {
    const outcome = yield* clients.withRedis((client) => client.send([["SET", key, value]]))
    if (outcome?.type === "done") continue
    if (outcome?.type === "refused" && outcome.reason.startsWith("OOM")) world.happens("budget.heapFull")
    return keys.slice(0, n + 1)
  }
  world.violate("BytesBounded", `a group with a heap of ${tightMemory.groupHeapBytes} bytes has ${keys.length} values`)
  return keys
})

/** Group 1 has all keys, and the last server of a sharded cluster is not in it. */
const readLarge = Effect.fnUntraced(function*(stage: Stage, keys: ReadonlyArray<string>) {
  const { clients, world } = stage
  const last = world.ids.slice(-1)
  // Each of these replies is larger than the budget.
  yield* Effect.all(repeated(6, mustDo(stage, ["MGET", ...keys.slice(0, 10)], last)), { concurrency: "unbounded" })
  const fits = (keys.length - 2) * value.length < tightMemory.limit / 2 + tightMemory.heapBytes
  if (world.sharing === undefined || fits) return
  const outcome = yield* clients.withRedis((client) => client.send([["MGET", ...keys]], "ERR"), last)
  if (outcome?.type === "done") world.violate("BytesBounded", `${last} fetches more than its heap holds`)
  if (outcome?.type === "refused") world.happens("budget.readsRefused")
})

export const applyPressure = Effect.fnUntraced(function*(stage: Stage) {
  const { clients, workload, world } = stage
  const [one, other] = workload.probeKeys("crowd", 2, 1) as [string, string]
  const write = ["MSET", one, value, other, value]
  const crowded = [world.chance.pick(world.ids)]
  const crowd = [
    ...repeated(writers, mustDo(stage, write, crowded)),
    ...repeated(6, mustDo(stage, write)),
    ...repeated(4, clients.withRedis((client) => Effect.timeoutOption(client.send([write]), 3)))
  ]
  yield* Effect.raceFirst(Effect.all(crowd, { concurrency: "unbounded" }), watchRequests(world))
  yield* writeBesideStalled(stage, write, encodeCommand(write).slice(0, -100))
  yield* writeBesideStalled(stage, write, encodeCommand(["MGET", one, other]))
  const keys = yield* fillHeap(stage)
  yield* readLarge(stage, keys)
  for (const key of [one, other, ...keys]) yield* mustDo(stage, ["DEL", key])
})
