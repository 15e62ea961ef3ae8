/**
 * Recovery of a two-server cluster after one server has lost its disk. The survivor is no majority, so the new disk
 * cannot be admitted. But every acknowledged entry was on both disks, so the survivor has them all and may continue
 * alone.
 */
import * as Effect from "effect/Effect"
import { GoOnAlone } from "../../raft/Alone.ts"
import { entriesFrom, InForce, InitServer, lastIndex, Voters } from "../../raft/Server.ts"
import type { Configuration, Server, ServerId, Settings } from "../../raft/Server.ts"
import { Storage } from "../Storage.ts"
import type { StorageError } from "../Storage.ts"

/** The founders and the settings of a group, which its log does not record. */
export interface Beginning {
  readonly founders: ReadonlyArray<ServerId>
  readonly settings: Settings
}

export interface SingleVoter {
  readonly configuration: Configuration
  /** The voter that has become a learner. The configuration may have other learners, which keep their disks. */
  readonly demoted: ServerId
}

/**
 * Appends, in a new term, the configuration in which this server is the only voter. The other server stays as a
 * learner, so that it can be replaced. A string result is the reason for a refusal; nothing has changed then.
 */
export const forceSingleVoter = Effect.fnUntraced(function*(
  id: ServerId,
  { founders, settings }: Beginning
): Effect.fn.Return<SingleVoter | string, StorageError, Storage> {
  const storage = yield* Storage
  const found = yield* storage.load
  if (found === undefined) return `${id} has no data`
  const blank = InitServer(id, founders, settings)
  const before: Server = { ...blank, ...found, snapshot: found.snapshot ?? blank.snapshot }
  const step = GoOnAlone(before)
  if (step === undefined) {
    const { voters } = InForce(before)
    return `only one of two can go on alone and lack nothing; who votes here is ${
      voters.map((ids) => ids.join(", ")).join(", and on the way ")
    }`
  }
  const { currentTerm, log, votedFor } = step.server
  const keep = lastIndex(before.log)
  yield* storage.save({
    sequence: found.sequence + 1,
    currentTerm,
    votedFor,
    log: { keep, append: entriesFrom(log, keep + 1, lastIndex(log)) }
  })
  return { configuration: InForce(step.server), demoted: Voters(InForce(before)).find((j) => j !== id)! }
})
