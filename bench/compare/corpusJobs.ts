/** The jobs that give the corpora to the linearizability checker. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { grouped } from "../../check/tools/support/figures.ts"
import type { Job, Options } from "./Job.ts"
import { correctCases, failingCases, manyKeyCases } from "./corpora/cases.ts"
import type { Case } from "./corpora/cases.ts"
import type { Outcome } from "./corpora/check.ts"
import { services } from "./corpora/services.ts"

/** Each row sums a figure over the cases. */
type Rows = Readonly<Record<string, (outcome: Outcome) => number>>

const jobOf = (title: string, rows: Rows, makeCases: () => ReadonlyArray<Case>, timeoutMs?: number): Job => {
  let cases: ReadonlyArray<Case> | undefined
  return {
    rows: Object.keys(rows).map((row) => `${title}, ${row}`),
    allowsZero: true,
    measure: async (checkout, directory) => {
      cases ??= makeCases()
      if (cases.length === 0) throw new Error("the corpus has no case")
      const file = join(directory, "cases.json")
      writeFileSync(file, JSON.stringify(cases))
      const args = [
        join(import.meta.dirname, "corpora/check.ts"),
        checkout,
        file,
        ...timeoutMs ? [String(timeoutMs)] : []
      ]
      const outcomes = JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" })) as ReadonlyArray<Outcome>
      return {
        figures: Object.values(rows).map((figure) => outcomes.reduce((sum, outcome) => sum + figure(outcome), 0)),
        result: `${cases.length} histories`,
        decided: outcomes.filter(({ verdict }) => verdict !== "unknown").map(({ name }) => name)
      }
    }
  }
}

const verdictRows: Rows = { decided: ({ verdict }) => Number(verdict !== "unknown"), "CPU ms": ({ ms }) => ms }

const keysThatBlame = (what: string) => ({ explanations }: Outcome): number =>
  explanations.filter(({ blames }) => blames === what).length

const explanationRows: Rows = {
  ...verdictRows,
  "CPU ms without explanations": ({ verdictMs }) => verdictMs,
  "checks over 60 times that plus 1.5 s a key": ({ explanations, ms, verdictMs }) =>
    Number(ms > 60 * verdictMs + 1500 * explanations.length),
  "keys that blame the wrong reply": keysThatBlame("wrong reply"),
  "keys that blame another call": keysThatBlame("other call"),
  "keys whose call is undetermined": keysThatBlame("undetermined"),
  "minimal cores": ({ explanations }) => explanations.filter(({ isMinimal }) => isMinimal).length,
  "calls in cores": ({ explanations }) => explanations.reduce((sum, { core }) => sum + core, 0)
}

/** Hundreds of the histories are too hard for any checkout, and each would take the default of 10 s. */
const HANDWRITTEN_MS = 300

export const handwritten = ({ quick, seed }: Options): ReadonlyArray<Job> => {
  const keys = quick ? 3 : 500
  return [
    ...Object.keys(services).map((name) =>
      jobOf(name, verdictRows, () => correctCases(name, quick ? [8] : [48, 160], seed), HANDWRITTEN_MS)
    ),
    jobOf(`${keys} keys`, verdictRows, () => manyKeyCases(keys, seed), quick ? HANDWRITTEN_MS : undefined)
  ]
}

const failingSizes: ReadonlyArray<readonly [shape: string, calls: number, keys: number]> = [
  ["workers", 16, 1],
  ["workers", 40, 3],
  ["bursts", 30, 1],
  ["bursts", 60, 1],
  ["workers", 600, 1],
  ["workers", 20_000, 1]
]

export const failing = ({ quick, seed }: Options): ReadonlyArray<Job> =>
  failingSizes.slice(0, quick ? 1 : undefined).map(([shape, calls, keys]) =>
    jobOf(
      `${shape}, ${grouped(calls)} calls${keys === 1 ? "" : ` on each of ${keys} keys`}`,
      explanationRows,
      () => failingCases(shape, calls, keys, seed)
    )
  )
