/** Log replication (5.3). Twin of spec/Replication.tla. */
import { AdvanceCommitIndex } from "./Commit.ts"
import { Follow, StepDown, UpdateTerm } from "./Election.ts"
import { Accept, AppendEntries, Conflict, InstallSnapshot, Refuse } from "./Message.ts"
import type { AppendEntriesRequest, AppendEntriesResponse, Message, Step } from "./Message.ts"
import { entryAt, IsQuorum, lastIndex, Meet, Peers, replaceAfter, Size, sizeOf, termAt } from "./Server.ts"
import type { Entry, Index, Log, Server, ServerId } from "./Server.ts"

/** Throws if `last` is past the log, or is NaN. */
const checkEnd = (log: Log, last: Index): void => {
  if (!(last <= lastIndex(log))) throw new RangeError(`a batch cannot end at ${last}`)
}

/** Throws if a row of `j` is missing or NaN. Their sum is then NaN, which fails both comparisons. */
const checkRows = (s: Server, j: ServerId): void => {
  const sum = s.nextIndex[j]! + s.matchIndex[j]!
  if (!(sum >= 0 || sum < 0)) throw new RangeError(`${s.id} has no indexes for ${j}`)
}

/** The last index of a batch that begins at `next`: one entry, and as many more up to `last` as measure `maxBatchBytes`. */
export const batchEnd = (s: Server, next: Index, last: Index): Index => {
  checkEnd(s.log, last)
  let end = next
  let size = Size(entryAt(s.log, next))
  while (end < last && (size += Size(entryAt(s.log, end + 1))) <= s.settings.maxBatchBytes) end++
  return end
}

/**
 * Asks `j`, with one message, where its log is: with a chunk of the snapshot when the log lacks what `j` needs next (7),
 * else with AppendEntries at nextIndex. It carries a batch that fits the window, unless that is under way already.
 */
export const Probe = (s: Server, j: ServerId): Message => {
  const next = s.nextIndex[j]!
  if (next <= s.log.lastIncludedIndex) return InstallSnapshot(s, j)
  const last = Math.min(lastIndex(s.log), next - 1 + s.settings.maxInflight)
  return AppendEntries(s, j, next, s.pipelined.includes(j) ? next - 1 : batchEnd(s, next, last))
}

/**
 * Whether the batch `next`..`end` would exceed the window in bytes, with the entries in flight to `j`. A first batch never
 * does. Entries that a snapshot has replaced have no known size, so they fill the window until `j` acknowledges them.
 */
export const ExceedsWindow = (s: Server, j: ServerId, next: Index, end: Index): boolean => {
  const match = s.matchIndex[j]!
  const limit = s.settings.maxInflightBytes ?? 0
  return limit > 0 && match + 1 < next && (match < s.log.lastIncludedIndex || sizeOf(s.log, match + 1, end) > limit)
}

/**
 * Fig2.L3: the leader sends a follower the entries from its nextIndex on, if there are any
 * (5.3). `j`, whose log is known to agree up to matchIndex, is sent batches ahead of its answers, as many as the window lets
 * through (diss. 10.2.2).
 */
export const Replicate = (
  s: Server,
  j: ServerId
): { readonly nextIndex: Index; readonly sends: ReadonlyArray<AppendEntriesRequest> } => {
  checkRows(s, j)
  const last = Math.min(lastIndex(s.log), s.matchIndex[j]! + s.settings.maxInflight)
  const sends: Array<AppendEntriesRequest> = []
  let next = s.nextIndex[j]!
  while (next <= last) {
    const end = batchEnd(s, next, last)
    if (ExceedsWindow(s, j, next, end)) break
    sends.push(AppendEntries(s, j, next, end))
    next = end + 1
  }
  return { nextIndex: next, sends }
}

/** Whether the leader `s`, with `log` for its own, would hold too much that is not committed yet: one entry it may. */
export const Full = (s: Server, log: Log): boolean => {
  const last = lastIndex(log)
  return s.commitIndex + 1 < last && sizeOf(log, s.commitIndex + 1, last) > s.settings.maxUncommittedBytes
}

/**
 * The leader's own log has grown to `log`. What is new goes at once to those who are sent entries ahead of their answers; and
 * who is new in the configuration is asked where its log is.
 */
export const Extend = (s: Server, log: Log): Step => {
  const l = AdvanceCommitIndex(Meet({ ...s, log, matchIndex: { ...s.matchIndex, [s.id]: lastIndex(log) } }))
  const pipelined = l.members === s.members ? s.pipelined : s.pipelined.filter((j) => l.members.includes(j))
  const nextIndex = { ...l.nextIndex }
  const sends: Array<Message> = []
  for (const j of pipelined) {
    const sent = Replicate(l, j)
    nextIndex[j] = sent.nextIndex
    sends.push(...sent.sends)
  }
  for (const j of Peers(l)) if (!s.members.includes(j)) sends.push(Probe(l, j))
  return { server: { ...l, pipelined, nextIndex }, sends, resetElectionTimer: false }
}

/**
 * Fig2.L2: the leader adds a client's command to its own log, and replies once it has applied the command
 * (5.3). Commands that have come together are appended together (diss. 10.2.2). The answer to each is due when the entry at
 * its index *and term* is applied.
 *
 * Only a leader takes commands, and only as long as it gets rid of them: `undefined` means "not leader" when `role` isn't
 * `leader`, and otherwise "busy", for which clients may try again later, or one at a time (`Full`).
 */
export const ClientRequest = (s: Server, values: ReadonlyArray<string>): Step | undefined => {
  const entries = values.map((value): Entry => ({ term: s.currentTerm, type: "command", value }))
  const log = replaceAfter(s.log, lastIndex(s.log), entries)
  return s.role !== "leader" || Full(s, log) ? undefined : Extend(s, log)
}

/**
 * Fig2.L1: the leader's timer: AppendEntries to everyone, repeated so that no follower campaigns (5.2); it
 * also finds out what was lost. With `now`, a later reading of the leader's clock than the last, a new round begins.
 */
export const HeartbeatTimeout = (s: Server, now = 0): Step | undefined => {
  if (s.role !== "leader") return undefined
  const l: Server = now > s.round ? { ...s, round: now } : s
  return { server: l, sends: Peers(l).map((j) => Probe(l, j)), resetElectionTimer: false }
}

/**
 * Index of the first of `entries`, which belong after `prev`, that `log` lacks or has of another term; else past the last.
 * What a snapshot has replaced is committed, and agrees.
 */
export const firstNew = (log: Log, prev: Index, entries: ReadonlyArray<Entry>): Index => {
  let k = Math.min(Math.max(prev, log.lastIncludedIndex), prev + entries.length) + 1
  while (k <= prev + entries.length && k <= lastIndex(log) && termAt(log, k) === entries[k - prev - 1]!.term) k++
  return k
}

/** First index of the run of entries of one term that holds `k`. */
export const firstOfTerm = (log: Log, k: Index): Index => {
  let first = k
  while (first - 1 > log.lastIncludedIndex && termAt(log, first - 1) === termAt(log, k)) first--
  return first
}

/**
 * AppendEntries RPC, receiver.
 *
 * A request may be old: it must never undo what a later one did. So the log is cut only where an entry contradicts it,
 * and commitIndex never falls.
 */
export const HandleAppendEntriesRequest = (s0: Server, m: AppendEntriesRequest): Step | undefined => {
  const s1 = UpdateTerm(s0, m.term)
  // Fig2.AE1: a request from an older term is rejected (5.1).
  if (m.term < s1.currentTerm) return { server: s1, sends: [Refuse(s1, m.source)], resetElectionTimer: false }
  const s = Follow(s1)
  // Fig2.AE2: the follower rejects entries unless it holds the one before them, with the same term (5.3).
  if (m.prevLogIndex > lastIndex(s.log)) {
    return {
      server: s,
      sends: [Conflict(s, m.source, m.prevLogIndex, 0, lastIndex(s.log) + 1, m.round)],
      resetElectionTimer: true
    }
  }
  if (m.prevLogIndex > s.log.lastIncludedIndex && termAt(s.log, m.prevLogIndex) !== m.prevLogTerm) {
    return {
      server: s,
      sends: [
        Conflict(
          s,
          m.source,
          m.prevLogIndex,
          termAt(s.log, m.prevLogIndex),
          firstOfTerm(s.log, m.prevLogIndex),
          m.round
        )
      ],
      resetElectionTimer: true
    }
  }
  const lastNew = m.prevLogIndex + m.entries.length
  const first = firstNew(s.log, m.prevLogIndex, m.entries)
  const f = Meet({
    ...s,
    // Fig2.AE3: the follower truncates its log at the first index where the request has another term.
    // Fig2.AE4: the follower then adds the entries that it lacks (5.3).
    log: first > lastNew ? s.log : replaceAfter(s.log, first - 1, m.entries.slice(first - m.prevLogIndex - 1)),
    // Fig2.AE5: commitIndex rises to leaderCommit, but not past the request's last entry: what
    // lies beyond that entry isn't known to agree with the leader's log.
    commitIndex: Math.max(s.commitIndex, Math.min(m.leaderCommit, lastNew))
  })
  return { server: f, sends: [Accept(f, m.source, lastNew, m.round)], resetElectionTimer: true }
}

/**
 * Fig2.L3b: where to try next after the follower's log was found to differ at `m.rejectedIndex` (end of 5.3): after
 * our last entry of the follower's conflicting term, if we have that term before the conflict; otherwise at its first
 * entry of that term. Always lower than before, and never at or below what is known to match.
 */
export const BackUp = (s: Server, m: AppendEntriesResponse): Index => {
  const match = s.matchIndex[m.source]!
  const first = Math.max(match + 1, s.log.lastIncludedIndex)
  let k = m.rejectedIndex - 1
  while (k >= first && termAt(s.log, k) > m.conflictTerm) k--
  return k >= first && termAt(s.log, k) === m.conflictTerm ? k + 1 : Math.max(match + 1, m.conflictIndex)
}

/** Diss. 6.2, 6.4: `j` has answered the leader `s`, in this round. Any answer counts, also one that says nothing new. */
export const Answered = (s: Server, j: ServerId, round = 0): Server => {
  const l: Server = !s.settings.checkQuorum || s.recentActive.includes(j)
    ? s
    : { ...s, recentActive: [...s.recentActive, j].sort() }
  return round <= (l.answered[j] ?? 0) ? l : { ...l, answered: { ...l.answered, [j]: round } }
}

/**
 * Diss. 6.2: an election timeout has passed at a leader. The leader gives up leadership unless a majority has
 * answered it during that time.
 */
export const CheckQuorum = (s: Server): Step | undefined => {
  if (s.role !== "leader" || !s.settings.checkQuorum) return undefined
  if (IsQuorum(s, [...s.recentActive, s.id])) {
    return s.recentActive.length === 0
      ? undefined
      : { server: { ...s, recentActive: [] }, sends: [], resetElectionTimer: false }
  }
  return { server: StepDown(s), sends: [], resetElectionTimer: true }
}

/**
 * Fig2.L3a: a success advances `j`'s matchIndex and nextIndex (5.3): `j`'s log is known to agree with the
 * leader's up to `matchIndex`, and what follows is sent at once.
 */
export const Matched = (s0: Server, j: ServerId, matchIndex: Index): Step => {
  const next = Math.max(s0.nextIndex[j]!, matchIndex + 1)
  const s1: Server = {
    ...s0,
    matchIndex: { ...s0.matchIndex, [j]: matchIndex },
    nextIndex: { ...s0.nextIndex, [j]: next }
  }
  if (next <= s1.log.lastIncludedIndex) return { server: s1, sends: [Probe(s1, j)], resetElectionTimer: false }
  const s = AdvanceCommitIndex({
    ...s1,
    pipelined: s1.pipelined.includes(j) ? s1.pipelined : [...s1.pipelined, j].sort(),
    snapshotOffset: { ...s1.snapshotOffset, [j]: 0 }
  })
  const sent = Replicate(s, j)
  return {
    server: { ...s, nextIndex: { ...s.nextIndex, [j]: sent.nextIndex } },
    sends: sent.sends,
    resetElectionTimer: false
  }
}

/** AppendEntries RPC, the answer at the leader. */
export const HandleAppendEntriesResponse = (s0: Server, m: AppendEntriesResponse): Step | undefined => {
  if (m.term > s0.currentTerm) return { server: UpdateTerm(s0, m.term), sends: [], resetElectionTimer: false }
  // An answer to an earlier term's question says nothing about this term's log; and who has been removed isn't asked any more.
  if (m.term < s0.currentTerm || s0.role !== "leader" || !s0.members.includes(m.source)) return undefined
  const j = m.source
  const s1 = Answered(s0, j, m.round)
  // Nothing new but that `j` is there.
  const heard: Step | undefined = s1 === s0 ? undefined : { server: s1, sends: [], resetElectionTimer: false }
  if (m.success) {
    // Answers may overtake each other: what is known to match never shrinks.
    return m.matchIndex <= s0.matchIndex[j]! ? heard : Matched(s1, j, m.matchIndex)
  }
  // Fig2.L3b: after a log mismatch, the leader lowers nextIndex and sends again (5.3). A rejection of
  // anything but the latest probe, or one of the batches under way, is old news. With the others of them the window is free
  // again.
  const next = s0.nextIndex[j]!
  if (m.rejectedIndex <= s0.matchIndex[j]! || m.rejectedIndex >= next) return heard
  if (!s0.pipelined.includes(j) && m.rejectedIndex !== next - 1) return heard
  const s: Server = {
    ...s1,
    nextIndex: { ...s1.nextIndex, [j]: BackUp(s1, m) },
    pipelined: s1.pipelined.filter((i) => i !== j)
  }
  return { server: s, sends: [Probe(s, j)], resetElectionTimer: false }
}
