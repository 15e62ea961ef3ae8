/** Fault injection for a third-party database, as Nemesis.ts does for Lockstep. Server internals are not checked. */
import * as Effect from "effect/Effect"
import { join } from "node:path"
import type { KeyOperation, Response } from "../../../../src/kv/Map.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { misfit } from "../../../tools/linearizability/history/Model.ts"
import { kv } from "../../../tools/linearizability/models/kv.ts"
import { freePorts } from "../../../tools/support/freePorts.ts"
import { Random } from "../../../tools/support/Random.ts"
import { Clients, valueOf } from "../Clients.ts"
import type { Client, Outcome, Party } from "../Clients.ts"
import { Deadlines, keepsTime, serversNeeds } from "../Deadlines.ts"
import { doors, network } from "../Network.ts"
import { play } from "../FaultLoop.ts"
import type { FaultLoopOptions } from "../FaultLoop.ts"
import { processes, ServerProcess } from "../Processes.ts"
import { Watch } from "../Watch.ts"
import type { Watched } from "../Watch.ts"
import { hadNoEffect } from "../../../tools/record/Database.ts"
import type { Place, Reads, Target, TargetClient } from "./Target.ts"

export interface TargetOptions extends FaultLoopOptions {
  readonly target: Target
  readonly servers: number
  readonly clients: number
  readonly reads: Reads
}

/** Runs the fault injection. The processes exit however the effect ends. */
export const runTarget = (options: TargetOptions) => Effect.scoped(tormentIn(options))

const tormentIn = Effect.fnUntraced(function*({ clients, reads, target, ...options }: TargetOptions) {
  const { folder, seed } = options
  const ids = Array.from({ length: options.servers }, (_, n) => `s${n + 1}`)
  const start = performance.now()
  const now = () => performance.now() - start
  const microseconds = () => now() * 1000

  const ports = yield* Effect.promise(() => freePorts(2 * ids.length))
  const places = ids.map((id, n) => ({
    id,
    data: join(folder, id),
    peerPort: ports[2 * n]!,
    clientPort: ports[2 * n + 1]!
  }))
  const peerPorts = new Map(places.map(({ id, peerPort }) => [id, peerPort]))
  const net = yield* network(peerPorts, new Random(seed + 1), { hasFrames: false })
  const { callerOf } = target
  const entrances = callerOf === undefined
    ? undefined
    : yield* doors(peerPorts, net, (bytes) => callerOf(bytes, seenBy("")))
  /** The cluster as one of its servers has to see it. */
  const seenBy = (from: ServerId): ReadonlyArray<Place> =>
    places.map((place) => ({
      ...place,
      dialPort: entrances?.get(place.id)!.port ?? (place.id === from ? place.peerPort : net.port(from, place.id))
    }))
  const servers = new Map(ids.map((id, n) => {
    const all = seenBy(id)
    return [id, new ServerProcess(id, target.command(all[n]!, all), join(folder, `${id}.log`))]
  }))
  yield* processes([...servers.values()])
  const watched = places.map((place): [ServerId, Watched] => [place.id, {
    process: servers.get(place.id)!,
    ask: (signal) => target.status({ ...place, dialPort: place.peerPort }, signal)
  }])
  const watch = new Watch(new Map(watched), now)
  const connected = places.map((place) => target.connect({ ...place, dialPort: place.peerPort }, reads))
  return yield* play({
    servers,
    network: net,
    watch,
    clients: new Clients({
      // Each keeps to its server, whatever befalls that.
      clients: Array.from(
        { length: clients },
        (_, n): Party => ({ client: clientOf(connected[n % ids.length]!), remembers: true })
      ),
      patient: { client: clientOf(connected[0]!), remembers: false },
      operations: new Set(
        (["get", "put", "append", "cas", "delete"] as const).filter((op) => connected[0]![op] !== undefined)
      ),
      readsLocally: reads === "serializable",
      random: new Random(seed + 2),
      now: microseconds
    }),
    random: new Random(seed),
    now: microseconds,
    deadlines: new Deadlines(keepsTime(serversNeeds(folder))),
    recovery: (id) => {
      const index = watch.statuses.get(id)?.commitIndex ?? 0
      return index === 0 ? undefined : `its data, and is at index ${index}`
    }
  }, options)
})

const clientOf = (connected: TargetClient): Client => (operation, patience) =>
  Effect.promise(() =>
    ask(connected, operation).then(
      (response): Outcome => {
        const { key, op } = operation
        const output = misfit(kv, {
          client: 0,
          op,
          key,
          value: valueOf(operation),
          call: 0,
          return: 0,
          output: response
        })
        // No outcome, but a mistake of the target: it is told.
        if (output !== undefined) throw new TypeError(`${output}, but is ${JSON.stringify(response)}`)
        return { type: "answered", response }
      },
      (error: unknown): Outcome => ({ type: hadNoEffect(error) ? "none" : "unknown" })
    )
  ).pipe(Effect.timeoutOrElse({ duration: patience, orElse: () => Effect.succeed<Outcome>({ type: "unknown" }) }))

const ask = async (connected: TargetClient, operation: KeyOperation): Promise<Response> => {
  const { key, op } = operation
  switch (op) {
    case "get":
      return await connected.get(key)
    case "put":
      await connected.put(key, operation.value)
      return null
    case "append":
      await connected.append!(key, operation.value)
      return null
    case "cas":
      return await connected.cas!(key, operation.from, operation.to!)
    case "delete": {
      const found = await connected.delete!(key)
      return typeof found === "boolean" ? found : null
    }
  }
}
