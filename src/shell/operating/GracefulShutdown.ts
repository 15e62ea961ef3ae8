/**
 * Graceful shutdown, while the ports are still open. A leader transfers leadership, so its clients wait for a few
 * messages instead of an election timeout (diss. 3.10). Every server takes a snapshot if that speeds up its restart.
 */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schedule from "effect/Schedule"
import type { Configuration } from "../Configuration.ts"
import { snapshotPays } from "../replica/Compaction.ts"
import { isCaughtUp } from "../replica/MembershipStatus.ts"
import { Replica } from "../replica/Replica.ts"
import type { ReplicaStatus, Replicated } from "../replica/Replica.ts"
import { SharedGroups } from "./ShardedGroups.ts"

/** For others that have yet to catch up, as after a restart: so long they have, or nothing could be committed without this server. */
const patience = "5 seconds"

type Standing = Pick<ReplicaStatus, "configuration" | "id" | "lastIndex" | "matchIndex" | "role">

/** Whether the other servers can continue without delay, as far as they could before. */
export const canShutDown = ({ configuration: { voters }, id, lastIndex, matchIndex, role }: Standing): boolean =>
  role !== "leader" || voters.every((ids) => {
    const others = ids.filter((j) => j !== id)
    const ready = others.filter((j) => isCaughtUp(matchIndex[j], lastIndex))
    return ready.length === others.length || 2 * ready.length > ids.length
  })

type Leaving = Pick<Replicated<never, unknown, "bytes">, "failed" | "snapshot" | "status" | "transfer">

const leave = ({ maxRaftStateBytes }: Configuration, { failed, snapshot, status, transfer }: Leaving): Effect.Effect<unknown> => {
  const othersAreReady = Effect.repeat(status, { until: canShutDown, schedule: Schedule.spaced(20) })
  const handOn = Effect.andThen(Effect.timeoutOption(othersAreReady, patience), Effect.suspend(() => transfer()))
  const condense = Effect.flatMap(status, ({ bytes, logBytes }) => snapshotPays(maxRaftStateBytes, logBytes, bytes) ? snapshot : Effect.void)
  // A server whose disk has failed does neither any more.
  return Effect.interruptible(Effect.raceFirst(Effect.andThen(handOn, condense), Effect.exit(failed)))
}

/** Build this layer last, so that it is released first. */
export const layerGracefulShutdown = (configuration: Configuration) =>
  Layer.effectDiscard(Replica.use((replica) => Effect.addFinalizer(() => leave(configuration, replica))))

/** Graceful shutdown for every group of a sharded server. */
export const layerGracefulShutdownAll = (configuration: Configuration) => Layer.effectDiscard(SharedGroups.use(({ controller, groups }) =>
  Effect.addFinalizer(() => {
    const one = controller()
    const all: ReadonlyArray<Leaving> = [...groups.values(), ...one === undefined ? [] : [one]]
    return Effect.forEach(all, (replica) => leave(configuration, replica), { concurrency: "unbounded" })
  })))
