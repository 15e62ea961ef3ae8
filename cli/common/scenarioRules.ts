/** The stepper that a scenario runs on: with the rules of `src`, or with those of a mutant. */
import * as Effect from "effect/Effect"
import * as stepper from "../../check/models/scenarios/runner/Stepper.ts"
import { badInput } from "./Ending.ts"
import type { Ending } from "./Ending.ts"

export type Stepper = Pick<typeof stepper, "runScenario" | "transcriptOf" | "ScenarioError" | "Stuck">

/** A mutant is linked as in the playground, whose page has the rules as text. That also works in the package. */
const mutated = async (mutant: string): Promise<Stepper | undefined> => {
  const [{ playgroundData }, { compileRules }, { link }] = await Promise.all([
    import("../../check/playground/playgroundPage.ts"),
    import("../../check/playground/page/engine/Rules.ts"),
    import("../../check/playground/page/engine/link.ts")
  ])
  const data = await playgroundData()
  return data.mutants.some(({ id }) => id === mutant) ? link(compileRules(data, { mutant }).plainCode) : undefined
}

/** `place` says where the mutant is named, for the error if it is unknown. */
export const stepperFor = (mutant: string | undefined, place: string): Effect.Effect<Stepper, Ending> =>
  mutant === undefined ? Effect.succeed(stepper) : Effect.flatMap(
    Effect.promise(() => mutated(mutant)),
    (found) =>
      found === undefined
        ? Effect.fail(badInput(`${place}: no mutant ${mutant} of the rules (the playground lists them under Rules)`))
        : Effect.succeed(found)
  )
