/** A server takes a snapshot when it closes, so that the next program has few entries to replay with other rules. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Configuration } from "../../shell/Configuration.ts"
import type { RunningReplica } from "../../shell/replica/Replicated.ts"
import type { Hosted } from "../machine/Hosted.ts"
import { applierOf } from "../machine/lineage.ts"
import type { AnyMachine } from "../machine/StateMachine.ts"

export const closingSnapshotMs = 5000

type Closing = Pick<RunningReplica<Hosted<unknown>, never, unknown>, "applied" | "failed" | "snapshot" | "status">

/** The log stays where the state is in doubt, because a replay with the right code can still correct that state. */
const takeSnapshot = Effect.fnUntraced(function*(machine: AnyMachine, replica: Closing) {
  const { stalledMs, writesRefused } = yield* replica.status
  if (stalledMs !== undefined || writesRefused !== undefined) return
  const { index, state: { program } } = yield* replica.applied
  if (program === undefined || applierOf(machine, program.version).version !== program.version) return
  // The first call may join an earlier snapshot that is in progress.
  if ((yield* replica.snapshot) < index) yield* replica.snapshot
  // The snapshot is durable once the applied state is.
  yield* replica.applied
})

/** Call this after the replica has started. The scope closes in time whether or not the snapshot succeeds. */
export const snapshotOnClose = (
  machine: AnyMachine,
  { maxRaftStateBytes }: Pick<Configuration, "maxRaftStateBytes">,
  replica: Closing
): Effect.Effect<void, never, Scope.Scope> =>
  maxRaftStateBytes < 0 ? Effect.void : Effect.addFinalizer(() =>
    Effect.interruptible(
      Effect.raceAllFirst([
        Effect.exit(replica.failed),
        takeSnapshot(machine, replica),
        Effect.sleep(closingSnapshotMs)
      ])
    )
  )
