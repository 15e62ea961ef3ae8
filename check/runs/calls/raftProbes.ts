/**
 * Calls on a server's current state whose results the execution discards. Their arguments lie near that state, so they
 * reach guards that would otherwise need a rare order of events.
 */
import * as Raft from "../../../src/raft/index.ts"
import type { Draw } from "./Draw.ts"
import type { RaftRules } from "./raftRules.ts"

/** The index of an entry, or of the snapshot. */
const indexIn = (draw: Draw, log: Raft.Log): Raft.Index => draw.between(log.lastIncludedIndex, Raft.lastIndex(log))

/** A reply to a request that `s` could have made as a leader. */
const replyTo = (draw: Draw, s: Raft.Server, from: Raft.Server): Raft.Message => {
  const known = [s.matchIndex[from.id] ?? 0, (s.nextIndex[from.id] ?? 1) - 1, s.log.lastIncludedIndex]
  const index = Math.max(0, Math.min(Raft.lastIndex(s.log), draw.near(draw.of([...known, indexIn(draw, s.log)]))))
  const round = draw.of([0, s.round, s.answered[from.id] ?? 1])
  const term = Raft.termAt(s.log, indexIn(draw, s.log))
  return draw.weighted<Raft.Message>(
    [1, () => Raft.Accept(from, s.id, index, round)],
    [2, () => Raft.Conflict(from, s.id, index, draw.of([0, term, term]), draw.between(0, index), round)],
    [2, () => Raft.Received(from, s.id, index, draw.between(0, s.snapshot.data.length), draw.percent(30), round)]
  )
}

const messageTo = (draw: Draw, s: Raft.Server, from: Raft.Server): Raft.Message => {
  const previous = indexIn(draw, from.log)
  const chunk = (): Raft.Message => ({
    ...Raft.InstallSnapshot({ ...from, snapshotOffset: { [s.id]: 0 } }, s.id),
    lastIncludedIndex: Math.max(1, draw.near(draw.of([s.partial.lastIncludedIndex, indexIn(draw, s.log)]))),
    lastIncludedTerm: draw.near(Raft.lastTerm(s.log)),
    offset: draw.of([0, 0, 1, s.partial.data.length])
  })
  const append = (): Raft.Message => {
    const m = Raft.AppendEntries(from, s.id, previous + 1, draw.between(previous, Raft.lastIndex(from.log)))
    return { ...m, prevLogTerm: draw.near(m.prevLogTerm) }
  }
  return draw.weighted<Raft.Message>(
    [s.role === "leader" ? 20 : 3, () => replyTo(draw, s, from)],
    [s.votesGranted.length > 0 ? 6 : 1, () => draw.of([Raft.Vote, Raft.PreVote])(from, s.id, draw.boolean())],
    [1, () => Raft.RequestVote(from, s.id, draw.boolean())],
    [1, () => Raft.RequestPreVote(from, s.id)],
    [1, () => Raft.TimeoutNow(from, s.id)],
    [2, append],
    [3, chunk]
  )
}

/** `s` receives a message that `other` has not sent. */
export const probeMessage = (rules: RaftRules, draw: Draw, s: Raft.Server, other: Raft.Server): void => {
  const currentTerm = draw.boolean() ? s.currentTerm : Math.max(0, draw.near(s.currentTerm))
  const m = messageTo(draw, s, { ...other, currentTerm })
  rules.Dead(s, m)
  rules.Handle(s, m)
  if (m.type === "AppendEntriesResponse" && m.source in s.matchIndex) rules.BackUp(s, m)
}

export const probeLog = (rules: RaftRules, draw: Draw, s: Raft.Server): void => {
  const index = indexIn(draw, s.log)
  const last = draw.between(index, Raft.lastIndex(s.log))
  const entries = Raft.entriesFrom(s.log, index + 1, last).map((entry) => ({ ...entry, term: draw.near(entry.term) }))
  rules.firstNew(s.log, index, entries)
  rules.configurationIndex(s.log, index)
  if (index === s.log.lastIncludedIndex) return
  rules.firstOfTerm(s.log, index)
  rules.batchEnd(s, index, last)
  const match = Math.max(0, draw.between(s.log.lastIncludedIndex - 1, index - 1))
  rules.ExceedsWindow({ ...s, matchIndex: { [s.id]: match } }, s.id, index, last)
}

export const probeMembers = (rules: RaftRules, draw: Draw, s: Raft.Server, ids: ReadonlyArray<Raft.ServerId>): void => {
  rules.IsIndispensable(s)
  rules.GoOnAlone(rules.Restart(s).server)
  const table = draw.of(["nextIndex", "matchIndex", "snapshotOffset"])
  rules.Meet({ ...s, [table]: Raft.forAll(draw.of([ids, draw.subset(ids)]), draw.below(2)) })
  rules.Meet({ ...s, members: draw.subset(ids) })
}

export const probeReads = (rules: RaftRules, draw: Draw, s: Raft.Server, ids: ReadonlyArray<Raft.ServerId>): void => {
  const term = draw.near(s.currentTerm)
  const time = draw.near(draw.of([s.round, ...Object.values(s.answered)]))
  const read = { leader: s.id, term, index: s.commitIndex, round: time }
  rules.HoldsLease(s, time + (s.settings.lease ?? 0))
  rules.Confirmed(s, read)
  rules.ConfirmedBy(s, read, draw.subset(ids))
  rules.Vouches(s, term)
  rules.Ticket(s, draw.of(ids), term)
  const begun = rules.BeginRound(s, 1)
  if (begun === undefined) return
  let round = rules.Told(begun, draw.near(1), s.commitIndex) ?? begun
  for (const j of draw.subset(ids)) round = rules.Vouched(round, j, term, draw.near(1)) ?? round
  rules.RoundIndex(s, round)
}

/** `s` takes the step before its disk has saved the new entries. */
export const probeUnsaved = (rules: RaftRules, draw: Draw, s: Raft.Server, step: Raft.Step): void => {
  const { server } = rules.Uncounted(s, step)
  rules.MaySendUnsaved(server, draw.near(server.currentTerm))
  rules.CountSaved(server, draw.near(Raft.lastIndex(server.log)), draw.near(server.currentTerm))
}
