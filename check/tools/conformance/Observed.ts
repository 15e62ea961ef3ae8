/**
 * Checks that the observed states of any Raft implementation's servers are allowed by Figure 2.
 * Twin of spec/Observed.tla.
 *
 * A server may take several steps between two lines. So a rule forbids only what no sequence of steps can do, from the
 * previous state of server i (`a`) to its current state (`b`), given the facts about the other servers (`f`).
 *
 * To check lines in-process, without files:
 * 1. Create `Facts` with the servers and any bootstrap entries.
 * 2. Convert each line with `observationFrom` of parseLine.ts. Write "no vote" as `null`: only the file reader infers
 *    other spellings and bootstrap entries.
 * 3. Call `begin` with each server's first line.
 * 4. Call `take` with every line. It returns the violated rule or `undefined`. Its third argument disables rules.
 */
import type { Index, Term } from "../../../src/raft/Server.ts"
import { absent, unknown } from "./Facts.ts"
import type { Committed, Facts } from "./Facts.ts"
import { deposed, held, led, ledIn, logged, told, written } from "./recordFacts.ts"
import {
  asked,
  begins,
  conflicts,
  hasUnknownLeader,
  holders,
  isBootstrap,
  isFromLeader,
  isQuorum,
  isSame,
  leadersIn,
  logsIn,
  mayBecome,
  mayHaveLedUnseen,
  mayVoteFor,
  movesThrough,
  termAt,
  voters
} from "./deductions.ts"
import { isCommittedSnapshot, isUndoneTruncation, truncated } from "./excuses.ts"
import type { Id, Log, Observation } from "./Observation.ts"
import type { CitedRule, RuleText } from "./ruleTexts.ts"

/** Why a line can't be a Raft's. */
export interface Broken {
  readonly rule: RuleText
  readonly why: string
  /** The rule to show instead, if the line has installed a snapshot. */
  readonly cites?: CitedRule
  /** The line that contradicts it. */
  readonly against?: Observation | undefined
  /** Whoever's further lines may still allow it; nobody's, if undefined. */
  readonly awaits?: ReadonlyArray<Id>
}

type Rule = (f: Facts, i: Id, a: Observation, b: Observation) => Broken | undefined

const entry = ([index, term]: Log): string =>
  index === 0 ? "an empty log" : term === unknown ? `entry ${index}` : `entry ${index} of term ${term}`

/** currentTerm is on disk, and never falls; and who leads in a term sends no entries of later ones. */
const Terms: Rule = (f, _i, a, b) =>
  b.term < a.term
    ? { rule: "currentTerm", why: `was in term ${a.term}, and is in ${b.term}${lost(b)}`, against: a }
    : b.last[1] <= b.term || isBootstrap(f, b.last)
    ? undefined
    : { rule: "Fig2.A2", why: `is in term ${b.term}, and has ${entry(b.last)}`, against: a === b ? undefined : a }

const upTo = (log: Log): string => log[0] === 0 ? entry(log) : `a log up to ${entry(log)}`

/** Whoever may yet turn out to have led in place of the server: anybody, unless its line says that it leads. */
const leadersOf = (f: Facts, { leader }: Observation): ReadonlyArray<Id> => leader ? [] : f.servers

/** A server that is as at the very first: mostly the file has another run in it. */
const lost = ({ last, restart, term }: Observation): string =>
  term === 0 && last[0] === 0
    ? ": another run begins here, or nothing was on disk"
    : restart
    ? ": the server had not saved it to disk"
    : ""

/** votedFor is on disk: a vote is for the whole of the term. */
const Votes: Rule = (_f, _i, a, b) =>
  b.term !== a.term || a.vote === undefined || a.vote === b.vote
    ? undefined
    : {
      rule: "votedFor",
      why: `voted for ${a.vote} in term ${a.term}, and now for ${b.vote ?? "nobody"}${lost(b)}`,
      against: a
    }

/** Fig2.L2: a leader's log grows by its own entries alone. */
const AppendOnly: Rule = (f, i, a, b) => {
  const term = ledIn(f, i, a, b)
  if (term === absent || isSame(a.last, b.last)) return undefined
  if (b.last[1] === term && b.last[0] > a.last[0]) {
    const made: Log = [a.last[0] + 1, term]
    if (!isBootstrap(f, made)) return undefined
    return { rule: "LogMatching", why: `makes ${entry(made)}, which is a bootstrap entry of another server` }
  }
  return {
    rule: "LeaderAppendOnly",
    why: `leads in term ${term}; it had ${upTo(a.last)}, and now has ${upTo(b.last)}`,
    against: a,
    awaits: leadersOf(f, b)
  }
}

/** Fig2.C2: a leader has a majority's votes. Others can vote only for who has asked, which is a line before. */
const Elected: Rule = (f, i, a, b) => {
  const term = ledIn(f, i, a, b)
  const leader = f.leaders.get(term)
  if (term === absent || leader?.id === i) return undefined
  if (b.leader && b.vote !== i)
    return { rule: "Fig2.C2", why: `leads in term ${term} without a vote for itself`, against: leader?.look ?? a }
  const those = a.term === term && a.vote === i ? voters(f, i, term) : new Set([i])
  if (isQuorum(a, b, those)) return undefined
  if (leader !== undefined)
    return { rule: "ElectionSafety", why: `leads in term ${term}, and so does ${leader.id}`, against: leader.look }
  const who = [...those].filter((j) => !f.silent.has(j)).sort().join(", ")
  return {
    rule: "Fig2.C2",
    why: `leads in term ${term} with the vote${those.size === 1 ? "" : "s"} of ${who || "nobody"}`,
    awaits: f.servers.filter((j) => !those.has(j))
  }
}

/** A first line fits the lines of the other servers: its leader may have been elected, and a leader has had its log. */
const Began: Rule = (f, i, _a, b) => {
  if (b !== f.first.get(i)) return undefined
  if (b.leader) {
    if (mayHaveLedUnseen(f, i, b.term)) return undefined
    return { rule: "Fig2.C2", why: `begins as the leader of term ${b.term}, without a majority`, awaits: f.servers }
  }
  if (b.last[0] === 0 || isBootstrap(f, b.last) || isFromLeader(f, i, b.last, b.last[1], b.term)) return undefined
  return { rule: "Fig2.AE4", why: `begins with ${upTo(b.last)}, which no leader has had`, awaits: f.servers }
}

/** Fig2.RV2 */
const Voting: Rule = (f, i, a, b) => {
  if (b.vote === undefined || b.vote === i || (b.term === a.term && b.vote === a.vote)) return undefined
  const own = logsIn(f, { before: a, after: b }, b.term)
  if (mayVoteFor(f, own, b.vote, b.term)) return undefined
  const candidates = asked(f, b.vote, b.term)
  if (candidates.length === 0)
    return { rule: "Fig2.RV2", why: `votes for ${b.vote}, who hasn't asked for it in term ${b.term}`, awaits: [b.vote] }
  return {
    rule: "Fig2.RV2",
    why: `has ${entry(own[0] ?? b.last)}, and votes for ${b.vote}, who asked with ${entry(candidates[0]!)}`,
    against: movesThrough(f, b.vote, b.term)[0]?.after,
    awaits: own.length === 0 ? f.servers : []
  }
}

/** A log that its own crash has shortened, by entries that were on their way to the disk. */
const isCut = (f: Facts, a: Observation, b: Observation): boolean =>
  b.restart && begins(f, b.last, a.last) && b.last[0] >= a.saved

/** Fig2.AE2, Fig2.AE4: a log changes only to what a leader has, or on the way there. */
const Sent: Rule = (f, i, a, b) => {
  if (b.leader || isSame(a.last, b.last) || isCut(f, a, b)) return undefined
  if (mayBecome(f, i, a.last, b.last, a.term, b.term)) return undefined
  if (isCommittedSnapshot(f, a, b) || isUndoneTruncation(f, i, a, b)) return undefined
  // A log that a restart has shortened was lost from the disk, and not taken from a leader.
  if (b.restart && begins(f, b.last, a.last)) return Kept(f, i, a, b)
  const [known] = leadersIn(f, a.term, b.term)
  if (known === undefined) {
    return { rule: "Fig2.AE4", why: `now has ${upTo(b.last)}, and nobody leads in term ${b.term}`, awaits: f.servers }
  }
  const [term, { id, log, look }] = known
  const there: Log = [b.last[0], termAt(f, log, b.last[0])]
  const theirs = there[1] === absent ? `ends with ${entry(log)}` : `has ${entry(there)} there`
  return {
    rule: "Fig2.AE2",
    why: `now has ${upTo(b.last)}, and that of ${id}, who leads in term ${term}, ${theirs}`,
    against: look,
    awaits: f.servers
  }
}

/** Fig2.AE3, and that log[] is on disk: only what conflicts with a leader's log is lost. */
const Kept: Rule = (f, _i, a, b) => {
  if (b.leader || isSame(a.last, b.last) || isCut(f, a, b) || !begins(f, b.last, a.last)) return undefined
  if (b.last[0] >= a.commit && conflicts(f, a.last, b.last, a.term, b.term)) return undefined
  return {
    rule: b.restart ? "log" : "Fig2.AE3",
    ...!b.restart && b.last[0] > 0 && b.written?.snapshot === b.last[0] && { cites: "Fig13.IS6" },
    why: `had ${upTo(a.last)}, and now has ${upTo(b.last)}: what is lost may count as stored`,
    against: a,
    awaits: f.servers
  }
}

/** Fig2.AE2, Fig2.AE3, if lines tell entries: they are those of a leader's log, and so is what comes before them. */
const Fitting: Rule = (f, _i, a, b) => {
  if (b.written === undefined) return undefined
  const { entries, from, snapshot } = b.written
  const [kept, right] = [termAt(f, a.last, from - 1), termAt(f, b.last, from - 1)]
  if (kept !== right && kept !== unknown && right !== unknown && snapshot < from - 1) {
    const before = kept === absent ? "where its log had none before it" : `after ${entry([from - 1, kept])}`
    return {
      rule: "Fig2.AE2",
      why: `writes entry ${from} ${before}; in the leader's log it follows ${entry([from - 1, right])}`,
      against: a
    }
  }
  for (const [n, { term }] of entries.entries()) {
    const right = termAt(f, b.last, from + n)
    if (term !== right && right !== unknown) {
      return {
        rule: "Fig2.AE3",
        ...!b.restart && from + n === snapshot && { cites: "Fig13.IS7" },
        why: `writes ${entry([from + n, term])}; before ${entry(b.last)} comes ${entry([from + n, right])}`
      }
    }
  }
  return undefined
}

/** Log Matching, if lines tell what entries hold. */
const Matching: Rule = (f, _i, _a, b) => {
  for (const [n, { term, value }] of (b.written?.entries ?? []).entries()) {
    const at: Log = [b.written!.from + n, term]
    const known = f.values.get(String(at))
    if (value !== undefined && known !== undefined && known.value !== value) {
      return {
        rule: "LogMatching",
        why: `${entry(at)} holds ${value}, and elsewhere ${known.value}`,
        against: known.look
      }
    }
  }
  return undefined
}

/** Diss. 4.1: a leader begins one change of the members at a time. */
const OneChange: Rule = (f, _i, a, b) => {
  if (!b.leader || b.written === undefined) return undefined
  const { entries, from } = b.written
  const done = Math.max(b.commit, f.committed.log[0])
  const open = [...f.changes.values()].filter(([k, t]) => k > done && k < from && termAt(f, b.last, k) === t)
  for (const [n, { changesMembers, term }] of entries.entries()) {
    if (!changesMembers || term !== b.term) continue
    const [first] = open
    if (first !== undefined)
      return {
        rule: "Diss.4.1",
        why: `changes the members by ${entry([from + n, term])}, while ${entry(first)} does, and isn't committed`,
        against: a
      }
    if (from + n > done) open.push([from + n, term])
  }
  return undefined
}

/** commitIndex never falls, but by a restart; and what is committed is stored. */
const Commits: Rule = (_f, _i, a, b) =>
  b.commit < a.commit && !b.restart
    ? { rule: "commitIndex", why: `had commitIndex ${a.commit}, and now has ${b.commit}`, against: a }
    : b.commit > b.last[0]
    ? { rule: "Fig2.AE5", why: `has commitIndex ${b.commit}, and ${upTo(b.last)}` }
    : undefined

const at = (f: Facts, log: Log, k: Index): Log => [k, termAt(f, log, k)]

/** The entry of its own term that a majority must hold before the leader of term t may commit entry k. */
const needed = (f: Facts, t: Term, k: Index): Log => {
  const { base } = f.leaders.get(t)!
  // If the base ends in term t, the leader's first entry is unknown.
  return [base[1] === t && !isBootstrap(f, base) ? k : Math.max(k, base[0] + 1), t]
}

/** The terms of a and b in which i has led with b's committed entries in its log. */
const termsLed = (f: Facts, i: Id, a: Observation, b: Observation): ReadonlyArray<Term> =>
  (a.term === b.term ? [b.term] : [b.term, a.term]).filter((t) => {
    const leader = f.leaders.get(t)
    return leader?.id === i && begins(f, at(f, b.last, b.commit), leader.log)
  })

/** The entries by which i, as a leader, has committed what b shows. A commit index may rise to one in steps. */
const ownCommits = (f: Facts, i: Id, a: Observation, b: Observation): ReadonlyArray<Log> =>
  termsLed(f, i, a, b).map((t) => needed(f, t, b.commit)).filter((own) => isQuorum(a, b, holders(f, own)))

/** What b shows to be committed. */
const counted = (f: Facts, i: Id, a: Observation, b: Observation): Committed => {
  const log = at(f, b.last, b.commit)
  const [own] = log[1] === unknown || isBootstrap(f, log) ? [] : ownCommits(f, i, a, b)
  return own === undefined ? { log, by: b.term, look: b } : { log: own, by: own[1], look: b }
}

/** Whether a leader may have committed what b shows before that leader's first line. */
const isCommittedUnseen = (f: Facts, a: Observation, b: Observation): boolean => {
  const [, term] = at(f, b.last, b.commit)
  if ([...f.first.values()].some((it) => it.leader && it.term <= b.term && it.commit >= b.commit)) return true
  const hasOnlyLed = a.leader && b.leader && a.term === b.term
  return !hasOnlyLed && (term === unknown || hasUnknownLeader(f, term, b.term))
}

/** Fig2.L4, Fig2.AE5: a leader commits what a majority holds of its term's entries; others what leaders have. */
const Counting: Rule = (f, i, a, b) => {
  const { log: committed } = f.committed
  if (b.commit <= committed[0]) return undefined
  const last = at(f, b.last, b.commit)
  if (isBootstrap(f, last) || ownCommits(f, i, a, b).length > 0 || isCommittedUnseen(f, a, b)) return undefined
  const term = last[1] === unknown ? b.term : last[1]
  if (f.leaders.get(term)?.id !== i || term < a.term) {
    const awaits = Array.from(leadersIn(f, term, b.term), ([, { id }]) => id).filter((id) => id !== i)
    return b.leader
      ? {
        rule: "Fig2.L4",
        why: `leads in term ${b.term}, and commits ${entry(last)}, an earlier one, by counting (Figure 8)`,
        awaits
      }
      : {
        rule: "Fig2.AE5",
        why: `counts ${entry(last)} as committed, and no leader does: they are at ${committed[0]}`,
        awaits
      }
  }
  const those = holders(f, [b.commit, term])
  return {
    rule: "Fig2.L4",
    why: `commits ${entry(last)}, which only ${[...those].sort().join(", ")} had`,
    awaits: f.servers.filter((j) => !those.has(j))
  }
}

/**
 * Fig2.A1: lastApplied falls only by a restart, and rises only up to commitIndex. A state machine that is read from
 * disk or from a snapshot may be ahead of commitIndex, by committed entries.
 */
const Applying: Rule = (f, _i, a, b) => {
  const { applied } = b
  if (applied === undefined) return undefined
  const before = a.applied ?? 0
  if (applied < before && !b.restart) {
    return { rule: "lastApplied", why: `had applied entry ${before}, and now has lastApplied ${applied}`, against: a }
  }
  if (applied <= b.commit || applied <= before) return undefined
  const last = at(f, b.last, applied)
  const isLoaded = applied <= b.last[0] && (b.restart || applied <= (b.written?.snapshot ?? 0))
  const isCommitted = begins(f, last, f.committed.log) || isBootstrap(f, last)
  if (isLoaded && (isCommitted || isCommittedUnseen(f, a, { ...b, commit: applied }))) return undefined
  return {
    rule: "Fig2.A1",
    why: `has applied entry ${applied}, and has commitIndex ${b.commit}`,
    awaits: isLoaded ? f.servers : []
  }
}

/** Figure 3: a term has one leader. */
const OneLeader: Rule = (f, i, a, b) => {
  const term = ledIn(f, i, a, b)
  const leader = f.leaders.get(term)
  if (term === absent || leader === undefined || leader.id === i) return undefined
  return { rule: "ElectionSafety", why: `leads in term ${term}, and so does ${leader.id}`, against: leader.look }
}

/** Figure 3: leaders have what was committed in earlier terms. */
const Complete: Rule = (f, i, a, b) => {
  const term = ledIn(f, i, a, b)
  const { by, log, look } = f.committed
  if (term === absent || f.leaders.has(term) || by >= term || begins(f, log, a.last)) return undefined
  return {
    rule: "LeaderCompleteness",
    why: `leads in term ${term} without ${entry(log)}, which is committed`,
    against: look,
    awaits: leadersOf(f, b)
  }
}

/** Fig2.AE5: whatever is counted as committed is what leaders have committed. */
const Agreed: Rule = (f, _i, _a, b) => {
  const { log, look } = f.committed
  const last = at(f, b.last, b.commit)
  if (b.commit > log[0] || begins(f, last, log)) return undefined
  return {
    rule: "StateMachineSafety",
    why: `counts ${entry(last)} as committed; that is ${entry(at(f, log, b.commit))}`,
    against: look
  }
}

/** Figure 3: what is committed stays, and later leaders have it. */
const Durable: Rule = (f, i, a, b) => {
  const { log, look } = f.committed
  if (b.commit <= log[0]) return undefined
  const { by, log: last } = counted(f, i, a, b)
  if (!begins(f, log, last))
    return {
      rule: "StateMachineSafety",
      why: `commits ${entry(last)} without ${entry(log)}, which is committed`,
      against: look
    }
  for (const [term, { base, id, look: later }] of leadersIn(f, by + 1, f.newest)) {
    if (!begins(f, last, base)) {
      return {
        rule: "LeaderCompleteness",
        why: `commits ${entry(last)}, which ${id}, who leads in term ${term}, lacks`,
        against: later
      }
    }
  }
  return undefined
}

/** In the order in which they are asked, by what has to be known. */
export const rules = {
  leading: { Terms, Votes, AppendOnly, Elected, OneLeader, Complete },
  logging: { Began, Voting, Sent, Kept },
  writing: { Fitting, Matching, OneChange },
  committing: { Commits, Agreed, Counting, Durable, Applying }
}

export type RuleName = { [Stage in keyof typeof rules]: keyof typeof rules[Stage] }[keyof typeof rules]

/** What must follow from the other rules: that what is committed stays. */
export const consequences: ReadonlyArray<RuleName> = ["Complete", "Durable"]

const none: ReadonlySet<RuleName> = new Set()

/** Takes a server's next line; or says which rule forbids it, and then has learned nothing. `aside`: rules that aren't asked. */
export const take = (f: Facts, b: Observation, aside = none): (Broken & { readonly by: RuleName }) | undefined => {
  const i = b.node
  const a = f.seen.get(i)!
  const asking = (stage: Readonly<Record<string, Rule>>) => {
    for (const by in stage) {
      const broken = aside.has(by as RuleName) ? undefined : stage[by]!(f, i, a, b)
      if (broken !== undefined) return { ...broken, by: by as RuleName }
    }
    return undefined
  }
  return f.attempt(() => {
    told(f, i, a, b)
    deposed(f, i, a, b)
    const leading = asking(rules.leading)
    if (leading !== undefined) return leading
    led(f, i, a, b)
    const logging = asking(rules.logging)
    if (logging !== undefined) return logging
    logged(f, a, b)
    truncated(f, i, a, b)
    const writing = asking(rules.writing)
    if (writing !== undefined) return writing
    written(f, b)
    held(f, i, a.term, b)
    const committing = asking(rules.committing)
    if (committing !== undefined) return committing
    if (b.commit > f.committed.log[0]) f.commit(counted(f, i, a, b))
    f.learn(f.seen, i, b)
    return undefined
  })
}

/** Whether a line shows that its server led only because nobody else is known to have. */
export const isGuess = (f: Facts, b: Observation): boolean => !b.leader && ledIn(f, b.node, f.seen.get(b.node)!, b) > 0

/**
 * Learns where a server begins. Call it for the first line of every server before any `take`; then `take` that line
 * too, in its place among the others, to judge it and to learn its commit index.
 */
export const begin = (f: Facts, b: Observation): void => {
  const { last, leader, node, term, vote } = b
  f.first.set(node, b)
  f.past = Math.max(f.past, term)
  f.seen.set(node, b)
  if (vote !== undefined) f.learnIn(f.votes, term, node, vote)
  if (leader && !f.leaders.has(term)) f.learnLeader(term, { id: node, base: last, log: last, more: false, look: b })
}
