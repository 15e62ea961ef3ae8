/** The rules on changes to the log, the snapshot and the commit index that no leader's request asks for. */
import { committer, dispatcher, entry } from "./blame.ts"
import { type Fault, fault } from "./Fault.ts"
import { differenceOf, entryAt, holds, isSame, lastIndexOf, lastOf, shown, type Turn } from "./Turn.ts"

export const compactionFault = (turn: Turn): Fault | undefined => {
  const { after, before, input } = turn
  const { snapshot } = after
  if (isSame(snapshot, before.snapshot) || input?.type === "InstallSnapshot" && isSame(snapshot, input.snapshot)) {
    return undefined
  }
  const broken = (action: string): Fault =>
    fault(
      "Compaction",
      turn.changers.snapshot ?? entry(turn),
      `takes a snapshot up to ${shown(snapshot)}, ${action}`
    )
  if (snapshot[0] > after.commit) return broken(`above its commit index ${after.commit}`)
  // An entry that has arrived in the same step is in neither log.
  return holds(before, snapshot) || input?.type === "AppendEntries" ? undefined : broken("but had no such entry")
}

export const ownLogFault = (turn: Turn): Fault | undefined => {
  const { after, before, op, proposed } = turn
  const call = (): ReturnType<typeof entry> => turn.changers.log ?? entry(turn)
  const changed = differenceOf(before, after)
  const isLeader = after.role === "leader"
  if (changed !== undefined && (!isLeader || op === "compact" || changed <= lastIndexOf(before))) {
    const change = `changes its log from index ${changed} on: it ended at ${shown(lastOf(before))}, `
      + `and now ends at ${shown(lastOf(after))}`
    if (op === "compact") return fault("Compaction", call(), `compacts, and ${change}`)
    return fault(isLeader ? "LeaderAppendOnly" : "Fig2.L2", call(), `is a ${after.role}, and ${change}`)
  }
  let owed = isLeader ? proposed : undefined
  for (let index = changed ?? Infinity; index <= lastIndexOf(after); index++) {
    const [term, value] = entryAt(after, index)!
    if (term === after.term && (value === null || value === owed && owed !== undefined)) {
      if (value !== null) owed = undefined
      continue
    }
    const wanted = owed === undefined ? `a no-op is [${after.term}, null]` : `the entry is [${after.term}, ${owed}]`
    return fault(op === "propose" ? "Fig2.L2" : "Fig2.L1", call(), `appends [${term}, ${value}], but ${wanted}`)
  }
  if (owed !== undefined) return fault("Fig2.L2", call(), `leads, and does not append the proposed value ${owed}`)
  if (after.commit === before.commit || isLeader && after.commit > before.commit) return undefined
  const action = `is a ${after.role}, and changes its commit index from ${before.commit} to ${after.commit}`
  return after.commit < before.commit
    ? fault("commitIndex", turn.changers.commit ?? entry(turn), action)
    : fault("Fig2.L4", turn.input ? dispatcher(turn) : committer(turn), `${action} without a leader`, "late-reply")
}
