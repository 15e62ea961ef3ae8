/** The rules of Raft that an execution calls, with their signatures. */
import * as Alone from "../../../src/raft/Alone.ts"
import * as Raft from "../../../src/raft/index.ts"
import {
  entryValue,
  idsValue as ids,
  logValue as log,
  messageValue as message,
  namedValue,
  serverValue as server,
  setOf,
  settingsConstants,
  stepValue
} from "../../models/proof/concrete/index.ts"
import type { Value } from "../../models/proof/concrete/index.ts"
import { omitted, optional, plain, rulesOf } from "./Rules.ts"
import type { Caller } from "./Rules.ts"

const step = optional(stepValue)
const round = (r: Raft.ReadRound): Value => plain({ ...r, vouchers: ids(r.vouchers) })
const entries = (all: ReadonlyArray<Raft.Entry>): Value => all.map(entryValue)
const configuration = (c: Raft.Configuration | ReadonlyArray<Raft.ServerId>): Value =>
  namedValue("voters" in c ? { members: [], configuration: c } : { members: c })

export const raftRules = (caller: Caller, settings: Raft.Settings) => {
  const constants = settingsConstants(() => settings)
  return {
    ...rulesOf(caller, { module: "Unsaved", constants }, Raft, {
      InitServer: [[plain, configuration, omitted], server],
      Handle: [[server, message], step],
      Dead: [[server, message], plain],
      Timeout: [[server], step],
      LeaderContactLost: [[server], step],
      HeartbeatTimeout: [[server, plain], step],
      CheckQuorum: [[server], step],
      ClientRequest: [[server, plain], step],
      Apply: [[server], step],
      TakeSnapshot: [[server, plain, plain], step],
      Restart: [[server], step],
      TransferLeadership: [[server, plain], step],
      ChangeMembers: [[server, ids, ids, (places) => setOf(Object.keys(places ?? {}))], step],
      FinishChange: [[server], step],
      Uncounted: [[server, stepValue], step],
      CountSaved: [[server, plain, plain], step],
      MaySendUnsaved: [[server, plain], plain],
      Meet: [[server], server],
      firstOfTerm: [[log, plain], plain],
      firstNew: [[log, plain, entries], plain],
      configurationIndex: [[log, plain], plain],
      batchEnd: [[server, plain, plain], plain],
      ExceedsWindow: [[server, plain, plain, plain], plain],
      BackUp: [[server, message], plain]
    }),
    ...rulesOf(caller, { module: "ReadRound", constants }, Raft, {
      HoldsLease: [[server, plain], plain],
      Confirmed: [[server, plain], plain],
      ConfirmedBy: [[server, plain, ids], plain],
      Vouches: [[server, plain], plain],
      Ticket: [[server, plain, plain], optional(plain)],
      BeginRound: [[server, plain], optional(round)],
      Vouched: [[round, plain, plain, plain], optional(round)],
      Told: [[round, plain, plain], optional(round)],
      RoundIndex: [[server, round], optional(plain)]
    }),
    ...rulesOf(caller, { module: "Alone", constants }, Alone, {
      IsIndispensable: [[server], plain],
      GoOnAlone: [[server], step]
    })
  }
}

export type RaftRules = ReturnType<typeof raftRules>
