/**
 * One running server: the Raft core of src/raft, a replicated state machine, and their runtime: a mailbox, timers, a
 * disk, peers, and clients that wait for replies.
 *
 * A replica has two main parts. The *loop* (`Loop.ts`) takes events from the mailbox and steps the Raft core in memory,
 * once per event. The *writer* (`Writer.ts`) persists the accumulated steps with one fsync, and sends their
 * messages and replies once the disk has what they depend on (`HeldOutput.ts`).
 */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Scope from "effect/Scope"
import { mapMachine } from "../../kv/Machine.ts"
import type { MeasuredKV } from "../../kv/Machine.ts"
import type { Reply, Request } from "../../kv/Sessions.ts"
import type { Machine } from "../../raft/Machine.ts"
import type { ServerId } from "../../raft/Server.ts"
import { sendsWhileSaving } from "../Configuration.ts"
import type { Configuration } from "../Configuration.ts"
import { withComparisons } from "../digests/Comparisons.ts"
import { Storage } from "../Storage.ts"
import type { StorageError } from "../Storage.ts"
import { Transport } from "../Transport.ts"
import { snapshotSize } from "./Compaction.ts"
import { makeCore } from "./Core.ts"
import { DiskWatch } from "./DiskWatch.ts"
import { HeldOutput } from "./HeldOutput.ts"
import { interfaceOf } from "./interfaceOf.ts"
import { Loop } from "./Loop.ts"
import { makeMailbox } from "./Mailbox.ts"
import { Observer } from "./Observer.ts"
import { makeOutput } from "./Output.ts"
import { persistent } from "./Perform.ts"
import { makeReadRounds } from "./ReadRounds.ts"
import { Refusals } from "./Refusals.ts"
import type { Readable, ReplicaStatus, Replicated, RunningReplica } from "./Replicated.ts"
import { shutDown } from "./shutDown.ts"
import { loadServer, resume } from "./StoredServer.ts"
import { Supervisor } from "./Supervisor.ts"
import type { Kept } from "./survivorState.ts"
import { Writer } from "./Writer.ts"

export type { Applied, Readable, ReplicaStatus, Replicated, RunningReplica, Supervised } from "./Replicated.ts"

type MapGauges = keyof typeof mapMachine.gauges

export type Status = ReplicaStatus & Readonly<Record<MapGauges, number>>

export interface OfMap {
  /** Absent: the replica has no state to offer, or none yet. */
  readonly kept?: Kept<MeasuredKV>["kept"] | undefined
  /** Absent: reads must go through the log. */
  readonly read?: Readable<MeasuredKV, Request, Reply>["read"] | undefined
  readonly readThen?: Readable<MeasuredKV, Request, Reply>["readThen"] | undefined
  /** Absent: the replica serves no watches, or none yet. */
  readonly subscribe?: RunningReplica<MeasuredKV, Request, Reply>["subscribe"] | undefined
}

/** A replica of the key-value store, from which clients are served. */
export class Replica
  extends Context.Service<Replica, Replicated<Request, Reply, MapGauges> & OfMap>()("lockstep/shell/Replica")
{
  static readonly layer = (id: ServerId, configuration: Configuration) =>
    Layer.effect(Replica, replicate(mapMachine, id, configuration))
}

/** Starts a server from its persisted state. The server runs until the scope closes. */
export const replicate = Effect.fnUntraced(function*<State, Request, Reply, Gauges extends string>(
  machine: Machine<State, Request, Reply, Gauges>,
  id: ServerId,
  configuration: Configuration
): Effect.fn.Return<RunningReplica<State, Request, Reply, Gauges>, StorageError, Scope.Scope | Storage | Transport> {
  const [storage, transport, observer, clock] = yield* Effect.all([Storage, Transport, Observer, Clock.Clock])
  const { mail } = transport
  const stored = yield* loadServer(id, configuration)

  // The loop takes inputs from the mailbox, and steps the Raft core and the state machine in memory.
  const mailbox = yield* makeMailbox<Request, Reply>()
  const held = new HeldOutput(persistent(stored.server), sendsWhileSaving(configuration))
  const core = yield* makeCore({ machine, configuration, stored, mailbox, mail, held })
  const { batching, patience } = core.requests
  const refusals = new Refusals(core)
  const loop = new Loop(core, refusals)
  const rounds = yield* makeReadRounds(core, mail, mailbox.wake)

  // The writer persists the steps, and sends their messages and replies.
  const disk = new DiskWatch({ id, clock, timeoutMs: 2 * configuration.electionTimeout.max, onStall: refusals.onStall })
  const onSaved = (milliseconds: number): void => {
    batching.saved(milliseconds)
    if (loop.commitsBySave) mailbox.wake()
  }
  const writer = new Writer({ held, storage, transport, observer, disk, clock, onSaved })
  const output = makeOutput(core, { configuration, observer, transport, writer })
  const stage = (data: ReadonlyArray<string>) => disk.watch(snapshotSize({ data }), storage.stage(data))

  const turn = mailbox.take((inputs) => {
    if (loop.turn(inputs)) mailbox.wake()
    rounds.send()
    return loop.yields ? Effect.andThen(output.handOver(), Effect.yieldNow) : output.handOver()
  })
  yield* resume(stored, core, output)

  // Timers, snapshots and peers fill the mailbox. Clients do so through the interface.
  const supervisor = new Supervisor(() => loop.halt())
  for (const timer of [...core.timers.run, patience.run, batching.run, disk.run]) yield* Effect.forkScoped(timer)
  yield* supervisor.fork(writer.run)
  yield* supervisor.fork(core.snapshots.run({ stage }, (index, pieces) => mailbox.put({ type: "made", index, pieces })))
  const looping = yield* supervisor.fork(Effect.whileLoop({ while: () => !loop.stopped, body: () => turn, step() {} }))
  yield* supervisor.fork(Effect.forever(Effect.flatMap(transport.receive, (parcels) => mailbox.putParcels(parcels))))

  const parts = { mailbox, core, loop, rounds, refusals, output, writer, disk, transport, supervisor }
  yield* Effect.addFinalizer(() => shutDown(parts, looping))
  return yield* withComparisons(machine, interfaceOf(parts), { steps: core.steps, life: core.life, mail })
})
