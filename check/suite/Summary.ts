/** The text of `lockstep check`: a line for each layer, then the violations, what holds, and the limits of the run. */
import { amount, grouped, seconds, wrap } from "../tools/pages/text.ts"
import { claimsOf, width } from "./Claims.ts"
import { layerName } from "./layerNames.ts"
import { verdicts } from "./rows/Row.ts"
import type { Row, Status } from "./rows/Row.ts"

const paragraph = (text: string, columns: number = width): ReadonlyArray<string> => wrap(text.split(" "), columns)

const withStatus = (rows: ReadonlyArray<Row>, ...statuses: ReadonlyArray<Status>): ReadonlyArray<Row> =>
  rows.filter(({ status }) => statuses.includes(status))

const listOf = (rows: ReadonlyArray<Row>, most = 6): string =>
  rows.slice(0, most).map(({ check }) => check).join(", ")
  + (rows.length > most ? ` and ${rows.length - most} more` : "")

/** For example, `7 of 9 hold, 2 violated`. */
const tally = (rows: ReadonlyArray<Row>, noun: string = ""): string =>
  [
    `${withStatus(rows, "ran", "pinned").length} of ${rows.length}${noun} hold`,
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
  return [amount(rows.length, "check"), ...[...sums].map(([noun, n]) => `${grouped(n)} ${noun}`)].join(", ")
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
    const outcome = status === "skipped" ? ` did not run: ${found}` : `: ${found}`
    const title = `${verdicts[status].toUpperCase()} ${section}: ${listOf(same)}${outcome}`
    return detail === undefined ? [title, ""] : [title, detail, ""]
  })

/** An edited rule shows as a model with a violation, a differing graph or a stale pin. */
const afterAnEdit = (rows: ReadonlyArray<Row>): ReadonlyArray<string> =>
  withStatus(rows, "failed", "undecided").some(({ section }) => section === "models")
    ? ["If you have edited a rule, `lockstep explore` searches all models for a run that goes wrong.", ""]
    : []

/** The lines that name the layers whose rows were not all selected, if there are any. */
const notRun = (rows: ReadonlyArray<Row>): ReadonlyArray<string> => {
  const layers = [...new Set(withStatus(rows, "omitted").map(({ section }) => section))]
  const partly = layers.filter((layer) => rows.some(({ section, status }) => section === layer && status !== "omitted"))
  const names = (some: ReadonlyArray<string>): string => some.map(layerName).join(", ")
  const parts = [
    names(layers.filter((layer) => !partly.includes(layer))),
    partly.length === 0 ? "" : `further checks of ${names(partly)}`
  ]
  return layers.length === 0 ? [] : paragraph(`Not run: ${parts.filter((part) => part !== "").join("; ")} (see --all).`)
}

const isClone = import.meta.url.endsWith(".ts")

/** Plain `check` names this command in place of the layers that it omits. */
const longerChecks = `For more checks, run ${
  isClone ? "bin/" : ""
}lockstep check --all, which takes several times as long.`

/** An installed package has no sources to edit. */
export const nextStep = (hasSources: boolean): string =>
  hasSources
    ? "Next: run bin/lockstep playground, or edit src/raft/Election.ts and run bin/lockstep explore."
    : "Next: run lockstep playground, where you can edit a rule and run the model checker."

/** A skipped row has the reason already. */
const missingTlc = (rows: ReadonlyArray<Row>, reason: string | undefined): ReadonlyArray<string> =>
  reason === undefined || rows.some(({ found }) => found === reason) ? [] : [`TLC is not available: ${reason}`, ""]

/**
 * The text that ends a run. `total` is the wall time in seconds. `isPlain`: the run is that of plain `check`. `noTlc` is
 * the reason why TLC could not run, if there is one.
 */
export const summary = (rows: ReadonlyArray<Row>, total: number, isPlain: boolean = false, noTlc?: string): string =>
  [
    "",
    ...findings(withStatus(rows, "failed")),
    ...claimsOf(rows).flatMap((block) => [...block, ""]),
    ...(["undecided", "skipped"] as const).flatMap((status) => findings(withStatus(rows, status))),
    ...missingTlc(rows, noTlc),
    ...afterAnEdit(rows),
    `${tally(rows.filter(({ status }) => status !== "omitted"), " checks")}, in ${seconds(total)}.`,
    ...isPlain && withStatus(rows, "stopped").length === 0 ? [longerChecks] : notRun(rows),
    ...isPlain && withStatus(rows, "failed", "undecided", "stopped").length === 0 ? [nextStep(isClone)] : []
  ].join("\n")
