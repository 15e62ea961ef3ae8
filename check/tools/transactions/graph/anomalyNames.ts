// The names of dependency cycles: Adya's (1999), and Elle's for cycles with time edges.
import { RW, TIME, WR } from "./Dependencies.ts"
import type { Step } from "./Dependencies.ts"
import { definitionOf, levelOf, visibilities } from "../history/levels.ts"
import type { Isolation, Level, Time, Visibility } from "../history/levels.ts"
import type { Placement } from "./Placement.ts"
import { READ, WRITE } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** From the most severe kind to the most general one, with the weakest isolation that forbids it. */
const isolations = {
  G0: "read-uncommitted",
  G1c: "read-committed",
  "G-single": "snapshot-isolation",
  "G-nonadjacent": "snapshot-isolation",
  "G2-item": "serializable"
} as const satisfies Readonly<Record<string, Isolation>>

export type CycleKind = keyof typeof isolations
export const cycleKinds = Object.keys(isolations) as ReadonlyArray<CycleKind>

const suffixes = { none: "", processes: "-process", all: "-realtime" } as const

export const timedName = (kind: CycleKind, time: Time): string => kind + suffixes[time]

const kindOf = (name: string): CycleKind => cycleKinds.find((kind) => name.startsWith(kind)) ?? "G-single"

const timeOf = (names: ReadonlyArray<string>): Time =>
  (["all", "processes"] as const).find((time) => names.some((name) => name.endsWith(suffixes[time]))) ?? "none"

/** The weakest level that forbids cycles of this name. A lost update is a G-single. */
export const levelAgainst = (name: string): Level => {
  const visibility = (Object.keys(visibilities) as Array<Visibility>).find((key) => name.startsWith(visibilities[key]))
  return levelOf(visibility ?? isolations[kindOf(name)], timeOf([name]))
}

/** The anomaly of a history that violates this level of visibility, and no weaker one. */
export const visibilityName = (isolation: Visibility, time: Time): string => visibilities[isolation] + suffixes[time]

/** The name that covers cycles of all these names. */
export const mostGeneral = (names: ReadonlyArray<string>): string =>
  timedName(cycleKinds.findLast((kind) => names.some((name) => kindOf(name) === kind))!, timeOf(names))

/** The name that covers all cycles that the level forbids. */
export const widestName = (level: Level): string => {
  const { isolation, time } = definitionOf(level)
  return timedName(cycleKinds.findLast((kind) => isolations[kind] === isolation)!, time)
}

/** The name of these steps alone. `nameArgument` also considers the orders of writes that they rest on. */
export const nameOf = (placement: Placement, steps: ReadonlyArray<Step>): string => {
  const antidependencies = steps.filter(({ kind }) => kind === RW).length
  const times = steps.filter(({ kind }) => kind === TIME)
  const { processes } = placement.history
  const time = times.length === 0
    ? ""
    : times.every(({ from, to }) => processes.at(from) === processes.at(to))
    ? "-process"
    : "-realtime"
  if (antidependencies === 0) return (steps.some(({ kind }) => kind === WR) ? "G1c" : "G0") + time
  if (steps.length === 2 && time === "" && isLostUpdate(placement, steps[0]!)) return "lost-update"
  if (antidependencies === 1) return `G-single${time}`
  const areApart = steps.every(({ kind }, n) => kind !== RW || steps[(n + 1) % steps.length]!.kind !== RW)
  return (areApart ? "G-nonadjacent" : "G2-item") + time
}

/** Have both read the same version of an object, and written it? */
const isLostUpdate = ({ history, previous, versions }: Placement, { from, to }: Step): boolean => {
  const { keys, kinds } = history
  const updates = (transaction: number): ReadonlyArray<number> => {
    const start = history.starts.at(transaction)
    const operations = Array.from({ length: history.endOf(transaction) - start }, (_, n) => start + n)
    const written = new Set(operations.filter((i) => kinds.at(i) === WRITE).map((i) => keys.at(i)))
    return operations.filter(
      (i) => kinds.at(i) === READ && previous[i] === NONE && versions[i] !== NONE && written.has(keys.at(i))
    )
  }
  const read = new Set(updates(from).map((i) => versions[i]!))
  return updates(to).some((i) => read.has(versions[i]!))
}
