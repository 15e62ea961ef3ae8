/** The snapshot that a server takes after its group has moved. */
import * as Effect from "effect/Effect"
import type { Readable } from "../../shell/replica/Replicated.ts"
import { snapshotRetryMs } from "../../shell/replica/Snapshots.ts"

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
