// TLC's counterexample as the behaviour of a finding. TLC names each step's action but not its arguments, so the
// behaviour is followed once more in the specification, whose steps have both.
import type { Counterexample } from "../../tlc/Counterexample.ts"
import { isFunction, isModelValue, isSet } from "../../tlc/Value.ts"
import type { Value } from "../../tlc/Value.ts"
import { callText, stepOf } from "../finding/index.ts"
import type { Finding, Step } from "../finding/index.ts"
import type { Edge, Spec } from "../spec/index.ts"
import { functionOf, numberOf, same } from "../values/index.ts"

function plain(value: Value, nil: string): unknown {
  if (typeof value !== "object") return value
  if (Array.isArray(value)) return value.map((element) => plain(element, nil))
  if (isModelValue(value)) return value.$model === nil ? null : value.$model
  if (isSet(value)) return new Set(value.$set.map((element) => plain(element, nil)))
  const pairs = isFunction(value) ? value.$fcn : Object.entries(value)
  return functionOf(pairs.map(([key, at]) => [plain(key, nil), plain(at, nil)] as const))
}

export function behaviourOf({ loop, states }: Counterexample, nil: string): Pick<Finding, "behaviour" | "loop"> {
  const behaviour = states.map(({ action, variables }) => ({
    action,
    args: [],
    state: same(plain(variables, nil)) as object
  }))
  return loop === undefined ? { behaviour } : { behaviour, loop }
}

/** Several steps may lead to one state. That of the action which TLC named is preferred. */
function stepInto(edges: ReadonlyArray<Edge>, { action, state }: Step): Step | undefined {
  const to = numberOf(state)
  const steps = edges.filter((edge) => edge.to === to).map(({ label }) => stepOf(label, state))
  return steps.find((step) => step.action === action) ?? steps[0]
}

/** The finding with the arguments of its steps, and the step that closes its loop. Rejects if a step is not found. */
export async function withArguments(finding: Finding, spec: Spec): Promise<Finding> {
  const { behaviour = [], detail = [], loop } = finding
  const stepAfter = async ({ state }: Step, next: Step) => stepInto((await spec.next([numberOf(state)]))[0]!, next)
  const named: Array<Step> = []
  for (const [index, step] of behaviour.entries()) {
    const found = index === 0 ? stepInto(await spec.init(), step) : await stepAfter(behaviour[index - 1]!, step)
    if (found === undefined) throw new Error(`step ${index} was not found again`)
    named.push(index === 0 ? step : found)
  }
  if (loop === undefined || loop === behaviour.length - 1) return { ...finding, behaviour: named }
  const closing = await stepAfter(behaviour.at(-1)!, behaviour[loop]!)
  if (closing === undefined && !(await spec.describe()).view) throw new Error("the loop was not found again")
  const back = closing === undefined
    ? `no step leads back to state ${loop} itself: TLC closes the loop at a state with the same VIEW`
    : `the step back to state ${loop} is ${callText(closing)}`
  return { ...finding, behaviour: named, detail: [back, ...detail] }
}
