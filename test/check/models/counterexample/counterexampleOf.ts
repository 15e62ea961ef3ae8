/** The counterexample that the explorer prints for a mutant. */
import type { Edit } from "../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../check/zoo/mutants/mutants.ts"
import { runMutated } from "../../zoo/simulation/runMutated.ts"

const script = new URL("printCounterexample.ts", import.meta.url)

export const counterexampleOf = (id: string, property: string): string => {
  const { edits, expected, given } = mutants.find((mutant) => mutant.id === id)!
  const wanted = expected.filter(({ name }) => name === property).slice(0, 1)
  return (runMutated(id, [...given?.code ?? [], ...edits], script, wanted) as ReadonlyArray<string>)[0]!
}

/** The counterexample after an edit that the zoo does not have. */
export const counterexampleAfter = (edit: Edit, model: string, name: string): string =>
  (runMutated("edit", [edit], script, [{ model, name }]) as ReadonlyArray<string>)[0]!

/** The sentences under the heading "What is wrong at the end". */
export const faultsIn = (text: string): ReadonlyArray<string> =>
  /\nWhat is wrong at the end:\n((  .*\n?)+)/.exec(text)?.[1]!.trimEnd().split("\n").map((line) => line.trim()) ?? []
