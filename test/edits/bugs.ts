/** The injected bugs of the zoo, the labs and the simulations. */
import { mutate } from "../../check/zoo/mutants/Mutant.ts"
import type { Mutant } from "../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../check/zoo/mutants/mutants.ts"
import { source } from "../../check/zoo/mutants/Workshop.ts"
import { vacuous, watchers } from "../../check/zoo/watchers.ts"
import { controls } from "../check/zoo/labs/controls.ts"
import { assumptionMistakes } from "../check/zoo/simulation/assumptionMutants.ts"
import { deadTaskMutants } from "../check/zoo/simulation/deadTaskMutants.ts"
import { leaseMutants } from "../check/zoo/simulation/leaseMutants.ts"
import { replicaMistakes } from "../check/zoo/simulation/replicaMutants.ts"
import { mistakes as shardMistakes } from "../check/zoo/simulation/shardMutants.ts"
import { mistakes as systemMistakes } from "../check/zoo/simulation/systemMutants.ts"

export type Bug = Pick<Mutant, "edits" | "given" | "id" | "spec">

export const bugs: ReadonlyArray<Bug> = [
  ...mutants,
  ...watchers,
  vacuous.code,
  vacuous.spec,
  ...controls,
  ...[assumptionMistakes, deadTaskMutants, leaseMutants, replicaMistakes, shardMistakes, systemMistakes].flatMap(
    Object.entries
  ).map((
    [id, bug]
  ) => ({
    ...bug,
    id
  }))
]

/** The texts of the files that the bug changes, by path. */
export const mutatedFiles = ({ edits, given, id, spec = [] }: Bug): ReadonlyMap<string, string> =>
  mutate(id, [...given?.code ?? [], ...given?.spec ?? [], ...edits, ...spec], source)
