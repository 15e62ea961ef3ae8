/** Traces by the rules in TypeScript, without TLC. */
import { isDeepStrictEqual } from "node:util"
import { Apply } from "../../../../src/raft/Commit.ts"
import { LeaderContactLost, Timeout } from "../../../../src/raft/Election.ts"
import { ChangeMembers, FinishChange } from "../../../../src/raft/Membership.ts"
import type { Step } from "../../../../src/raft/Message.ts"
import { Handle, Restart } from "../../../../src/raft/Raft.ts"
import { ReadIndex } from "../../../../src/raft/Read.ts"
import { CheckQuorum, ClientRequest, HeartbeatTimeout } from "../../../../src/raft/Replication.ts"
import { InForce, lastIndex, replaceAfter } from "../../../../src/raft/Server.ts"
import { TakeSnapshot } from "../../../../src/raft/Snapshot.ts"
import { TransferLeadership } from "../../../../src/raft/Transfer.ts"
import { CountSaved, Uncounted } from "../../../../src/raft/Unsaved.ts"
import type { Trace, TraceStep } from "../../../../check/runs/trace/Format.ts"
/** Where the TypeScript rules first disagree with the trace: an oracle independent of TLC. */
export const firstWrong = ({ steps }: Trace): number | undefined => steps.find((step) => !isStep(step))?.line

const isStep = (step: TraceStep): boolean => {
  const { after, consumed, resetElectionTimer, sends } = step
  if (consumed !== undefined && !isDeepStrictEqual(consumed.sender.sends[consumed.position - 1], consumed.message)) {
    return false
  }
  const counted = ruleOf(step)
  const rule = counted !== undefined && step.uncounted ? Uncounted(step.before, counted) : counted
  const sorted = (messages: ReadonlyArray<{ readonly dest: string }>) =>
    messages.toSorted((a, b) => a.dest < b.dest ? -1 : 1)
  return rule !== undefined && isDeepStrictEqual(rule.server, after) && rule.resetElectionTimer === resetElectionTimer
    && isDeepStrictEqual(sorted(rule.sends), sorted(sends))
}

const ruleOf = ({ action, after, before, consumed, sends, values }: TraceStep): Step | undefined => {
  switch (action) {
    case "TimeoutAction":
      return Timeout(before)
    case "ClientRequestAction":
      return ClientRequest(before, values!)
    case "HeartbeatTimeoutAction":
      return HeartbeatTimeout(before, after.round)
    case "ApplyAction":
      return Apply(before)
    case "RestartAction": {
      const kept = lastIndex(after.log)
      const losesTail = before.role === "leader" && kept < lastIndex(before.log)
        && kept >= before.matchIndex[before.id]! && kept >= before.log.lastIncludedIndex
      return Restart(losesTail ? { ...before, log: replaceAfter(before.log, kept, []) } : before)
    }
    case "CountSavedAction":
      return CountSaved(before, after.matchIndex[before.id] ?? 0, before.currentTerm)
    case "SnapshotAction":
      return TakeSnapshot(before, after.log.lastIncludedIndex, after.snapshot.data)
    case "ChangeAction": {
      const { learners, voters } = InForce(after)
      return ChangeMembers(before, voters.at(-1)!, learners, InForce(after).places)
    }
    case "FinishChangeAction":
      return FinishChange(before)
    case "TransferAction":
      return sends.length === 1 ? TransferLeadership(before, sends[0]!.dest) : undefined
    case "ReadAction":
      return ReadIndex(before) && { server: before, sends: [], resetElectionTimer: false }
    case "LeaderContactLostAction":
      return LeaderContactLost(before)
    case "CheckQuorumAction":
      return CheckQuorum(before)
    default:
      return Handle(before, consumed!.message)
  }
}
