/** The bug zoo. */
import * as Effect from "effect/Effect"
import { matrixText } from "../../zoo/Matrix.ts"
import { runZoo, zooAvailable } from "../../zoo/Zoo.ts"
import { row } from "./Row.ts"
import { inMinutes } from "../../zoo/mutants/mutants.ts"
import { scaled } from "./Options.ts"
import type { SuiteOptions } from "./Options.ts"

export const zooRow = (options: SuiteOptions, withTlc: boolean) =>
  row("zoo", withTlc ? "mutants of code, specification and checkers" : "mutants of code and checkers", Effect.promise(async () => {
    if (!zooAvailable) return { status: "skipped" as const, found: "needs the sources" }
    const { deep, onProgress, signal } = options
    const matrix = await runZoo({
      only: scaled(options, inMinutes, undefined, undefined),
      // In minutes, the rows before this one are the control.
      withControl: scaled(options, false, true, true),
      scope: deep ? "deep" : "check",
      withTlc,
      withProof: deep,
      signal,
      onProgress: ({ done, id, of }) => onProgress(`zoo: ${done} of ${of}, ${id}`)
    })
    const pairs = matrix.rows.filter((r) => r.cells.pair?.status === "killed").length
    const found = `${matrix.rows.length} mutants killed${withTlc ? `, ${pairs} also in the specification` : ""}, `
      + `${matrix.watchers.length} checker mutants killed`
    if (matrix.interrupted) return { status: "stopped" as const, found: "interrupted" }
    const [flaw] = [...matrix.faults, ...matrix.undecided]
    return flaw === undefined
      ? { status: "ran" as const, found }
      : { status: matrix.faults.length > 0 ? "failed" as const : "undecided" as const, found: flaw, detail: matrixText(matrix) }
  }))
