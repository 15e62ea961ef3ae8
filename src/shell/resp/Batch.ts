/** Runs consecutive commands of one connection as one transaction, so that they share a log entry and its fsync. */
import * as Effect from "effect/Effect"
import type { Refusal } from "../../client/Gateway.ts"
import type { Shard } from "../../shards/Configs.ts"
import { replyBytes } from "../../wire/replyParts.ts"
import { array, weightOf } from "../../wire/Resp.ts"
import type { Bytes, RespValue } from "../../wire/Resp.ts"
import { keysIn, shardOfKeys } from "./Command.ts"
import type { Command, Surroundings } from "./Command.ts"
import { LimitExceeded } from "./LimitExceeded.ts"
import type { View } from "./TransactionView.ts"

/** A command that has passed its checks, and has `does`. */
export interface Member {
  readonly command: Command
  readonly words: ReadonlyArray<Bytes>
}

/** The most bytes that a batch may write and reply. Larger commands gain little from a shared fsync. */
const maxBytes = 2 ** 20

/**
 * The shard of the command; null: it has no key, or keys of several shards. A batch stays within one shard. Otherwise it
 * would lock its keys against other clients, and need a round trip to each shard within one command's deadline.
 */
export const shardOfMember = ({ command, words }: Member, { front }: Surroundings): Shard | undefined | null => {
  if (front.shards === undefined) return undefined
  const keys = keysIn(words, command)
  return keys.length === 0 ? null : shardOfKeys(keys, front)
}

/** Makes one attempt, and returns the reply of each command. After `Unavailable`, none has had any effect. */
export const runBatch = (
  members: ReadonlyArray<Member>,
  { commandTimeout, intake, limits, turns }: Surroundings
): Effect.Effect<ReadonlyArray<RespValue>, Refusal> => {
  const mostBytes = Math.min(maxBytes, intake.budget.maxMadeBytes)
  const run = (view: View): RespValue => {
    let replied = 0
    try {
      return array(members.map(({ command, words }) => {
        const reply = command.does!(words, view, limits)
        if ((replied += replyBytes(reply)) + view.writtenBytes > mostBytes) throw new LimitExceeded("too large a batch")
        return reply
      }))
    } catch (thrown) {
      // A command with a defect meets it again alone, and the others do not suffer from it.
      throw thrown instanceof LimitExceeded ? thrown : new LimitExceeded(String(thrown))
    }
  }
  // The entry repeats each value that the batch has read, even one that DEL alone would never read.
  const entryBytes = Math.min(mostBytes, members.reduce((sum, { words }) => sum + 2 * weightOf(words), 0))
  const attempt = turns.tryOnce(run, commandTimeout, entryBytes)
  return Effect.map(attempt, (reply) => reply.type === "array" ? reply.items : [])
}
