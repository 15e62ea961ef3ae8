/** The work of a server around a migration: a trial before it, and a snapshot after it. */
import * as Effect from "effect/Effect"
import type { Readable } from "../../shell/replica/Replicated.ts"
import { snapshotRetryMs } from "../../shell/replica/Snapshots.ts"
import type { Hosted } from "../machine/Hosted.ts"
import { ownState } from "../machine/lineage.ts"
import { reasonOf } from "../machine/reasons.ts"
import type { AnyMachine } from "../machine/StateMachine.ts"
import { stateCodec } from "../state/stateCodec.ts"

/** Why the state cannot be migrated; `undefined` if it can. A migration that failed in the log would stop every server. */
export const tryMigration = Effect.fnUntraced(function*(
  machine: AnyMachine,
  state: Hosted<unknown>
): Effect.fn.Return<string | undefined> {
  try {
    for (const _ of stateCodec(machine.state).parts(ownState(machine, state))) yield* Effect.yieldNow
    return undefined
  } catch (error) {
    return reasonOf(error)
  }
})

/** Completes once a durable snapshot covers all entries that the replica has applied so far. */
export const compact = Effect.fnUntraced(function*(
  replica: Pick<Readable<unknown, never, unknown>, "applied" | "snapshot">
): Effect.fn.Return<void> {
  const { index } = yield* replica.applied
  // The first call may join an earlier snapshot that is in progress.
  if ((yield* replica.snapshot) < index) {
    while ((yield* replica.snapshot) < index) yield* Effect.sleep(snapshotRetryMs)
  }
  yield* replica.applied
})
