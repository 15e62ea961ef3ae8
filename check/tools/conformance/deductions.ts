/** Deductions from the known facts about logs, leaders and votes. A log is identified by its last entry. */
import type { Index, Term } from "../../../src/raft/Server.ts"
import { absent, unknown } from "./Facts.ts"
import type { Facts, Leader, Move } from "./Facts.ts"
import type { Id, Log, Observation } from "./Observation.ts"

export const isSame = ([i, t]: Log, [k, u]: Log): boolean => i === k && t === u

/** The term of bootstrap entry k. */
const bootstrapTerm = (f: Facts, k: Index): Term => f.bootstrap.find(([index]) => k <= index)?.[1] ?? absent

/** Whether a log consists of bootstrap entries alone. */
export const isBootstrap = (f: Facts, [index, term]: Log): boolean => index > 0 && bootstrapTerm(f, index) === term

/**
 * The term of a log's entry k. An entry was made by the leader of its term, on top of that leader's base.
 * Each round continues with a shorter log, so the loop ends whatever the facts are.
 */
export const termAt = (f: Facts, whole: Log, k: Index): Term => {
  if (k === 0) return 0
  if (k > whole[0]) return absent
  let log = whole
  while (k < log[0]) {
    if (isBootstrap(f, log)) return bootstrapTerm(f, k)
    const base = f.leaders.get(log[1])?.base
    if (base === undefined || base[0] >= log[0]) return unknown
    if (k > base[0]) break
    log = base
  }
  return log[1]
}

const mayEqual = (t: Term, u: Term): boolean => t === u || t === unknown || u === unknown

/** Whether `l` is how `m` begins, or all of it. */
export const begins = (f: Facts, l: Log, m: Log): boolean =>
  l[0] === 0 || (l[0] <= m[0] && (l[1] <= m[1] || m[1] === unknown) && mayEqual(termAt(f, m, l[0]), l[1]))

/** Whether who has the log `c` may have the vote of who has `l` (5.4.1). */
export const upToDate = ([i, t]: Log, [k, u]: Log): boolean => t > u || (t === u && i >= k)

/** The term of a server's first line. */
const since = (f: Facts, i: Id): Term => f.first.get(i)?.term ?? 0

/** Whether no line shows what i did in term t. */
const isUnseen = (f: Facts, i: Id, t: Term): boolean => f.silent.has(i) || t < since(f, i)

/** Whether i may have campaigned in term t before its first line. */
const hasAskedUnseen = (f: Facts, i: Id, t: Term): boolean => {
  const first = f.first.get(i)
  return isUnseen(f, i, t) || (first?.term === t && (first.leader || first.vote === i || first.last[1] === t))
}

const isMajority = (members: Observation["members"], ids: ReadonlySet<Id>): boolean =>
  members.every((group) => group.filter((id) => ids.has(id)).length * 2 > group.length)

/** Whether a majority may have elected i in term t before i's first line. */
export const mayHaveLedUnseen = (f: Facts, i: Id, t: Term): boolean => {
  if (!hasAskedUnseen(f, i, t)) return false
  const mayHaveVoted = (j: Id): boolean => {
    const vote = f.votes.get(t)?.get(j)
    if (vote !== undefined) return vote === i
    return f.silent.has(j) || t <= since(f, j) || movesThrough(f, j, t).some(({ after }) => after.term > t)
  }
  return mayHaveVoted(i) && isMajority(f.members, new Set(f.members.flat().filter(mayHaveVoted)))
}

/** The next term after t in which the facts may differ from those of t: terms without any line are alike. */
const termAfter = (f: Facts, t: Term): Term => {
  let next = Infinity
  for (const j of f.servers) {
    const moved = movesThrough(f, j, t).flatMap(({ after, before }) => [before.term, after.term])
    for (const term of [since(f, j), ...moved]) if (term >= t) next = Math.min(next, term)
  }
  return Math.max(next, t + 1)
}

/** Whether one of these terms may have had a leader that no line shows. */
export const hasUnknownLeader = (f: Facts, from: Term, to: Term): boolean => {
  const last = f.silent.size > 0 ? to : Math.min(to, f.past)
  for (let t = Math.max(from, 1); t <= last; t = termAfter(f, t)) {
    if (!f.leaders.has(t) && [...f.silent, ...f.servers].some((i) => mayHaveLedUnseen(f, i, t))) return true
  }
  return false
}

/** The leaders that lines show in these terms, the latest first. */
export const leadersIn = function*(f: Facts, from: Term, to: Term): Generator<readonly [Term, Leader]> {
  if (to - from > f.leaders.size) {
    const those = [...f.leaders].filter(([t]) => t >= from && t <= to)
    yield* those.sort(([t], [u]) => u - t)
    return
  }
  for (let t = to; t >= from; t--) {
    const leader = f.leaders.get(t)
    if (leader !== undefined) yield [t, leader]
  }
}

/** Whether the leader of term t may have had this log, or sent it. */
const mayHaveHad = (f: Facts, t: Term, leader: Leader, log: Log): boolean =>
  begins(f, log, leader.log) || (leader.more && log[1] === t && log[0] > leader.log[0])

/** Whether i may have this log from who led in one of these terms; from itself only what it has made. */
export const isFromLeader = (f: Facts, i: Id, log: Log, from: Term, to: Term): boolean => {
  if (from > to) return false
  for (const [t, leader] of leadersIn(f, from, to)) {
    if (mayHaveHad(f, t, leader, log) && (leader.id !== i || log[1] === t)) return true
  }
  return hasUnknownLeader(f, from, to)
}

/** Whether the first entry that log m lacks of log l may conflict with the log of a leader of these terms. */
export const conflicts = (f: Facts, l: Log, m: Log, from: Term, to: Term): boolean => {
  if (from > to) return false
  for (const [t, { log, more }] of leadersIn(f, from, to)) {
    // A log that ends with a leader's entry is part of that leader's log.
    if (l[1] === t) continue
    const k = Math.min(m[0] + 1, log[0])
    if (termAt(f, log, k) !== termAt(f, l, k) || termAt(f, log, k) === unknown) return true
    if (more && log[0] <= m[0] && termAt(f, l, log[0] + 1) !== t) return true
  }
  return hasUnknownLeader(f, from, to)
}

/**
 * Whether i's log may change from l to m in these terms: to a leader's log, by deleting part of a conflicting tail,
 * or by bootstrapping.
 */
export const mayBecome = (f: Facts, i: Id, l: Log, m: Log, from: Term, to: Term): boolean =>
  isFromLeader(f, i, m, from, to)
  || (begins(f, m, l) && conflicts(f, l, m, from, to))
  || (isBootstrap(f, m) && begins(f, l, m))

/** The logs that a server may have had in term t before it heard its leader: the one it came with, or already the next. */
export const logsIn = (f: Facts, { after: b, before: a }: Move, t: Term): ReadonlyArray<Log> =>
  isSame(a.last, b.last) ? [a.last] : [
    ...mayBecome(f, b.node, a.last, b.last, t, b.term) ? [a.last] : [],
    ...mayBecome(f, b.node, a.last, b.last, a.term, t - 1) ? [b.last] : []
  ]

/** A server's moves through term t. */
export const movesThrough = (f: Facts, id: Id, t: Term): ReadonlyArray<Move> => {
  const moves = f.moves.get(id) ?? []
  // The first of them that ends in t or later.
  let [low, high] = [0, moves.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (moves[middle]!.after.term < t) low = middle + 1
    else high = middle
  }
  let end = low
  while (end < moves.length && moves[end]!.before.term <= t) end++
  return moves.slice(low, end)
}

/** By what the server goes by, before the line or at it. */
export const isQuorum = (a: Observation, b: Observation, ids: ReadonlySet<Id>): boolean =>
  isMajority(a.members, ids) || isMajority(b.members, ids)

/** The logs that i may have asked with in term t. */
export const asked = (f: Facts, i: Id, t: Term): ReadonlyArray<Log> =>
  movesThrough(f, i, t).flatMap((move) => {
    const { after, before } = move
    const isCampaign = t === after.term
      ? after.vote === i && !(before.term === t && before.vote === i)
      : t > before.term
    return isCampaign ? logsIn(f, move, t) : []
  })

/** Whether a server with one of these logs may vote for i in term t. */
export const mayVoteFor = (f: Facts, logs: ReadonlyArray<Log>, i: Id, t: Term): boolean =>
  hasAskedUnseen(f, i, t) || asked(f, i, t).some((c) => logs.some((l) => upToDate(c, l)))

/** Who has voted for i in term t, or may have between two lines. */
export const voters = (f: Facts, i: Id, t: Term): ReadonlySet<Id> => {
  const shown = f.votes.get(t)
  const mayHave = (j: Id): boolean => {
    const vote = shown?.get(j)
    if (vote !== undefined) return vote === i
    if (isUnseen(f, j, t)) return true
    return movesThrough(f, j, t).some((move) => move.after.term > t && mayVoteFor(f, logsIn(f, move, t), i, t))
  }
  return new Set([...f.servers, ...f.silent].filter(mayHave))
}

/** Who may have acknowledged an entry in its term. A server that did so before its first line still has it there. */
export const holders = (f: Facts, entry: Log): ReadonlySet<Id> => {
  const held = f.held.get(entry[1])
  const holds = (j: Id): boolean => {
    if ((held?.get(j) ?? 0) >= entry[0]) return true
    const first = f.first.get(j)
    return first !== undefined && first.term >= entry[1] && first.saved >= entry[0] && begins(f, entry, first.last)
  }
  return new Set([...f.servers.filter(holds), ...f.silent])
}
