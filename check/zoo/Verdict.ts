/** The verdict of the zoo: the failures and undecided results that prevent a pass. */
import { columns } from "./Matrix.ts"
import type { Cell, Column, Matrix, MutantRow, WatcherRow } from "./Matrix.ts"
import { proofFaults } from "./ProofColumn.ts"

/** A line about something that isn't as it should be, or of which nothing is known. */
interface Flaw {
  readonly line: string
  readonly undecided: boolean
}

const fault = (line: string): Flaw => ({ line, undecided: false })
const unknown = (line: string): Flaw => ({ line, undecided: true })

const isOpen = (cell: Cell): boolean => cell.status !== "absent" && cell.undecided === true
const noticing = ({ cells }: MutantRow): ReadonlyArray<Column> =>
  columns.filter((column) => cells[column].status === "killed")

/**
 * What is noticed where there is no mistake. A column that didn't get to its end there matters only if some mutant is noticed by
 * no other.
 */
const falseAlarms = ({ cells, title }: MutantRow, rows: ReadonlyArray<MutantRow>): ReadonlyArray<Flaw> => {
  const open = columns.filter((column) => isOpen(cells[column]))
  return columns.flatMap((column) => {
    const cell = cells[column]
    if (cell.status === "killed") return [fault(`${title}, yet ${column} reports ${cell.name}: ${cell.where}`)]
    if (cell.status !== "failed") return []
    if (!isOpen(cell)) return [fault(`${title}, yet ${column} fails: ${cell.reason}`)]
    const resting = rows.filter((row) => {
      const by = noticing(row)
      return by.includes(column) && by.every((each) => open.includes(each))
    })
    return resting.length === 0
      ? []
      : [
        unknown(
          `whether ${column} passes with ${title}, which the verdict on ${resting[0]!.id} depends on: ${cell.reason}`
        )
      ]
  })
}

/** A mutant that is noticed by what was expected is killed, however far other columns got. */
const flawsOf = (row: MutantRow): ReadonlyArray<Flaw> => {
  const { cells, id, missing, title } = row
  const flaws: Array<Flaw> = []
  const reasons = (of: ReadonlyArray<Column>) =>
    of.flatMap((column) => {
      const cell = cells[column]
      return cell.status === "failed" ? [`; ${column}: ${cell.reason}`] : []
    }).join("")
  if (noticing(row).length === 0) {
    const open = columns.filter((column) => isOpen(cells[column]))
    flaws.push(
      open.length > 0
        ? unknown(`whether ${id} is killed (${title})${reasons(open)}`)
        : fault(`${id} survives (${title})${reasons(columns)}`)
    )
  }
  if (missing.length > 0) {
    const { explorer } = cells
    const why = explorer.status === "failed" ? `: ${explorer.reason}` : ""
    flaws.push(
      isOpen(explorer)
        ? unknown(`whether the explorer finds ${missing.join(", ")} in ${id}${why}`)
        : fault(`${id}: the explorer does not find ${missing.join(", ")}${why}`)
    )
  }
  const { pair } = cells
  if (pair.status === "failed" || pair.status === "silent") {
    const reason = pair.status === "failed" ? pair.reason : "not detected"
    flaws.push(isOpen(pair) ? unknown(`${id} as a pair: ${reason}`) : fault(`${id} as a pair: ${reason}`))
  }
  if (row.proof !== undefined) flaws.push(...proofFaults(row.proof).map(fault))
  return flaws
}

const unnoticed = ({ id, notice, noticedBy, skipped, title, undecided }: WatcherRow): ReadonlyArray<Flaw> => {
  if (skipped || notice !== undefined) return []
  return undecided === undefined
    ? [fault(`${id} is not detected (${title}): ${noticedBy}`)]
    : [unknown(`whether ${id} is detected (${title}): ${undecided}`)]
}

/** A property that nobody violates, unless some column that might have isn't at its end. */
const vacuous = (properties: Matrix["properties"], rows: ReadonlyArray<MutantRow>): ReadonlyArray<Flaw> =>
  properties.flatMap(({ inTlc, name, violatedBy }) => {
    const column = violatedBy.length === 0 ? "explorer" : inTlc?.length === 0 ? "pair" : undefined
    if (column === undefined) return []
    const line = `${name} is violated by no ${column === "explorer" ? "mutant" : "pair in TLC"}: it may be vacuous`
    return [rows.some(({ cells }) => isOpen(cells[column])) ? unknown(line) : fault(line)]
  })

/**
 * The zoo's verdict. `controls` are the rows without a bug. `alarms` are the negative checks that fail in those rows,
 * and `open` are the undecided ones.
 */
export const verdictOf = (
  { properties, rows, watchers }: Pick<Matrix, "properties" | "rows" | "watchers">,
  controls: ReadonlyArray<MutantRow>,
  { alarms, open }: { readonly alarms: ReadonlyArray<string>; readonly open: ReadonlyArray<string> }
): Pick<Matrix, "faults" | "undecided"> => {
  const flaws = [
    ...controls.flatMap((control) => falseAlarms(control, rows)),
    ...alarms.map(fault),
    ...open.map(unknown),
    ...rows.flatMap(flawsOf),
    ...watchers.flatMap(unnoticed),
    ...vacuous(properties, rows)
  ]
  const lines = (undecided: boolean) => flaws.filter((flaw) => flaw.undecided === undecided).map(({ line }) => line)
  return { faults: lines(false), undecided: lines(true) }
}
