/** The human-readable summary at the end of `lockstep check`. */
import { seconds, table, wrap } from "../tools/pages/text.ts"
import { verdicts } from "./rows/Row.ts"
import type { Row } from "./rows/Row.ts"

/** Columns of text next to what was found, and between them. */
const whatWidth = 26
const gap = 2
/** Lines of what was found; the rest is told below the table, where something is wrong, and with `--json`. */
const mostLines = 2

/** The rows of each section together, the section named once. A cell that is too long goes on in the next line. */
const lines = (rows: ReadonlyArray<Row>, width: number): ReadonlyArray<ReadonlyArray<string>> => {
  const longest = (texts: ReadonlyArray<string>) => Math.max(...texts.map((text) => text.length))
  const [sectionWidth, verdictWidth] = [longest(rows.map(({ section }) => section)), longest(Object.values(verdicts))]
  const timeWidth = longest(rows.map((row) => seconds(row.seconds)))
  const foundWidth = width - sectionWidth - whatWidth - verdictWidth - timeWidth - 4 * gap
  return [...Map.groupBy(rows, ({ section }) => section)].flatMap(([section, group]) =>
    group.flatMap((row, n) => {
      const what = wrap(row.check.split(" "), whatWidth)
      const whole = wrap(row.found.split(" "), foundWidth - 1)
      const found = whole.length <= mostLines ? whole : [...whole.slice(0, mostLines - 1), `${whole[mostLines - 1]!}…`]
      return Array.from({ length: Math.max(what.length, found.length, 1) }, (_, k) => [
        n + k === 0 ? section : "",
        what[k] ?? "",
        k === 0 ? verdicts[row.status] : "",
        k === 0 ? seconds(row.seconds) : "",
        found[k] ?? ""
      ])
    })
  )
}

const pinnedMeaning = ({ reused, section }: Row): string =>
  reused
    ? 'as pinned, "earlier": the check did not run. It held in its last run, and no input has changed since: '
      + "the code, the checks, the specification and the dependencies. `check --require-tlc` runs these checks, and so "
      + "does `check` with another --seed."
    : section === "proof"
    ? "proof as pinned: Z3 did not run. Its last run proved every obligation, and the specification, the rules, the "
      + "translator and Z3's version are unchanged. `lockstep prove` and `check --require-tlc` run the whole proof."
    : "as pinned: TLC did not run on this model. The TypeScript still has the state graph that TLC found in its last "
      + "run, and the specification and TLC are unchanged. `check --require-tlc` runs TLC on all models but "
      + "the few that `check --deep` adds."

/** The summary's text. `width` is the maximum number of columns in a line of the table. */
export const summary = (rows: ReadonlyArray<Row>, total: number, width: number): string => {
  const of = (...statuses: ReadonlyArray<Row["status"]>) => rows.filter(({ status }) => statuses.includes(status))
  const open = of("undecided")
  const count = (n: number, words: string) => n === 0 ? [] : [`${n} ${words}`]
  return [
    "",
    ...rows.length === 0 ? [] : [table(["section", "check", "result", "time", "details"], lines(rows, width))],
    ...[...new Set(of("pinned").map(pinnedMeaning))].flatMap((text) => ["", ...wrap(text.split(" "), width)]),
    ...[...of("failed"), ...open].flatMap((r) => [
      "",
      `${verdicts[r.status].toUpperCase()} ${r.section}: ${r.check}: ${r.found}`,
      ...r.detail === undefined ? [] : [r.detail]
    ]),
    "",
    [
      `${of("ran", "pinned").length} of ${rows.length} hold`,
      ...count(of("pinned").length, "of them as pinned"),
      ...count(of("failed").length, "violated"),
      ...count(open.length, "undecided"),
      ...count(of("stopped").length, "interrupted"),
      ...count(of("skipped").length, "skipped")
    ].join(", "),
    `in ${seconds(total)}`
  ].join("\n")
}
