// Which promises does a history of transactions keep? One is broken where the dependencies that it counts go round in a circle.
import type { Verdict } from "../linearizability/history/Result.ts"
import { concluded } from "./conclusions.ts"
import { TIME } from "./Dependencies.ts"
import type { Rung } from "./Dependencies.ts"
import { faultsIn } from "./faults.ts"
import type { Fault } from "./faults.ts"
import { grouped } from "../pages/text.ts"
import { includes, levels } from "./levels.ts"
import type { Level } from "./levels.ts"
import { nameOf } from "./names.ts"
import { OutOfTime, Patience } from "./Patience.ts"
import { place } from "./Placement.ts"
import type { Placement } from "./Placement.ts"
import { replay } from "./replay.ts"
import { cycleFor, search, searchRegisters } from "./search.ts"
import type { Refutation } from "./search.ts"
import { ABORTED, COMMITTED, READ } from "./Transactions.ts"
import type { Transactions } from "./Transactions.ts"
import { NONE } from "./Versions.ts"

/** A circle of dependencies, by the name that Adya and Elle have for it. */
export interface Cycle extends Refutation {
  readonly name: string
  readonly breaks: Level
}

export interface TransactionsResult {
  /** Of the promise that was asked for. */
  readonly verdict: Verdict
  readonly level: Level
  /** The strongest promise that is kept; `undefined`: none of them. */
  readonly strongest: Level | undefined
  /** What shows that the promise is broken, the worst first; one of each kind. */
  readonly anomalies: ReadonlyArray<Fault | Cycle>
  /** Why the verdict is `unknown`. */
  readonly reason?: string
  /** What the faults speak of. */
  readonly placement?: Placement
}

/** From the fewest dependencies to all. Each tells of a promise that is broken, and some only give the anomaly a better name. */
const rungs: ReadonlyArray<Rung & { readonly breaks: Level }> = [
  { breaks: "read-committed", reads: false, antidependencies: false, snapshots: false, time: "none" },
  { breaks: "read-committed", reads: true, antidependencies: false, snapshots: false, time: "none" },
  { breaks: "snapshot-isolation", reads: true, antidependencies: true, snapshots: true, time: "none" },
  { breaks: "serializable", reads: true, antidependencies: true, snapshots: false, time: "none" },
  { breaks: "strict-serializable", reads: true, antidependencies: true, snapshots: false, time: "processes" },
  { breaks: "strict-serializable", reads: true, antidependencies: true, snapshots: false, time: "all" }
]

const LATE = "time ran out"

/** What each operation takes at most, in bytes: to run the history once more, and to draw its graph and look for an order. */
const REPLAYED = 100
const DRAWN = 300

/** What isn't decided at `deadline`, by the clock of `performance`, or takes more bytes than `memory`, stays undecided. */
export const checkTransactions = (history: Transactions, level: Level = "strict-serializable", deadline = Infinity, memory = Infinity): TransactionsResult =>
  inTime(() => check(history, level, new Patience(deadline), memory)) ?? { verdict: "unknown", level, strongest: undefined, anomalies: [], reason: LATE }

/** `undefined`: it took too long. */
const inTime = <A>(work: () => A): A | undefined => {
  try {
    return work()
  } catch (error) {
    if (error instanceof OutOfTime) return undefined
    throw error
  }
}

const check = (history: Transactions, level: Level, patience: Patience, memory: number): TransactionsResult => {
  const undecided = (reason: string) => ({ verdict: "unknown", level, strongest: undefined, anomalies: [], reason }) as const
  const needed = (each: number) => each * history.kinds.length
  const tooLarge = (each: number) => undecided(`it takes about ${grouped(Math.ceil(needed(each) / 2 ** 20))} MiB to decide, and only ${grouped(Math.floor(memory / 2 ** 20))} are allowed`)
  if (needed(REPLAYED) > memory) return tooLarge(REPLAYED)
  const placement = place(history, patience)
  if ("repeated" in placement) return undecided(repetition(history, placement.repeated))
  const faults = faultsIn(placement)
  const nothing = faults.length > 0 ? undefined : nothingIn(history)
  if (nothing !== undefined) return undecided(nothing)
  const worst = faults.some((fault) => fault.breaks === "read-committed")
  if (worst) return { verdict: "illegal", level, strongest: undefined, anomalies: faults, placement }

  // Mostly there is an order, and it is found at once.
  const strictest = rungs.at(-1)!
  const replayed = faults.length === 0 ? replay(placement, strictest.time) : "unknown"
  if (replayed === "ok") return { verdict: "ok", level, strongest: levels[0], anomalies: [], placement }

  if (needed(DRAWN) > memory) return tooLarge(DRAWN)

  const decided = new Map<Rung, Decision>()
  const decide = (rung: BreakingRung): Decision => {
    const before = decided.get(rung)
    if (before !== undefined) return before
    const decision = inTime(() => {
      if (rung.breaks === "read-committed") return cycleFor(placement, concluded(placement, placement.chains), rung)
      if (history.workload === "append") return search(placement, rung)
      return searchRegisters(placement, rung, rung === strictest ? replayed : undefined)
    }) ?? "unknown"
    decided.set(rung, decision)
    return decision
  }
  const verdictOn = (asked: Level): Verdict => {
    if (faults.some((fault) => includes(asked, fault.breaks))) return "illegal"
    const decision = decide(rungs.findLast((rung) => rung.breaks === asked)!)
    return decision === "ok" || decision === "unknown" ? decision : "illegal"
  }
  const strongest = levels.find((asked) => verdictOn(asked) === "ok")
  const verdict = strongest !== undefined && includes(strongest, level) ? "ok" : verdictOn(level)
  if (verdict === "ok") return { verdict, level, strongest, anomalies: [], placement }
  if (verdict === "unknown") return { ...undecided(LATE), strongest }

  const found = new Map<string, Cycle>()
  for (const rung of rungs) {
    const isKept = strongest !== undefined && includes(strongest, rung.breaks)
    if (isKept || !includes(level, rung.breaks) || (rung.breaks !== "read-committed" && faults.length > 0)) continue
    // This one only gives a better name to what goes through time.
    if (rung.time === "processes" && !passesTime(decide(strictest))) continue
    const decision = decide(rung)
    if (decision === "ok" || decision === "unknown") continue
    const name = nameOf(decision.placement, decision.steps)
    if (!found.has(name)) found.set(name, { name, breaks: rung.breaks, ...decision })
  }
  return { verdict, level, strongest, anomalies: [...found.values(), ...faults], placement }
}

type BreakingRung = (typeof rungs)[number]
type Decision = Refutation | "ok" | "unknown"

const passesTime = (decision: Decision): boolean => typeof decision !== "string" && decision.steps.some(({ kind }) => kind === TIME)

/** Unless somebody has read what somebody else may have written, any order would do. */
const nothingIn = (history: Transactions): string | undefined => {
  const { keyCount, keys, kinds, length, outcomes } = history
  if (length === 0) return "there is no transaction to check"
  const [readers, writers] = [new Int32Array(keyCount).fill(NONE), new Int32Array(keyCount).fill(NONE)]
  let hasRead = false
  for (let t = 0; t < length; t++) {
    const outcome = outcomes.at(t)
    for (let i = history.starts.at(t); i < history.endOf(t); i++) {
      const isRead = kinds.at(i) === READ
      if (outcome === ABORTED || (isRead && outcome !== COMMITTED)) continue
      hasRead ||= isRead
      const who = isRead ? readers : writers
      const key = keys.at(i)
      who[key] = who[key] === NONE || who[key] === t ? t : SEVERAL
    }
  }
  if (!hasRead) return "no committed transaction has read anything, so there is nothing to check"
  const isShared = readers.some((reader, key) => reader !== NONE && writers[key] !== NONE && (reader !== writers[key] || reader === SEVERAL))
  return isShared ? undefined : "no transaction has read what another one writes, so there is nothing to check"
}

const SEVERAL = -2

const repetition = (history: Transactions, [first, second]: readonly [number, number]): string => {
  const lineOf = (operation: number) => history.lines.at(history.ownerOf(operation))
  const what = JSON.stringify(history.valueOf(history.values.at(first)))
  return `${what} is written to ${history.keyName(history.keys.at(first))} twice (lines ${lineOf(first)} and ${lineOf(second)}): a read of it doesn't tell whose it was`
}
