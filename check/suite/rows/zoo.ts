/** The bug zoo. */
import * as Effect from "effect/Effect"
import { matrixText } from "../../zoo/Matrix.ts"
import type { Matrix } from "../../zoo/Matrix.ts"
import { runZoo, zooAvailable } from "../../zoo/Zoo.ts"
import type { ZooOptions } from "../../zoo/Zoo.ts"
import { row } from "./Row.ts"
import type { Outcome } from "./Row.ts"
import { inMinutes } from "../../zoo/mutants/mutants.ts"
import { scaled } from "./Options.ts"
import type { SuiteOptions } from "./Options.ts"

const mutantsRow = (name: string, { onProgress, signal }: SuiteOptions, zoo: ZooOptions, describe: (matrix: Matrix) => Pick<Outcome, "found" | "shown">) =>
  row("zoo", name, Effect.promise(async () => {
    if (!zooAvailable) return { status: "skipped" as const, found: "needs the sources" }
    const matrix = await runZoo({ ...zoo, signal, onProgress: ({ done, of }) => onProgress(`injected bugs: ${done} of ${of}`) })
    if (matrix.interrupted) return { status: "stopped" as const, found: "interrupted" }
    const [flaw] = [...matrix.faults, ...matrix.undecided]
    return flaw === undefined
      ? { status: "ran" as const, ...describe(matrix) }
      : { status: matrix.faults.length > 0 ? "failed" as const : "undecided" as const, found: flaw, detail: matrixText(matrix) }
  }))

/** The other rows of plain `check` are the control: they run the same detectors without the bug. */
export const oneBugRow = (options: SuiteOptions) =>
  mutantsRow("one injected bug", options, { only: ["E07"], withControl: false, scope: "check", withTlc: false }, ({ rows: [bug] }) =>
    ({ found: `the injected bug was found: ${bug!.title}`, shown: [`The checks caught this bug, which was injected into a copy of the code: ${bug!.title}.`] }))

export const zooRow = (options: SuiteOptions, withTlc: boolean) =>
  mutantsRow(withTlc ? "mutants of code, specification and checkers" : "mutants of code and checkers", options, {
    only: scaled(options, inMinutes, undefined, undefined),
    // In minutes, the rows before this one are the control.
    withControl: scaled(options, false, true, true),
    scope: options.deep ? "deep" : "check",
    withTlc,
    withProof: options.deep
  }, ({ rows, watchers }) => {
    const pairs = rows.filter((r) => r.cells.pair?.status === "killed").length
    return { found: `${rows.length} mutants killed${withTlc ? `, ${pairs} also in the specification` : ""}, ${watchers.length} checker mutants killed` }
  })
