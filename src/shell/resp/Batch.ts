/** Runs consecutive commands of one connection as one transaction, so that they share a log entry, or a read. */
import * as Effect from "effect/Effect"
import type { Refusal } from "../../client/Gateway.ts"
import type { ReadMode } from "../../client/ReadMode.ts"
import type { Shard } from "../../shards/Configs.ts"
import { replyBytes } from "../../wire/replyParts.ts"
import { array, weightOf } from "../../wire/Resp.ts"
import type { Bytes, RespValue } from "../../wire/Resp.ts"
import { keysIn, shardOfKeys } from "./Command.ts"
import type { Command, Surroundings } from "./Command.ts"
import { LimitExceeded } from "./LimitExceeded.ts"
import { View } from "./TransactionView.ts"

/** A command that has passed its checks, and has `does`. */
export interface Member {
  readonly command: Command
  readonly words: ReadonlyArray<Bytes>
}

/** The most bytes that a batch may write and reply. Larger commands gain little from a shared fsync. */
const maxBytes = 2 ** 20

/** The number of reads that would fill half of a batch, if their replies were like these. */
export const readsThatFit = (replies: ReadonlyArray<RespValue>): number =>
  Math.floor(maxBytes / 2 * replies.length / replies.reduce((sum, reply) => sum + replyBytes(reply), 0))

/** Whether the command reads no key, like a plain SET. Such a write cannot conflict. */
export const isBlind = ({ command, words }: Member, { limits }: Surroundings): boolean => {
  const view = new View(new Map())
  try {
    command.does!(words, view, limits)
  } catch {
    // The command meets its limit or its defect again when it runs alone.
    return false
  }
  return view.unseen.size === 0
}

/**
 * The shard of the command; null: it has no key, keys of several shards, or a silent shard. A batch stays within one
 * shard. Otherwise it would lock its keys against other clients, and need a round trip to each shard within one
 * command's deadline.
 */
export const shardOfMember = (
  { command, words }: Member,
  { front, gateway }: Surroundings
): Shard | undefined | null => {
  if (front.shards === undefined) return undefined
  const keys = keysIn(words, command)
  return keys.length === 0 || gateway.hasSilentShard?.(keys[0]!) === true ? null : shardOfKeys(keys, front)
}

/** Makes one attempt, and returns the reply of each command. After `Unavailable`, none has had any effect. */
export const runBatch = (
  members: ReadonlyArray<Member>,
  { commandTimeout, intake, limits, turns }: Surroundings,
  mode: ReadMode
): Effect.Effect<ReadonlyArray<RespValue>, Refusal> => {
  const mostBytes = Math.min(maxBytes, intake.budget.maxMadeBytes)
  const run = (view: View): RespValue => {
    let replied = 0
    try {
      return array(members.map(({ command, words }) => {
        const reply = command.does!(words, view, limits)
        if ((replied += replyBytes(reply)) + view.writtenBytes > mostBytes)
          throw new LimitExceeded("ERR too large a batch")
        if (!intake.budget.admitsValues(replied)) throw new LimitExceeded("OOM no room for the replies of a batch")
        return reply
      }))
    } catch (thrown) {
      // A command with a defect meets it again alone, and the others do not suffer from it.
      throw thrown instanceof LimitExceeded ? thrown : new LimitExceeded(`ERR ${String(thrown)}`)
    }
  }
  // The entry repeats each value that the batch has read, even one that DEL alone would never read.
  const entryBytes = Math.min(mostBytes, members.reduce((sum, { words }) => sum + 2 * weightOf(words), 0))
  const attempt = turns.tryOnce(run, commandTimeout, entryBytes, mode)
  return Effect.map(attempt, (reply) => reply.type === "array" ? reply.items : [])
}
