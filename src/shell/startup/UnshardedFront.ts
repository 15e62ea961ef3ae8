/** The client front end of an unsharded server: its one replica serves all requests. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Random from "effect/Random"
import { Front } from "../../client/Frontend.ts"
import type { ReadResult, WholeMap } from "../../client/Frontend.ts"
import { holdOf, kindOf, readModeOf, returnedOf, timeOf } from "../../client/ReadMode.ts"
import type { InternalReadMode } from "../../client/ReadMode.ts"
import { overdue } from "../../client/Servers.ts"
import type { Answer, Values } from "../../client/Servers.ts"
import { valuesAt } from "../../kv/Reads.ts"
import type { KV, Reply } from "../../kv/Sessions.ts"
import { Budget } from "../Budget.ts"
import { KeyQueue } from "../queueing/KeyQueue.ts"
import { Replica } from "../replica/Replica.ts"
import { Holds } from "../tracking/Holds.ts"
import { judged, TrackedKeys } from "../tracking/TrackedKeys.ts"
import { writtenInStore } from "../tracking/writtenKeys.ts"
import { serveWatches } from "../watch/serveWatches.ts"
import type { WatchedReplica, WatchSource } from "../watch/WatchSource.ts"

const expiryUnknown = Effect.succeed(overdue)

/** The answer of a server whose replica has not started yet. */
const notStarted = Effect.succeed<Answer<never>>({ type: "notLeader", leader: null })

/** The values of the keys; `undefined` if they depend on whether a key has expired. */
const valuesOf = (kv: KV, elapsed: number, keys: ReadonlyArray<string>, mode: InternalReadMode): Values | undefined => {
  const kind = kindOf(mode)
  const values = valuesAt(
    kv,
    timeOf(mode, kv.time, kv.time + elapsed),
    keys,
    kind === "stale" || kind === "ends" ? kind : "values"
  )
  return values === "overdue" ? undefined : returnedOf(mode, values)
}

/** `tracked` exists only once the replica has started. */
const frontendOf = (
  replica: Replica["Service"],
  queue: KeyQueue,
  tracked: () => TrackedKeys<KV, Reply>
): Front["Service"] => ({
  id: replica.id,
  ask: (request, timeoutMs) => {
    if (request.type !== "command") return replica.ask(request, timeoutMs)
    const proposal = judged(request.operation, request, tracked, (operation) => ({ ...request, operation }))
    return queue.submit(0, request, replica.ask(proposal, timeoutMs))
  },
  read: (keys, mode, _shard, callback) =>
    replica.readThen === undefined ? callback(notStarted) : replica.readThen(
      readModeOf(mode),
      (kv, index, elapsed): ReadResult => {
        const [values, hold] = [valuesOf(kv, elapsed, keys, mode), holdOf(mode)]
        if (values === undefined) return expiryUnknown
        return hold === undefined ? values : tracked().read(hold, keys, 0, kv, index)
      },
      (answer) => callback(answer.type === "replied" ? answer.reply : Effect.succeed(answer))
    ),
  map: Effect.suspend(() =>
    replica.read?.("follower", (kv, _, elapsed): WholeMap => {
      const time = kv.time + elapsed
      return kv.ends === undefined ? { data: kv.data, time } : { data: kv.data, ends: kv.ends, time }
    }) ?? notStarted
  )
})

const watchSourceOf = (replica: Replica["Service"]): WatchSource<KV> => {
  const watched: WatchedReplica<KV> = {
    readThen: (mode, view, callback) => replica.readThen!(mode, view, callback),
    subscribe: (listener, options) => replica.subscribe!(listener, options),
    onApplied: (listener) => replica.onApplied!(listener),
    changed: () => [0],
    written: writtenInStore,
    visible: (kv) => ({ kv }),
    timeOf: (kv) => kv.time
  }
  return {
    replicaOf: () => replica.subscribe === undefined ? undefined : watched,
    stores: Effect.suspend(() =>
      replica.applied?.pipe(Effect.map(({ state }) => new Map([[0, { kv: state }]]))) ?? Effect.succeed(new Map())
    ),
    elsewhere: () => notStarted
  }
}

export const layerFront = Layer.effect(
  Front,
  Effect.gen(function*() {
    const replica = yield* Replica
    const queue = new KeyQueue(yield* Clock.Clock, () => Effect.map(replica.status, ({ role }) => role === "leader"))
    const [holds, random] = [new Holds(yield* Budget), yield* Random.Random]
    let keys: TrackedKeys<KV, Reply> | undefined
    const tracked = (): TrackedKeys<KV, Reply> =>
      keys ??= new TrackedKeys<KV, Reply>({ holds, random, onApplied: replica.onApplied!, writtenBy: writtenInStore })
    return { ...frontendOf(replica, queue, tracked), holds, watch: yield* serveWatches(watchSourceOf(replica)) }
  })
)
