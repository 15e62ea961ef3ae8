// An explained anomaly as lines of text.
import { amount } from "../../pages/text.ts"
import type { ExplainedAnomaly } from "./explain.ts"

const outcomes = { committed: "", aborted: ", aborted", unknown: ", outcome unknown" } as const

const ASSUMPTION = "this cycle assumes one order of the writes; every other order has a cycle, too"

/** Longer lists are abbreviated. */
const SHOWN = 12

/** Keeps both ends of a long list, and the items at `positions` with their neighbours. Each gap becomes "…". */
export const abbreviated = (items: ReadonlyArray<string>, positions: Iterable<number>): ReadonlyArray<string> => {
  if (items.length <= SHOWN) return items
  const kept = new Set([0, items.length - 2, ...positions].flatMap((n) => [n - 1, n, n + 1]))
  return items.flatMap((item, n) => {
    if (kept.has(n) || (kept.has(n - 1) && kept.has(n + 1))) return [item]
    return kept.has(n - 1) ? ["…"] : []
  })
}

/** The operations of a transaction. A long transaction is abbreviated to those that the explanation cites. */
export const operationsShown = ({ cited, labels }: ExplainedAnomaly["transactions"][number]): string =>
  abbreviated(labels.map(([longest]) => longest!), cited).join(", ")

/** The examples in the order in which reports show them. */
export const smallestFirst = (anomalies: ReadonlyArray<ExplainedAnomaly>): ReadonlyArray<ExplainedAnomaly> =>
  anomalies.toSorted((a, b) => a.transactions.length - b.transactions.length)

const stepLine = ({ basis, from, reason, to }: ExplainedAnomaly["steps"][number]): string =>
  `${from} before ${to}${basis === "observed" ? "" : ` (${basis})`}: ${reason}`

/** What follows the steps. */
export const closingLines = ({ alternative, isOneOfMany, notes }: ExplainedAnomaly): ReadonlyArray<string> => [
  ...(alternative === undefined ? [] : ["The opposite order of those two writes has a cycle, too:"]),
  ...(alternative ?? []).map(stepLine),
  ...[...notes, ...(isOneOfMany && alternative === undefined ? [ASSUMPTION] : [])].map((note) => `Note: ${note}`)
]

/** The kind of an anomaly, and how often it was found. */
export const counted = ({ count = 1, name, unit = "examples" }: ExplainedAnomaly): string =>
  `${name} (${unit === "examples" ? "not counted" : amount(count, unit.slice(0, -1))})`

/** The kinds of anomalies with their counts, and the reasons why there may be more. */
export const summaryLines = (
  anomalies: ReadonlyArray<ExplainedAnomaly>,
  incomplete: ReadonlyArray<string> = []
): ReadonlyArray<string> => [
  ...(anomalies.length === 0 ? [] : [`anomalies: ${anomalies.map(counted).join(", ")}`]),
  ...incomplete.map((reason) => `there may be more: ${reason}`)
]

export const heading = ({ meaning, name }: ExplainedAnomaly): string => `${name} (${meaning})`

export const anomalyLines = (anomaly: ExplainedAnomaly): ReadonlyArray<string> => [
  "",
  heading(anomaly),
  ...[
    ...anomaly.transactions.map((t) =>
      `${t.name}, line ${t.line}, process ${t.process}${outcomes[t.outcome]}: ${operationsShown(t)}`
    ),
    ...anomaly.steps.map(stepLine),
    ...(anomaly.reason === undefined ? [] : [anomaly.reason]),
    ...closingLines(anomaly)
  ].map((line) => `  ${line}`)
]

/** The examples after the first are printed while all of them fit in so many lines. */
const EXAMPLE_LINES = 20

/** The smallest examples. */
export const exampleLines = (anomalies: ReadonlyArray<ExplainedAnomaly>): ReadonlyArray<string> => {
  const all = smallestFirst(anomalies).map(anomalyLines)
  const shown = all.filter((_, n) => n === 0 || all.slice(0, n + 1).flat().length <= EXAMPLE_LINES)
  const left = all.length - shown.length
  return [...shown.flat(), ...left === 0 ? [] : ["", `(verify --html or --json has ${amount(left, "more example")})`]]
}
