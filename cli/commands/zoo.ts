/** `lockstep zoo`: planted bugs, and who notices each. */
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import { matrixText } from "../../check/zoo/Matrix.ts"
import { mutants } from "../../check/zoo/mutants/mutants.ts"
import { proofCellText, proofColumnText, proofFaults } from "../../check/zoo/ProofColumn.ts"
import type { ProofRow } from "../../check/zoo/ProofColumn.ts"
import { proveMutants } from "../../check/zoo/proveMutants.ts"
import { runZoo, zooAvailable, zooIds } from "../../check/zoo/Zoo.ts"
import { badInput, honouringInterrupts, interrupted, undecided, violated } from "../common/Ending.ts"
import { progress } from "../common/progress.ts"
import { progressReporter } from "../common/progressReporter.ts"
import { json, result } from "../common/results.ts"
import { withZ3 } from "../common/withZ3.ts"

const only = Flag.String("only").pipe(
  Flag.withDescription("ID of a mutant to run; repeatable (default: all)"),
  Flag.between(0, Infinity)
)

const proof = Flag.Boolean("proof").pipe(
  Flag.withDescription("fill only the column proof, and name the obligation or counterexample of each mutant"),
  Flag.withDefault(false)
)

const proofAlone = Effect.fnUntraced(function*(ids: ReadonlyArray<string>, asJson: boolean) {
  const wanted = mutants.filter(({ id }) => ids.length === 0 || ids.includes(id))
  const onRow = (row: ProofRow): void => {
    progress("")
    process.stderr.write(`${row.id}: ${proofCellText(row)}\n`)
  }
  const { value: rows, wasInterrupted } = yield* honouringInterrupts((signal) =>
    withZ3(() => proveMutants(wanted, { all: ids.length > 0, signal, onProgress: progress, onRow }))
  )
  progress("")
  if (rows.length === 0 && !wasInterrupted) return yield* badInput(`the proof covers no file changed by ${ids.join(", ")}`)
  const faults = rows.flatMap(proofFaults)
  yield* result(asJson, { rows, faults, interrupted: wasInterrupted }, proofColumnText(rows))
  if (faults.length > 0) return yield* violated
  if (wasInterrupted) return yield* interrupted
})

export const zoo = Command.make("zoo", { only, proof, json }, (flags) =>
  Effect.gen(function*() {
    if (!zooAvailable) return yield* badInput("the zoo mutates the sources: run it in a clone")
    const unknown = flags.only.find((id) => !zooIds.includes(id))
    if (unknown !== undefined) return yield* badInput(`no mutant ${unknown} (there are ${zooIds.join(", ")})`)
    if (flags.proof) return yield* proofAlone(flags.only, flags.json)
    const report = progressReporter()
    const { value: matrix, wasInterrupted } = yield* honouringInterrupts((signal) =>
      Effect.promise(() =>
        runZoo({
          scope: "deep",
          withTlc: true,
          withProof: true,
          only: flags.only.length === 0 ? undefined : flags.only,
          signal,
          onProgress: ({ done, id, of }) => report(`${done} of ${of}: ${id}`)
        })
      )
    )
    progress("")
    yield* result(flags.json, matrix, matrixText(matrix))
    if (wasInterrupted || matrix.interrupted) return yield* interrupted
    if (matrix.faults.length > 0) return yield* violated
    if (matrix.undecided.length > 0) return yield* undecided
  }))
