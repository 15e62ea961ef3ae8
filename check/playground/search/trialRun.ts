/** Exercises edited rules before the page runs them. */
import { modelOfRun } from "../../models/scenarios/runner/ModelRun.ts"
import { begin } from "../../models/scenarios/runner/Stepper.ts"
import type { ModelSpec } from "../../models/table/Table.ts"
import { successors } from "../../tools/explorer/Naive.ts"
import { Random } from "../../tools/support/Random.ts"
import type { Run } from "./Search.ts"
import { after } from "./Space.ts"

const walksPerModel = 4
const stepsPerWalk = 25

/** Edited rules may make a command impossible, which ends the run and is no error. */
const untilImpossible = (run: () => void): void => {
  try {
    run()
  } catch (error) {
    if (error instanceof Error && error.name === "RuleError") throw error
  }
}

/** Replays `run`, and walks at random through the models. Throws the first error of a rule; the rules need probes. */
export const trialRun = (
  { models, run }: { readonly run: Run; readonly models: ReadonlyArray<ModelSpec> },
  report: (stage: string) => void
): void => {
  report("run")
  untilImpossible(() => after(begin(run.setup), run.commands))
  const random = new Random(1)
  for (const spec of models) {
    untilImpossible(() => {
      const model = modelOfRun(spec)
      for (let walk = 0; walk < walksPerModel; walk++) {
        report(spec.name)
        let next = successors(model, model.root)
        for (let n = 0; n < stepsPerWalk && next.length > 0; n++) {
          next = successors(model, next[random.below(next.length)]!.world)
        }
      }
    })
  }
}
