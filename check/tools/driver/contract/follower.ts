/** The rules on a server that receives AppendEntries or InstallSnapshot. */
import { author, committer, dispatcher, handler, nonCommitter } from "./blame.ts"
import { type Fault, fault } from "./Fault.ts"
import { differenceOf, entryAt, holds, isSame, lastIndexOf, lastOf, sentOf, shown, termAt } from "./Turn.ts"
import type { MessageOf, Turn, View } from "./Turn.ts"

type Append = MessageOf<"AppendEntries">
type Install = MessageOf<"InstallSnapshot">

/** How far a follower knows that its log is the leader's. An entry of the leader's term can only come from it. */
const matched = ({ after }: Turn, end: number): number =>
  lastOf(after)[1] === after.term ? Math.max(end, lastIndexOf(after)) : end

const staleFault = (turn: Turn, { from, term, type }: Append | Install): Fault | undefined => {
  const { after, before } = turn
  const isUnchanged = differenceOf(before, after) === undefined && after.commit === before.commit
  if (isUnchanged && !sentOf(turn, "Appended")) return undefined
  const action = `is in term ${before.term}, and accepts ${type} from s${from}, the leader of term ${term}`
  return fault(type === "AppendEntries" ? "Fig2.AE1" : "Fig13.IS1", dispatcher(turn), action)
}

const matchFault = (turn: Turn, least: number, end: number): Fault | undefined => {
  const reply = sentOf(turn, "Appended")!
  const { match } = reply.message
  if (match >= least && match <= Math.max(matched(turn, end), turn.after.commit)) return undefined
  const action = `replies that its log matches up to index ${match}, but the request ends at index ${end}`
  return turn.input!.type === "AppendEntries"
    ? fault("Fig2.L3a", author(turn, reply), action)
    : fault("Fig2.L3a", author(turn, reply), action, "snapshots")
}

const mismatchFault = (turn: Turn, { prev }: Append): Fault | undefined => {
  const { after, before } = turn
  const own = termAt(before, prev[0])
  const has = own === undefined ? `its log ends at index ${lastIndexOf(before)}` : `it has term ${own} there`
  const request = `a request with prev ${shown(prev)}, although ${has}`
  if (sentOf(turn, "Appended")) return fault("Fig2.AE2", handler(turn), `accepts ${request}`)
  if (after.commit !== before.commit) return fault("Fig2.AE5", committer(turn), `changes \`commit\` for ${request}`)
  const changed = differenceOf(before, after)
  // The entry at `prev` conflicts with the leader's log, so it may go at once.
  if (changed === undefined || changed === prev[0] && lastIndexOf(after) === changed - 1) return undefined
  return fault("Fig2.AE2", handler(turn), `changes its log from index ${changed} on for ${request}`)
}

/** The log after AE3 and AE4. */
const merged = (view: View, { entries, prev }: Append): View => {
  const [base] = view.snapshot
  const fresh = entries.findIndex(([term], n) => prev[0] + 1 + n > base && termAt(view, prev[0] + 1 + n) !== term)
  return fresh < 0 ? view : { ...view, log: [...view.log.slice(0, prev[0] + fresh - base), ...entries.slice(fresh)] }
}

const storingFault = (turn: Turn, wanted: View, index: number): Fault => {
  const { after, before } = turn
  const call = turn.changers.log ?? handler(turn)
  const [had, has, needs] = [before, after, wanted].map((view) => entryAt(view, index))
  if (had !== undefined && isSame(had, needs)) {
    const verb = has === undefined ? "deletes" : "replaces"
    return fault("Fig2.AE3", call, `${verb} its entry ${index}, although no entry of the request conflicts with it`)
  }
  if (had !== undefined && isSame(had, has)) {
    const action = `keeps its entry ${index} of term ${had[0]}, although the request conflicts with its log`
    return fault("Fig2.AE3", call, action, "log-repair")
  }
  const logs = `its log should end at ${shown(lastOf(wanted))}, and ends at ${shown(lastOf(after))}`
  return fault(
    "Fig2.AE4",
    call,
    `${has ? "stores a wrong entry at" : "does not store the entry of"} index ${index}: ${logs}`
  )
}

const appendFault = (turn: Turn, request: Append): Fault | undefined => {
  const { after, before } = turn
  const { commit, entries, prev } = request
  const isCompacted = prev[0] < before.snapshot[0]
  if (!isCompacted && !holds(before, prev)) return mismatchFault(turn, request)
  const refusal = sentOf(turn, "Rejected")
  // A follower may skip a request that begins among its committed entries, and say where to go on.
  const skips = prev[0] < before.commit && differenceOf(before, after) === undefined
  if (refusal !== undefined) {
    if (isCompacted && skips && refusal.message.next > prev[0] + 1) return undefined
    const action = `rejects a request with prev ${shown(prev)}, although its ${
      isCompacted ? "snapshot" : "log"
    } has that entry`
    return fault("Fig2.AE2", author(turn, refusal), action, isCompacted ? "snapshots" : undefined)
  }
  const end = prev[0] + entries.length
  const wanted = merged(before, request)
  const wrong = differenceOf(wanted, after)
  const isSkipped = skips && sentOf(turn, "Appended")!.message.match <= before.commit
  if (wrong !== undefined && !isSkipped) return storingFault(turn, wanted, wrong)
  const most = Math.max(before.commit, Math.min(commit, matched(turn, end)))
  const least = isSkipped ? before.commit : Math.max(before.commit, Math.min(commit, end))
  if (!(after.commit >= least && after.commit <= most)) {
    const action = `has commit ${after.commit} after a request that ends at index ${end} and has commit ${commit}; `
      + `it had ${before.commit}, and should have ${least}`
    const call = after.commit < before.commit
      ? turn.changers.commit ?? handler(turn)
      : after.commit === before.commit
      ? nonCommitter(turn, least)
      : committer(turn)
    return fault("Fig2.AE5", call, action)
  }
  return matchFault(turn, isSkipped ? Math.min(end, Math.max(before.snapshot[0], prev[0] + 1)) : end, end)
}

const installFault = (turn: Turn, { snapshot, sum }: Install): Fault | undefined => {
  const { after, before } = turn
  const [index] = snapshot
  const call = handler(turn)
  const receives = `receives a snapshot up to ${shown(snapshot)}`
  const isOld = index <= before.commit
  if (after.snapshot[0] < before.snapshot[0]) {
    return fault(
      "Fig13.IS5",
      call,
      `${receives}, and puts it in place of its newer one up to ${shown(before.snapshot)}`
    )
  }
  if (isOld || holds(before, snapshot)) {
    const lost = differenceOf(before, after)
    if (lost !== undefined) return fault("Fig13.IS6", call, `${receives}, which it has, and changes its entry ${lost}`)
  } else if (!isSame(after.snapshot, snapshot)) {
    const rule = after.commit > before.commit && isSame(after.snapshot, before.snapshot) ? "Fig13.IS7" : "Fig13.IS5"
    return fault(rule, call, `${receives}, which its log lacks, and then has a snapshot up to ${shown(after.snapshot)}`)
  } else if (after.log.length > 0)
    return fault("Fig13.IS7", call, `${receives}, which its log lacks, and keeps entries`)
  const isUnused = isOld || after.commit === before.commit && after.snapshot[0] <= before.commit
  const [commit, state] = isUnused ? [before.commit, before.sum] : [index, sum]
  if (after.commit !== commit || after.sum !== state) {
    const action = `${receives} with sum ${sum}, and then has commit ${after.commit} and sum ${after.sum}, `
      + `instead of ${commit} and ${state}`
    return fault("Fig13.IS8", call, action, isOld ? "applied" : undefined)
  }
  const refusal = sentOf(turn, "Rejected")
  if (refusal === undefined) return matchFault(turn, index, index)
  return isOld && refusal.message.next > index ? undefined : fault("Fig13.IS5", call, `${receives}, and rejects it`)
}

export const followerFault = (turn: Turn, request: Append | Install): Fault | undefined => {
  if (request.term < turn.before.term) return staleFault(turn, request)
  if (!sentOf(turn, "Appended") && !sentOf(turn, "Rejected")) {
    const main = handler(turn)
    const call = main.result === undefined ? main : dispatcher(turn)
    return fault("Fig2.F1", call, `does not reply to ${request.type} from its leader s${request.from}`)
  }
  return request.type === "AppendEntries" ? appendFault(turn, request) : installFault(turn, request)
}
