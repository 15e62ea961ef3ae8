/** The kill matrix: who noticed which mistake, by what. */
import { amount } from "../tools/pages/text.ts"
import { proofCellText } from "./ProofColumn.ts"
import type { ProofRow } from "./ProofColumn.ts"

/** The detectors, cheapest first; README.md says what each goes by. */
export const columns = ["scenarios", "disk", "explorer", "graph", "fuzz", "runtime", "trace", "pair"] as const
export type Column = typeof columns[number]

/**
 * `killed`: noticed, by a verdict with a name. `silent`: nobody noticed anything. `failed`: no verdict: something threw,
 * never ended, or couldn't begin. `absent`: that column can't have this row, or wasn't asked for. `undecided`: time, memory or
 * the machine didn't suffice for all that was to be looked at.
 */
export type Cell = Told & { readonly undecided?: boolean }

type Told =
  | {
    readonly status: "killed"
    /** The first verdict's name, and where it was found. */
    readonly name: string
    readonly where: string
    /** All the names found. */
    readonly names: ReadonlyArray<string>
    readonly seconds: number
  }
  | { readonly status: "silent"; readonly seconds: number }
  | { readonly status: "failed"; readonly reason: string; readonly seconds: number }
  | { readonly status: "absent" }

export interface MutantRow {
  readonly id: string
  readonly rule: string
  readonly title: string
  readonly cells: Readonly<Record<Column, Cell>>
  /** What was expected of the explorer and wasn't found. */
  readonly missing: ReadonlyArray<string>
  /** Absent if the proof didn't run on the mutant. */
  readonly proof?: ProofRow
}

export interface WatcherRow {
  readonly id: string
  readonly title: string
  /** The negative check that must fail. */
  readonly noticedBy: string
  /** How it failed; undefined: it didn't, or wasn't run. */
  readonly notice: string | undefined
  readonly skipped: boolean
  /** Why the check couldn't say whether it notices. */
  readonly undecided?: string
  readonly seconds: number
}

export interface Matrix {
  readonly scope: "check" | "deep"
  readonly rows: ReadonlyArray<MutantRow>
  readonly watchers: ReadonlyArray<WatcherRow>
  /**
   * Each property, the mutants that the explorer found to violate it, and the pairs of which TLC found that, if it ran;
   * only when no row was left out.
   */
  readonly properties: ReadonlyArray<{
    readonly name: string
    readonly violatedBy: ReadonlyArray<string>
    readonly inTlc?: ReadonlyArray<string>
  }>
  /** Everything that keeps the zoo from passing, a line each. */
  readonly faults: ReadonlyArray<string>
  /** What couldn't be found out, and is no fault for that: a line each. */
  readonly undecided: ReadonlyArray<string>
  /** What wasn't run, and why. */
  readonly skipped: ReadonlyArray<string>
  readonly seconds: number
  readonly interrupted: boolean
}

/** Some detector noticed the mutant, and the explorer and TLC found all that is expected of them. */
const isKilled = ({ cells, missing }: MutantRow): boolean =>
  columns.some((column) => cells[column].status === "killed")
  && missing.length === 0
  && (cells.pair.status === "killed" || cells.pair.status === "absent")

const cellText = (cell: Cell): string => {
  switch (cell.status) {
    case "killed":
      return cell.name
    case "silent":
      return "-"
    case "failed":
      return cell.undecided === true ? "(undecided)" : "(no verdict)"
    case "absent":
      return ""
  }
}

/** As text: a line per mutant, a column per detector; then the watchers, the properties and what is wrong. */
export const matrixText = (matrix: Matrix): string => {
  const short = (text: string, width: number) => text.length <= width ? text : `${text.slice(0, width - 1)}…`
  const table = (rows: ReadonlyArray<ReadonlyArray<string>>): ReadonlyArray<string> => {
    const widths = rows[0]!.map((_, c) => Math.max(...rows.map((row) => row[c]!.length)))
    return rows.map((row) => row.map((cell, c) => cell.padEnd(widths[c]!)).join("  ").trimEnd())
  }
  const seconds = (cells: ReadonlyArray<Cell>) =>
    cells.reduce((sum, cell) => sum + (cell.status === "absent" ? 0 : cell.seconds), 0).toFixed(1)
  const shown = columns.filter((column) => matrix.rows.some(({ cells }) => cells[column].status !== "absent"))
  const hasProof = matrix.rows.some(({ proof }) => proof !== undefined)
  const parts: Array<ReadonlyArray<string>> = []
  if (matrix.rows.length > 0) {
    parts.push(table([
      ["mutant", "rule", ...shown, ...hasProof ? ["proof"] : [], "s"],
      ...matrix.rows.map(({ cells, id, proof, rule }) => [
        id,
        short(rule, 12),
        ...shown.map((column) => short(cellText(cells[column]), 27)),
        ...hasProof ? [proof === undefined ? "" : proofCellText(proof)] : [],
        seconds(columns.map((column) => cells[column]))
      ])
    ]))
  }
  if (matrix.watchers.length > 0) {
    parts.push(table([
      ["checker mutant", "detected by", "reason", "s"],
      ...matrix.watchers.map(({ id, notice, noticedBy, seconds, skipped, undecided }) =>
        [id, noticedBy, skipped ? "(not run)" : undecided === undefined ? short(notice ?? "NOT DETECTED", 70) : "(undecided)", seconds.toFixed(1)])
    ]))
  }
  if (matrix.properties.length > 0) {
    parts.push(table([
      ["property", "violated by", "in TLC by"],
      ...matrix.properties.map(({ inTlc, name, violatedBy }) =>
        [name, violatedBy.join(" ") || "NONE", inTlc === undefined ? "(not run)" : inTlc.join(" ") || "NONE"])
    ]))
  }
  if (matrix.skipped.length > 0) parts.push(matrix.skipped.map((line) => `not run: ${line}`))
  const killed = matrix.rows.filter(isKilled).length
  const flaws = (matrix.faults.length === 0 ? "" : `, ${amount(matrix.faults.length, "fault")}`)
    + (matrix.undecided.length === 0 ? "" : `, ${matrix.undecided.length} undecided`)
  const noticed = matrix.watchers.filter(({ notice }) => notice !== undefined).length
  const watched = matrix.watchers.filter(({ skipped }) => !skipped).length
  parts.push([
    ...matrix.faults,
    ...matrix.undecided.map((line) => `undecided: ${line}`),
    `${killed} of ${matrix.rows.length} mutants killed${watched === 0 ? "" : `, ${noticed} of ${watched} checker mutants killed`}`
    + `${flaws}, in ${matrix.seconds.toFixed(1)} s`
    + (matrix.interrupted ? " (interrupted)" : "")
  ])
  return parts.map((lines) => lines.join("\n")).join("\n\n")
}
