/** The zoo's column `proof`: what is expected of it, and its text. It detects no bug by name, so it kills no mutant. */
import { table } from "../tools/pages/text.ts"
import type { Mutant } from "./mutants/Mutant.ts"

/**
 * `refuted`: a checked counterexample breaks the proof. `not proved`: Z3 fails on an obligation, and no counterexample
 * was found. `refused`: the translator doesn't accept the mutant, and no counterexample was found.
 */
export interface ProofCell {
  readonly status: "proved" | "refuted" | "not proved" | "refused"
  /** The false condition, the obligation, or the refused line. */
  readonly where: string
}

export interface ProofRow {
  readonly id: string
  readonly expected: "proved" | "not proved" | "either"
  /** Absent if the mutant doesn't change that source. */
  readonly spec?: ProofCell
  readonly code?: ProofCell
}

/** The proof implies these properties. */
const implied = [
  "ElectionSafety",
  "LogMatching",
  "LeaderCompleteness",
  "StateMachineSafety",
  "CommittedIsDurable",
  "CommittedIsSaved",
  "MatchIndexIsTrue",
  "ReadsAreFresh",
  "ServedReadsAreFresh"
]

/** These only hinder progress. A proof that fails on every change would fail on them too. */
const safe = ["E16", "R17", "M19"]

export const expectedOf = ({ edits, expected, id }: Mutant): ProofRow["expected"] => {
  if (safe.includes(id)) return "proved"
  const isInRules = edits.some(({ file }) => file.startsWith("src/raft/"))
  return isInRules && expected.some(({ name }) => implied.includes(name)) ? "not proved" : "either"
}

const cellsOf = (row: ProofRow) =>
  (["spec", "code"] as const).flatMap((source) => row[source] === undefined ? [] : [{ source, ...row[source] }])

export const proofFaults = (row: ProofRow): ReadonlyArray<string> =>
  cellsOf(row).flatMap(({ source, status, where }) => {
    if (row.expected === "not proved" && status === "proved")
      return [`${row.id} is unsafe, yet its ${source} is proved`]
    if (row.expected === "proved" && status !== "proved") {
      return [`${row.id} is safe, yet its ${source} is ${status}: ${where}`]
    }
    return []
  })

/** The cell of the kill matrix. */
export const proofCellText = (row: ProofRow): string =>
  cellsOf(row).map(({ source, status }) => `${source} ${status}`).join(", ")

/** The column alone, with the reason for each cell. */
export const proofColumnText = (rows: ReadonlyArray<ProofRow>): string => {
  const unsafe = rows.filter(({ expected }) => expected === "not proved")
  const proved = unsafe.filter((row) => proofFaults(row).length > 0)
  return [
    table(
      ["mutant", "source", "proof", "where"],
      rows.flatMap((row) => cellsOf(row).map(({ source, status, where }) => [row.id, source, status, where]))
    ),
    "",
    ...rows.flatMap(proofFaults),
    `${proved.length} of ${unsafe.length} unsafe mutants proved`
  ].join("\n")
}
