/** The text of `lockstep check`: a line for each layer, then the failures and the limits of the run. */
import { amount, grouped, seconds, wrap } from "../tools/pages/text.ts"
import { nameOf, verdicts } from "./rows/Row.ts"
import type { Row, Status } from "./rows/Row.ts"

export const width = 100

const paragraph = (text: string, columns: number = width): ReadonlyArray<string> => wrap(text.split(" "), columns)

const withStatus = (rows: ReadonlyArray<Row>, ...statuses: ReadonlyArray<Status>): ReadonlyArray<Row> =>
  rows.filter(({ status }) => statuses.includes(status))

const listOf = (rows: ReadonlyArray<Row>, most = 6): string =>
  rows.slice(0, most).map(({ check }) => check).join(", ")
  + (rows.length > most ? ` and ${rows.length - most} more` : "")

/** For example, `7 of 9 hold, 2 violated`. */
const tally = (rows: ReadonlyArray<Row>): string =>
  [
    `${withStatus(rows, "ran", "pinned").length} of ${rows.length} hold`,
    ...(["failed", "undecided", "stopped", "skipped"] as const).flatMap((status) => {
      const { length } = withStatus(rows, status)
      return length === 0 ? [] : [`${length} ${status === "stopped" ? "interrupted" : verdicts[status]}`]
    })
  ].join(", ")

const figuresOf = (rows: ReadonlyArray<Row>): string => {
  if (withStatus(rows, "ran", "pinned").length < rows.length) return tally(rows)
  if (rows.length === 1) return rows[0]!.found
  const sums = new Map<string, number>()
  for (const [noun, n] of rows.flatMap(({ totals = {} }) => Object.entries(totals))) {
    sums.set(noun, (sums.get(noun) ?? 0) + n)
  }
  return [amount(rows.length, "row"), ...[...sums].map(([noun, n]) => `${grouped(n)} ${noun}`)].join(", ")
}

/** The line of one layer, with the worst result of its rows. */
export const layerLine = (rows: ReadonlyArray<Row>): string => {
  const worst = (["failed", "undecided", "stopped", "ran", "pinned", "skipped"] as const)
    .find((status) => withStatus(rows, status).length > 0)!
  const time = seconds(rows.reduce((sum, row) => sum + row.seconds, 0))
  const head = `${rows[0]!.section.padEnd(17)}  ${verdicts[worst].padEnd(9)} ${time.padStart(8)}  `
  return head + paragraph(figuresOf(rows), width - head.length).join(`\n${" ".repeat(head.length)}`)
}

/** Rows with the same finding share one entry. */
const findings = (rows: ReadonlyArray<Row>): ReadonlyArray<string> =>
  [...Map.groupBy(rows, ({ found, section }) => `${section} ${found}`).values()].flatMap((same) => {
    const { detail, found, section, status } = same[0]!
    const title = `${verdicts[status].toUpperCase()} ${section}: ${listOf(same)}: ${found}`
    return detail === undefined ? [title, ""] : [title, detail, ""]
  })

/** An edited rule shows as a model with a violation, a differing graph or a stale pin. */
const afterAnEdit = (rows: ReadonlyArray<Row>): ReadonlyArray<string> =>
  withStatus(rows, "failed", "undecided").some(({ section }) => section === "models")
    ? ["If you have edited a rule, `lockstep explore` searches all models for a run that goes wrong.", ""]
    : []

/** States how far each model was compared with its specification. */
const comparisons = (rows: ReadonlyArray<Row>): ReadonlyArray<string> => {
  const byTlc = withStatus(rows, "ran").filter(({ compared }) => compared === "edges")
  const pinned = withStatus(rows, "pinned")
  const counted = Map.groupBy(rows.filter(({ compared }) => compared === "counts"), ({ section }) => section)
  return [
    ...byTlc.length === 0 ? [] : [`TLC compared every edge of ${listOf(byTlc)}.`],
    ...pinned.length === 0
      ? []
      : [`The explorer compared ${amount(pinned.length, "model")} with the pinned results of TLC's earlier runs.`],
    ...[...counted].map(([layer, some]) => `Only counts were compared with TLC in ${layer}: ${listOf(some)}.`)
  ].flatMap((sentence) => paragraph(sentence))
}

/** The line that names the rows that did not run, if there are any. */
const notRun = (rows: ReadonlyArray<Row>): ReadonlyArray<string> => {
  const layers = [...new Set(withStatus(rows, "omitted").map(({ section }) => section))]
  const partly = layers.filter((layer) => rows.some(({ section, status }) => section === layer && status !== "omitted"))
  const parts = [
    ...withStatus(rows, "skipped").map(nameOf),
    layers.filter((layer) => !partly.includes(layer)).join(", "),
    partly.length === 0 ? "" : `parts of ${partly.join(", ")}`
  ].filter((part) => part !== "")
  return parts.length === 0 ? [] : [`Not run: ${parts.join("; ")}${layers.length === 0 ? "" : " (see --all)"}.`]
}

/** The text that follows the layers' lines. `total` is the wall time in seconds. */
export const summary = (rows: ReadonlyArray<Row>, total: number): string =>
  [
    "",
    ...(["failed", "undecided", "skipped"] as const).flatMap((status) => findings(withStatus(rows, status))),
    ...afterAnEdit(rows),
    ...comparisons(rows),
    `${tally(rows.filter(({ status }) => status !== "omitted"))}, in ${seconds(total)}.`,
    ...notRun(rows)
  ].join("\n")
