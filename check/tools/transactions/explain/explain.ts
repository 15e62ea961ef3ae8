// An anomaly as plain data: its transactions, and a reason for each step. Every reason is checked against the history.
import type { Unit } from "./census.ts"
import { chooseCycle } from "./chooseCycle.ts"
import type { Argument } from "./chooseCycle.ts"
import type { Cycle } from "../decide/check.ts"
import { isAssumed, isTrue } from "./claims.ts"
import type { Claim, Finding } from "./claims.ts"
import { RW, WR, WW } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import { Evidence } from "./Evidence.ts"
import type { Fault } from "../graph/readAnomalies.ts"
import type { Level } from "../history/levels.ts"
import { nameOf } from "../graph/anomalyNames.ts"
import { nameArgument } from "./nameArgument.ts"
import type { NamedArgument } from "./nameArgument.ts"
import { Narrator } from "./Narrator.ts"
import type { Operations } from "./Narrator.ts"
import type { Placement } from "../graph/Placement.ts"
import { ABORTED, COMMITTED, OPEN } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { unprojected } from "./unproject.ts"
import { isObliged } from "../visibility/decideVisibility.ts"
import { visibilityArgument } from "./visibilityArgument.ts"

/** An anomaly as plain data. Its transactions are called T1, T2, ... */
export interface ExplainedAnomaly {
  readonly name: string
  /** What the name stands for. */
  readonly meaning: string
  /** The weakest level that it breaks. */
  readonly breaks: Level
  /** In a report: how often this kind was found. The rest of the anomaly is one example. */
  readonly count?: number
  /**
   * What `count` counts: wrong `reads`, `versions` that several transactions updated, or `groups` of mutually dependent
   * transactions with such a cycle. `examples`: only the search for the verdict showed this kind.
   */
  readonly unit?: Unit | "examples"
  /** The transactions of the cycle, and then the other transactions that a reason mentions. */
  readonly transactions: ReadonlyArray<
    {
      readonly name: string
      /** As the file names it. */
      readonly process: number | string
      readonly line: number
      /** The events with which it began and ended; `null` for an unknown outcome. */
      readonly call: number
      readonly return: number | null
      readonly outcome: "committed" | "aborted" | "unknown"
    } & Operations
  >
  /** The cycle: each transaction must come before the next. Empty if a read is wrong in any order. */
  readonly steps: ReadonlyArray<{
    readonly from: string
    readonly to: string
    readonly kind: "ww" | "wr" | "rw" | "realtime" | "process"
    readonly key?: string
    /** The positions in the `operations` of `from` and of `to` that the step joins. An order in time has none. */
    readonly joins?: readonly [from: number, to: number]
    readonly reason: string
    /**
     * `assumed`: the step holds in one order of the writes. `unconfirmed`: no reason passed the check, which is a
     * bug.
     */
    readonly basis: "observed" | "assumed" | "unconfirmed"
  }>
  /** A step assumes an order of writes. Every other order has a cycle as well. */
  readonly isOneOfMany: boolean
  /** If the steps assume the order of just two writes: the cycle of the opposite order. */
  readonly alternative?: ExplainedAnomaly["steps"]
  /** What is wrong, if there are no steps. */
  readonly reason?: string
  /** Further facts that point to the cause. */
  readonly notes: ReadonlyArray<string>
}

const meanings: Readonly<Record<string, string>> = {
  G0: "write cycle",
  G1c: "circular information flow",
  "G-single": "read skew",
  "G-single-realtime": "stale read",
  "G-single-process": "stale read within a session",
  "G-nonadjacent": "snapshots that fit no single order",
  "G2-item": "write skew",
  "lost-update": "two updates of the same version",
  "non-monotonic-read": "a read goes back behind what its transaction saw",
  "fractured-read": "only part of a transaction is seen",
  "fractured-read-realtime": "stale read",
  "fractured-read-process": "stale read within a session",
  "causality-violation": "an effect is seen without its cause",
  G1a: "aborted read",
  G1b: "intermediate read",
  "thin-air-read": "a read of a value that was never written",
  "duplicate-elements": "an element twice in a list",
  "incompatible-order": "no order of the appends fits the reads",
  "future-read": "a read of the transaction's own later write",
  internal: "a transaction that contradicts itself"
}

const meaningOf = (name: string): string =>
  meanings[name] ?? meanings[name.replace(/-(?:process|realtime)$/, "")] ?? name

const UNCONFIRMED = "no reason for this was found in the history; please report that as a bug in Lockstep"

const PROJECTED = "the operations above omit values that are repeated, or that may be dirty reads"

const EVERY_ORDER = "a cycle in every order of the writes"

const WIDER_NAME = "the name also covers the cycles that other orders of the writes have"

type Account = Pick<ExplainedAnomaly, "name" | "meaning" | "steps" | "alternative" | "reason" | "notes">

/** `placement` may be of a projection of `recorded`. The explanation quotes `recorded` if its claims are true there. */
export const explain = (
  placement: Placement,
  anomaly: Fault | Cycle,
  recorded: Transactions = placement.history
): ExplainedAnomaly => {
  const found = "steps" in anomaly
    ? anomaly.steps.some(isObliged)
      ? visibilityArgument(placement, anomaly)
      : nameArgument(placement, chooseCycle(placement, anomaly), anomaly.breaks)
    : findingOf(placement, anomaly)
  const restated = recorded === placement.history ? <A>(claim: A) => claim : unprojected(recorded, placement.history)
  const isRecorded = (claim: Claim | undefined) => claim === undefined || isTrue(recorded, restated(claim))
  const claims = "steps" in found ? [...found.claims, ...found.alternative?.claims ?? []] : [found.claim, found.commit]
  const isWhole = claims.every(isRecorded)
  const history = isWhole ? recorded : placement.history
  const narrator = new Narrator(history, isWhole ? restated : undefined, recorded)
  const { meaning, name, notes, ...account } = "steps" in found
    ? ofCycle(placement, found, narrator, isRecorded)
    : ofFault(placement, found, narrator)
  const transactions = transactionsNamedBy(narrator)
  return {
    name,
    meaning,
    breaks: anomaly.breaks,
    transactions,
    ...account,
    isOneOfMany: account.steps.some(({ basis }) => basis === "assumed"),
    notes: isWhole ? notes : [...notes, PROJECTED]
  }
}

const ofCycle = (
  placement: Placement,
  argument: NamedArgument,
  narrator: Narrator,
  isRecorded: (claim: Claim) => boolean
): Account => {
  const { alternative, claims, evidence, isOpen, name, steps, sufficient = [] } = argument
  const remarks = evidence.remarks(steps, claims).filter(isRecorded)
  const isLostAppend = name.startsWith("G0") && remarks.some(({ is }) => is === "lost")
  const told = stepsOf(placement.history, argument, narrator)
  for (const t of sufficient) narrator.name(t)
  return {
    name,
    meaning: isOpen ? EVERY_ORDER : isLostAppend ? "an acknowledged append is missing" : meaningOf(name),
    steps: told,
    ...(alternative === undefined ? {} : { alternative: stepsOf(placement.history, alternative, narrator) }),
    notes: [
      ...narrator.orders,
      ...remarks.map((remark) => narrator.tell(remark)),
      ...(steps.some(isObliged) || name === nameOf(placement, steps) ? [] : [WIDER_NAME]),
      ...(sufficient.length === 0 ? [] : [`these ${sufficient.length} transactions alone violate the level`])
    ]
  }
}

const stepsOf = (history: Transactions, { claims, steps }: Argument, narrator: Narrator): ExplainedAnomaly["steps"] => {
  for (const { from } of steps) narrator.name(from)
  return steps.map((step, n) => {
    const claim = claims[n]
    const ends = { from: narrator.name(step.from), to: narrator.name(step.to), kind: kindOf(history, step) }
    if (claim === undefined) return { ...ends, reason: UNCONFIRMED, basis: "unconfirmed" }
    const key = narrator.keyOf(claim)
    const basis = isAssumed(claim) ? "assumed" : "observed"
    const joins = narrator.joinedBy(claim)
    const where = { ...(key === undefined ? {} : { key }), ...(joins === undefined ? {} : { joins }) }
    return { ...ends, ...where, reason: narrator.tell(claim), basis }
  })
}

const kindOf = ({ processes }: Transactions, { from, kind, to }: Step): ExplainedAnomaly["steps"][number]["kind"] => {
  if (kind === WW) return "ww"
  if (kind === WR) return "wr"
  if (kind === RW) return "rw"
  return processes.at(from) === processes.at(to) ? "process" : "realtime"
}

interface Found extends Fault {
  readonly claim: Finding | undefined
  /** If the reader has an unknown outcome: why its read counts. */
  readonly commit: Finding | undefined
}

const findingOf = (placement: Placement, fault: Fault): Found => {
  const evidence = new Evidence(placement, fault.breaks)
  return { ...fault, claim: evidence.fault(fault), commit: evidence.commit(placement.owners[fault.read]!) }
}

const ofFault = ({ owners }: Placement, { claim, commit, name, read }: Found, narrator: Narrator): Account => {
  narrator.name(owners[read]!)
  return {
    name,
    meaning: meaningOf(name),
    steps: [],
    reason: claim === undefined ? UNCONFIRMED : narrator.tell(claim),
    notes: commit === undefined ? [] : [narrator.tell(commit)]
  }
}

export const transactionsNamedBy = (narrator: Narrator): ExplainedAnomaly["transactions"] => {
  const { history } = narrator
  return narrator.transactions.map((t) => {
    const outcome = history.outcomes.at(t)
    return {
      name: narrator.name(t),
      process: history.processOf(t),
      line: history.lines.at(t),
      call: history.calls.at(t),
      return: outcome === OPEN ? null : history.returns.at(t),
      outcome: outcome === COMMITTED ? "committed" : outcome === ABORTED ? "aborted" : "unknown",
      ...narrator.operations(t)
    } as const
  })
}
