/** A cluster of one server with small limits, from the client port down to a log in memory. `runSmall` runs it. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Queue from "effect/Queue"
import type * as Scope from "effect/Scope"
import * as Clock from "effect/Clock"
import { layerClerks } from "../../../../src/client/Clerks.ts"
import { CurrentLimits } from "../../../../src/client/CurrentLimits.ts"
import { Front } from "../../../../src/client/Frontend.ts"
import { Gateway } from "../../../../src/client/Gateway.ts"
import { Servers } from "../../../../src/client/Servers.ts"
import { limitsFor } from "../../../../src/kv/Limits.ts"
import type { Limits } from "../../../../src/kv/Limits.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Machine } from "../../../../src/raft/Machine.ts"
import { figure2 } from "../../../../src/raft/Server.ts"
import type { Entry } from "../../../../src/raft/Server.ts"
import { change } from "../../../../src/shards/Configs.ts"
import type { Content } from "../../../../src/shards/Group.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import { layerLocalRouting } from "../../../../src/shell/startup/LocalRouting.ts"
import { layerFront } from "../../../../src/shell/startup/UnshardedFront.ts"
import { Replica, replicate } from "../../../../src/shell/replica/Replica.ts"
import { Conversation } from "../../../../src/shell/resp/Conversation.ts"
import { OptimisticCommands } from "../../../../src/shell/resp/OptimisticCommands.ts"
import { acts } from "../../../../src/shell/resp/Scripts.ts"
import { ConfigCache } from "../../../../src/shell/shards/ConfigCache.ts"
import { route } from "../../../../src/shell/shards/Router.ts"
import { recoverTransactions } from "../../../../src/shell/shards/TransactionRecovery.ts"
import { serveWatches } from "../../../../src/shell/watch/serveWatches.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import { encodeCommand, ProtocolError, ReplyParser } from "../../../../src/wire/Resp.ts"
import type { RespValue } from "../../../../src/wire/Resp.ts"
import { now } from "../../../../src/wire/Timer.ts"
import { runVirtually } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { testClient, testServer } from "./fakes.ts"

export const smallLimits: Limits = limitsFor({ key: 64, value: 1024 })
export const commandTimeout = 1000
export const shards = 2

/** The shards of `unconverted` start as those of an old cluster do, without a ledger. */
export const topologies = ["unsharded", "intents", "unconverted"] as const
export type Topology = (typeof topologies)[number]

export type Send = (...words: ReadonlyArray<string>) => Effect.Effect<RespValue>

export interface Connection extends Send {
  /** Sends the commands in one packet. */
  readonly pipeline: (commands: ReadonlyArray<ReadonlyArray<string>>) => Effect.Effect<ReadonlyArray<RespValue>>
}

/** What the server has applied. */
export interface Applied<State = unknown> {
  readonly machine: Machine<State, never, unknown>
  readonly state: () => State
  readonly contents: () => ReadonlyArray<Content>
  /** The commands of its log; a caller may remove those that it has seen. */
  readonly entries: Array<Entry>
  /** How often it has saved its log, each time with an fsync. */
  readonly saves: Effect.Effect<number>
}

export interface SmallServer extends Applied {
  readonly servers: Servers["Service"]
  /** Opens a connection. */
  readonly connect: Effect.Effect<Connection, never, Scope.Scope>
}

const startReplica = Effect.fnUntraced(function*<State, Request, Reply, Gauges extends string>(
  machine: Machine<State, Request, Reply, Gauges>
) {
  const entries: Array<Entry> = []
  let latest = machine.init
  const apply: typeof machine.apply = (state, index, entry) => {
    const applied = machine.apply(state, index, entry)
    if (entry.type === "command") entries.push(entry)
    latest = applied.state
    return applied
  }
  const timing = { electionTimeout: { min: 300, max: 300 }, heartbeatInterval: 100 }
  const configuration = { servers: ["s1"], ...timing, maxRaftStateBytes: -1, settings: figure2 }
  const storage = yield* Layer.build(layerMemory([]))
  const replica = yield* replicate({ ...machine, apply }, "s1", configuration).pipe(
    Effect.provideContext(Context.add(storage, Transport, { send: () => {}, listen: () => {} }))
  )
  while ((yield* replica.status).role !== "leader") yield* Effect.sleep(100)
  return { replica, entries, machine, state: () => latest, saves: Effect.map(replica.status, ({ saves }) => saves) }
})

const startUnsharded = Effect.gen(function*() {
  const { replica, ...applied } = yield* startReplica(mapMachine)
  const front = Context.get(yield* Layer.build(Layer.provide(layerFront, Layer.succeed(Replica, replica))), Front)
  return { ...applied, front, contents: () => [{ opened: 0, kv: applied.state() }] }
})

const startSharded = Effect.fnUntraced(function*(isConverted: boolean) {
  const { replica, ...applied } = yield* startReplica(groupMachine(1, shards))
  const catalogue = new ConfigCache(shards)
  catalogue.learn([change(catalogue.latest, { type: "join", groups: [1] })!])
  yield* replica.ask({ type: "reconfigure", config: catalogue.latest, ...isConverted ? { converted: true } : {} })
  const seen = () => ({ state: applied.state(), index: 0, term: 1, leader: "s1" })
  const router = yield* route({ catalogue, groups: new Map([[1, ["s1"]]]), here: new Map([[1, { replica, seen }]]) })
  const front = Front.of({
    id: "s1",
    shards,
    ask: (request, patience, shard) => router.ask(request, patience, shard!),
    transact: router.transact,
    holds: router.holds,
    read: (keys, mode, shard, callback) => router.read(keys, mode, shard!, callback),
    watch: yield* serveWatches(router.watchSource)
  })
  const contents = () => Table.entries(applied.state().shards).map(([, content]) => content)
  return { ...applied, front, contents, router }
})

/** `wrap` may put faults between the client port and the replica. */
export const startSmallServer = Effect.fnUntraced(function*(
  topology: Topology,
  wrap: (front: Front["Service"]) => Front["Service"] = (front) => front
): Effect.fn.Return<SmallServer, never, Scope.Scope> {
  const started = topology === "unsharded"
    ? yield* Effect.orDie(startUnsharded)
    : yield* Effect.orDie(startSharded(topology === "intents"))
  const front = wrap(started.front)
  const services = yield* Layer.build(
    layerClerks("s1", { patience: commandTimeout }).pipe(
      Layer.provideMerge(layerLocalRouting({ servers: new Map([["s1", { host: "127.0.0.1", port: 0 }]]) })),
      Layer.provide(Layer.succeed(Front, front))
    )
  )
  const [gateway, clock] = [Context.get(services, Gateway), yield* Clock.Clock]
  // Old shards convert as in a real server. Intents are not recovered, so a test can examine them.
  if ("router" in started) yield* recoverTransactions(started.router, { free: gateway.free })
  const fork = Effect.runForkWith(yield* Effect.context<never>())
  const timing = { now: () => now(clock), commandTimeout }
  const turns = new OptimisticCommands({ gateway, ...timing })
  // The server has seen every known script, with its fingerprint as its digest.
  const scripts = new Map([...acts.keys()].map((fingerprint) => [fingerprint, fingerprint]))
  const servers = Context.get(services, Servers)
  const surroundings = { ...testServer(gateway), ...timing, front, servers, turns, scripts, limits: smallLimits }
  const connect = Effect.gen(function*() {
    const [parser, replies] = [new ReplyParser(), yield* Queue.unbounded<RespValue>()]
    const write = (bytes: string): boolean => {
      // The parser of our own clients reads no integer beyond 2^53.
      parser.push(Buffer.from(bytes.replaceAll(/^:(-?\d{16,})\r$/gm, "+$1\r"), "latin1"))
      for (let reply; (reply = parser.next()) !== undefined && !(reply instanceof ProtocolError);)
        Queue.offerUnsafe(replies, reply)
      return true
    }
    const conversation = new Conversation(
      testClient(),
      surroundings,
      { write, end() {}, pause() {}, resume() {} },
      fork
    )
    yield* Effect.addFinalizer(() => Effect.sync(() => conversation.abandon()))
    const pipeline: Connection["pipeline"] = (commands) =>
      Effect.suspend(() => {
        conversation.receive(Buffer.from(commands.map(encodeCommand).join(""), "latin1"))
        return Effect.forEach(commands, () => Queue.take(replies))
      })
    const send: Send = (...words) => Effect.map(pipeline([words]), ([reply]) => reply!)
    return Object.assign(send, { pipeline })
  })
  return { ...started as Applied, servers, connect }
})

/** Runs the effect with the small limits on virtual time. Conversations go on in microtasks, which become fibers here. */
export const runSmall = <A, E>(effect: Effect.Effect<A, E, Scope.Scope>): A => {
  const [original, pending] = [globalThis.queueMicrotask, [] as Array<() => void>]
  const drain = (): void => {
    while (pending.length > 0) pending.shift()!()
  }
  try {
    return runVirtually(Effect.flatMap(Effect.context<never>(), (context) => {
      globalThis.queueMicrotask = (task) => {
        pending.push(task)
        Effect.runForkWith(context)(Effect.map(Effect.yieldNow, drain))
      }
      return Effect.provideService(effect, CurrentLimits, smallLimits)
    }))
  } finally {
    globalThis.queueMicrotask = original
    drain()
  }
}
