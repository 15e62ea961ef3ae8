/**
 * The first start of a restored server, which proposes the epoch of its log (`src/kv/Epochs.ts`).
 *
 * Servers that are restored on different machines cannot agree on a clock reading. So each server appends its own
 * `restored` entry, in a term that only this server uses. The logs then look as if each server had led one term and
 * crashed before it replicated anything. Raft does the rest: the first leader commits its entry ahead of all requests,
 * and overwrites the entries of the other servers.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { epochAt, epochIn, restoredEntry } from "../../kv/Epochs.ts"
import { entryAt, lastIndex } from "../../raft/Server.ts"
import type { Index, Server, ServerId, Term } from "../../raft/Server.ts"
import { Storage } from "../Storage.ts"
import type { Durable, StorageError, StorageRecord } from "../Storage.ts"

/** The vote of a restored server until its first start. No server has this id. */
const notStarted = "(restored)"

/** The start of a restored log. */
export interface LogStart {
  readonly index: Index
  readonly term: Term
  readonly members: ReadonlyArray<ServerId>
}

/** The first record of a restored log: a snapshot, whose chunks are written separately. */
export const restoredRecord = ({ index, members, term }: LogStart): StorageRecord => ({
  sequence: 1,
  currentTerm: term,
  votedFor: notStarted,
  log: { keep: index, append: [] },
  snapshot: { lastIncludedIndex: index, lastIncludedTerm: term, members, data: [] }
})

const proposal = ({ currentTerm, log, sequence, snapshot }: Durable, id: ServerId, epoch: number): StorageRecord => {
  const members = snapshot!.members.toSorted()
  const term = currentTerm + 1 + members.indexOf(id)
  return {
    sequence: sequence + 1,
    currentTerm: currentTerm + members.length,
    votedFor: null,
    log: { keep: lastIndex(log), append: [{ term, type: "command", value: restoredEntry(epoch) }] }
  }
}

/** Appends the server's `restored` entry if this is the first start after a restore. Runs before the replica starts. */
export const proposeEpoch = Effect.fnUntraced(function*(id: ServerId): Effect.fn.Return<void, StorageError, Storage> {
  const storage = yield* Storage
  const found = yield* storage.load
  if (found?.votedFor === notStarted) yield* storage.save(proposal(found, id, epochAt(yield* Clock.currentTimeMillis)))
})

/** Whether the server's state is still that of the backup. Such a state must not migrate to another group. */
export const awaitsEpoch = ({ lastApplied, log }: Server): boolean =>
  lastApplied < lastIndex(log) && epochIn(entryAt(log, lastApplied + 1)) !== undefined
