/**
 * Records the facts that a line reveals about its server; the rules check other lines against them. Twins of the
 * operators of these names in spec/Observed.tla.
 */
import type { Term } from "../../../src/raft/Server.ts"
import { absent } from "./Facts.ts"
import type { Facts } from "./Facts.ts"
import { isQuorum, isSame, mayHaveLedUnseen } from "./deductions.ts"
import type { Id, Log, Observation } from "./Observation.ts"

export const told = (f: Facts, i: Id, a: Observation, b: Observation): void => {
  if (b.vote !== undefined) f.learnIn(f.votes, b.term, i, b.vote)
  if (b.term > a.term || b.vote !== a.vote) f.learnMove(i, { before: a, after: b })
}

/** A leader that leads no longer may have sent entries that its log has lost since. */
export const deposed = (f: Facts, i: Id, a: Observation, b: Observation): void => {
  const leader = f.leaders.get(a.term)
  if (!a.leader || (b.leader && b.term === a.term) || leader?.id !== i) return
  const log = b.last[1] === a.term && b.last[0] > leader.log[0] ? b.last : leader.log
  const more = leader.more || !isSame(log, b.last)
  if (log !== leader.log || more !== leader.more) f.learnLeader(a.term, { ...leader, log, more })
}

/**
 * The term in which b shows that i leads, or has led since a: then entries of its term tell; else `absent`.
 * A server that needs no other vote may have asked for it since a, too.
 */
export const ledIn = (f: Facts, i: Id, a: Observation, b: Observation): Term => {
  const [, term] = b.last
  if (b.leader) return b.term
  const hasAsked = (term === a.term && a.vote === i)
    || (term === b.term && b.vote === i && isQuorum(a, b, new Set([i])))
  if (!hasAsked || isSame(a.last, b.last) || f.leaders.has(term)) return absent
  // The entries may be those of a rival that no line shows.
  return [...f.silent, ...f.servers].some((j) => j !== i && mayHaveLedUnseen(f, j, term)) ? absent : term
}

export const led = (f: Facts, i: Id, a: Observation, b: Observation): void => {
  const term = ledIn(f, i, a, b)
  if (term === absent) return
  const leader = f.leaders.get(term)
  if (leader === undefined) f.learnLeader(term, { id: i, base: a.last, log: b.last, more: !b.leader, look: b })
  else if (leader.id === i && !isSame(leader.log, b.last)) f.learnLeader(term, { ...leader, log: b.last })
}

/** Whoever has an entry shows that its leader had it. */
export const logged = (f: Facts, a: Observation, b: Observation): void => {
  const [index, term] = b.last
  const leader = f.leaders.get(term)
  if (b.leader || isSame(a.last, b.last) || leader === undefined || term < a.term) return
  if (leader.more && index > leader.log[0]) f.learnLeader(term, { ...leader, log: b.last })
}

export const written = (f: Facts, b: Observation): void => {
  for (const [n, { changesMembers, term, value }] of (b.written?.entries ?? []).entries()) {
    const at: Log = [b.written!.from + n, term]
    const key = String(at)
    if (value !== undefined && !f.values.has(key)) f.learn(f.values, key, { value, look: b })
    if (changesMembers && at[0] > f.committed.log[0]) f.learn(f.changes, key, at)
  }
}

/** The entries that b's log shows to be acknowledged: those of the terms that the server has been in. */
export const held = (f: Facts, i: Id, from: Term, { last, saved }: Observation): void => {
  let log: Log | undefined = last
  while (log !== undefined && log[0] > 0 && log[1] >= from) {
    const [index, term]: Log = log
    const stored = Math.min(index, saved)
    if ((f.held.get(term)?.get(i) ?? 0) >= stored) return
    f.learnIn(f.held, term, i, stored)
    const base: Log | undefined = f.leaders.get(term)?.base
    log = base !== undefined && base[1] < term ? base : undefined
  }
}
