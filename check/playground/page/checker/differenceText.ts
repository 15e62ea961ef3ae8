/** The sentence after "the bug acts". */
import type { Moment } from "../../../models/scenarios/runner/Stepper.ts"
import type { Engine } from "../engine/link.ts"

/** A moment, and the engine whose rules led to it. Only that engine can describe the step. */
interface Outcome {
  readonly engine: Engine
  readonly moment: Moment
}

/** A path into a model's state, or a value in JSON: the state has no wording for this difference. */
const rawData = /^state\.|[{[]"|\{\w+:\S/

const stepText = ({ engine, moment }: Outcome): string =>
  moment.kind === "model" ? engine.describeModelStep(moment) : ""

/** How a step differs from the correct one: `undefined` if it does not, and empty if no sentence says how. */
export const differenceText = (actual: Outcome, correct: Outcome): string | undefined => {
  const found = correct.engine.differences(actual.moment, correct.moment)
  if (found.length === 0) return undefined
  const [step, correctStep] = [stepText(actual), stepText(correct)]
  if (step !== correctStep) return `${step} (with the rules in src/: ${correctStep}).`
  const text = found.filter((difference) => !rawData.test(difference)).slice(0, 2).join("; ")
  return text && `${text.replace(/^the /, "The ")}.`
}
