import * as Effect from "effect/Effect"
import type { Refusal } from "../../client/Gateway.ts"

/** The shards on which one command has a delete in flight. */
const shardsAtOnce = 256

/** Runs the parts of a DEL or a flush, one for each shard. The refusal of one shard says nothing of the others. */
export const deleteInShards = <Part, A>(
  parts: ReadonlyArray<Part>,
  run: (part: Part) => Effect.Effect<A, Refusal>
): Effect.Effect<ReadonlyArray<A>, Refusal> =>
  Effect.mapError(
    Effect.forEach(parts, run, { concurrency: shardsAtOnce }),
    (refusal): Refusal =>
      parts.length === 1
        ? refusal
        : { _tag: "OutcomeUnknown", message: `some of the keys may be deleted: ${refusal.message}` }
  )
