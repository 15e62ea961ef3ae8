/**
 * Progress: without faults, every command completes under a steady load, without an error and within `boundMs` of
 * virtual time, on every server. The requests of the load are held to the same bound.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as RemoteServers from "../../../../../src/client/RemoteServers.ts"
import { ConnectionLost } from "../../../../../src/client/RespConnection.ts"
import { makeWatchingClerk } from "../../../../../src/client/WatchingClerk.ts"
import type { ServerId } from "../../../../../src/raft/Server.ts"
import type { Words } from "../../../../../check/runs/simulation/system/Model.ts"
import { addressOf, commandTimeoutMs } from "../../../../../check/runs/simulation/system/Server.ts"
import type { SystemWorld } from "../../../../../check/runs/simulation/system/SystemWorld.ts"
import { clusterOf, connectTo, inProcess, migrateSteadily, untilServing } from "./Cluster.ts"
import type { Send } from "./Cluster.ts"
import { loads } from "./Loads.ts"
import type { Load, SteadyClient } from "./Loads.ts"
import { flushProbes, isResult, libraryProbes, probes, unprobed } from "./Probes.ts"

const boundMs = commandTimeoutMs

/** After this time, the keys of a load have begun to expire. */
const warmUpMs = 250

/** A run that takes longer has hung. */
const limitMs = 300_000

export interface ProgressPlan {
  readonly load: Load
  readonly isSharded: boolean
  readonly seed: number
}

export interface ProgressRun {
  /** The requests that failed or were late, a line each. */
  readonly failures: ReadonlyArray<string>
  readonly slowest: { readonly name: string; readonly tookMs: number }
  /** Among them `probes`, `loadRequests` and `migrations`. */
  readonly counts: Readonly<Record<string, number>>
}

class Judge {
  readonly failures: Array<string> = []
  slowest = { name: "", tookMs: 0 }
  readonly world: SystemWorld

  constructor(world: SystemWorld) {
    this.world = world
  }

  /** `request` yields its error, if it has one. */
  readonly time = Effect.fnUntraced(
    { self: this },
    function*(name: string, request: Effect.Effect<string | undefined>) {
      const from = this.world.now
      const error = yield* request
      const tookMs = Math.round(this.world.now - from)
      if (tookMs > this.slowest.tookMs) this.slowest = { name, tookMs }
      if (error !== undefined || tookMs > boundMs) this.failures.push(`${name}: ${error ?? "late"}, after ${tookMs} ms`)
    }
  )

  send(server: ServerId, send: Send, pipeline: ReadonlyArray<Words>): Effect.Effect<void> {
    const name = `${pipeline.slice(0, 5).map(([command]) => command).join(" ")} at ${server}`
    return this.time(
      name,
      Effect.map(send(...pipeline), (reply) => reply.type === "error" && !isResult(reply.text) ? reply.text : undefined)
    )
  }
}

const keepBusy = Effect.fnUntraced(
  function*(judge: Judge, { periodMs = 0, request }: SteadyClient, place: number, clients: number) {
    const { world } = judge
    const server = world.ids[place % world.ids.length]!
    const send = yield* connectTo(server)
    for (let n = place;; n += clients) {
      const next = world.now + periodMs
      yield* judge.send(server, send, request(n))
      world.happens("loadRequests")
      if (next > world.now) yield* Effect.sleep(next - world.now)
    }
  }
)

/** A server disconnects a subscriber whose shard migrates, because it may miss an event. The client then reconnects once. */
const reconnecting = (server: ServerId): Send => (...pipeline) => {
  const attempt = Effect.scoped(Effect.flatMap(connectTo(server), (send) => send(...pipeline)))
  return Effect.catchDefect(attempt, (defect) => defect instanceof ConnectionLost ? attempt : Effect.die(defect))
}

const probeServer = Effect.fnUntraced(function*(judge: Judge, server: ServerId, load: Load) {
  const send = yield* connectTo(server)
  const table = yield* send(["COMMAND", "LIST"])
  const names = table.type === "array" ? table.items.flatMap((name) => name.type === "bulk" ? [name.value] : []) : []
  if (names.length === 0) judge.failures.push(`${server} lists no commands`)
  for (const name of unprobed(names)) judge.failures.push(`${name} has no probe`)
  for (const pipeline of probes) {
    const mayDisconnect = load === "migration" && pipeline[0]![0]!.endsWith("SUBSCRIBE")
    yield* judge.send(server, mayDisconnect ? reconnecting(server) : send, pipeline)
    judge.world.happens("probes")
  }
})

const flushAt = (judge: Judge, server: ServerId) =>
  Effect.flatMap(
    connectTo(server),
    (send) => Effect.forEach(flushProbes, (pipeline) => judge.send(server, send, pipeline))
  )

const probeLibrary = Effect.fnUntraced(function*(judge: Judge) {
  const servers = new Map(judge.world.ids.map((id) => [id, addressOf(id)]))
  const clerk = yield* Effect.provideContext(
    makeWatchingClerk({ patience: boundMs }),
    yield* Layer.build(RemoteServers.layer({ servers }))
  )
  for (let round = 0; round < 5; round++) {
    for (const [name, call] of Object.entries(libraryProbes)) {
      yield* judge.time(
        `${name} of the library`,
        Effect.match(call(clerk), { onSuccess: () => undefined, onFailure: ({ message }) => message })
      )
    }
  }
})

const scenario = Effect.fnUntraced(function*(judge: Judge, load: Load) {
  const { world } = judge
  yield* untilServing(world)
  const clients: ReadonlyArray<SteadyClient> = loads[load]
  const busy = yield* Effect.forkChild(Effect.all([
    ...clients.map((client, n) => inProcess(`load${n}`, keepBusy(judge, client, n, clients.length))),
    ...load === "migration" ? [migrateSteadily(world)] : []
  ], { concurrency: "unbounded" }))
  yield* Effect.sleep(warmUpMs)
  const probing = Effect.all([
    ...world.ids.map((server) => inProcess(`probe-${server}`, probeServer(judge, server, load))),
    inProcess("library", probeLibrary(judge))
  ], { concurrency: "unbounded" })
  const flushing = Effect.forEach(
    world.ids,
    (server) => Effect.delay(inProcess(`flush-${server}`, flushAt(judge, server)), warmUpMs)
  )
  yield* Effect.raceFirst(Effect.andThen(probing, flushing), Fiber.join(busy))
})

export const runProgress = ({ isSharded, load, seed }: ProgressPlan): ProgressRun => {
  const counts: Record<string, number> = {}
  const judge = new Judge(clusterOf(isSharded, seed, (what) => void (counts[what] = (counts[what] ?? 0) + 1)))
  const violation = judge.world.run(scenario(judge, load), limitMs)
  const failures = [...judge.failures, ...violation === undefined ? [] : [`${violation.property}: ${violation.detail}`]]
  return { failures, slowest: judge.slowest, counts }
}
