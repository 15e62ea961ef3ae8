/** A mismatch in words: its title, and the lines that follow the behaviour. */
import { amount } from "../../pages/text.ts"
import { changeText, labelText, stepOf } from "../finding/index.ts"
import { refusal } from "../spec/index.ts"
import type { Edge, Spec } from "../spec/index.ts"
import type { Machine } from "../twin/index.ts"
import { changes, numberOf, show, valueOf } from "../values/index.ts"
import type { Comparison } from "./Comparison.ts"
import { differences } from "./differences.ts"
import type { CodeStep, Mismatch, Steps } from "./Matcher.ts"
import type { Projection } from "./Projection.ts"

export type Explanation = Pick<Comparison, "detail" | "only" | "property" | "title">

export interface Sides<S extends object> {
  readonly spec: Spec
  readonly code: Machine<S>
  readonly projection: Projection<S>
  readonly refines: boolean
}

/** The differences of the closest pair of a module's state and a state of the code. */
const closest = (candidates: ReadonlyArray<readonly [number, number]>): ReadonlyArray<string> =>
  candidates.map(([ofSpec, ofCode]) => differences(valueOf(ofSpec), valueOf(ofCode)))
    .sort((a, b) => a.length - b.length)[0] ?? []

const effect = (before: number, after: number): ReadonlyArray<string> =>
  before === after
    ? ["  no compared variable changes"]
    : changes(valueOf(before), valueOf(after)).map((change) => `  ${changeText(change)}`)

const under = (heading: string, lines: ReadonlyArray<string>): ReadonlyArray<string> =>
  lines.length === 0 ? [] : [heading, ...lines]

const onlyInCode = async <S extends object>(
  { projection, refines, spec }: Sides<S>,
  { from, ofSpec }: Steps,
  { label, to }: CodeStep
): Promise<Explanation> => {
  const target = projection.ofCode(to)
  const against = (edges: ReadonlyArray<Edge>) => closest(edges.map((edge) => [projection.ofSpec(edge.to), target]))
  if (from === undefined) {
    const detail = under("the specification's closest initial state differs in:", against(ofSpec))
    return { title: "the code has an initial state that the specification lacks", only: "code", detail }
  }
  const call = labelText(label)
  const here = projection.ofSpec(from.spec)
  const namesakes = ofSpec.filter((edge) => edge.label === label)
  if (namesakes.length > 0) {
    const heading = `then ${call}${namesakes.length === 1 ? "" : ", against the specification's closest outcome"}:`
    return { title: `${call} leads to a different state in the code`, detail: [heading, ...against(namesakes)] }
  }
  const { action, args } = stepOf(label, {})
  const detail = [`then ${call}, in the code:`, ...effect(here, target)]
  if (refines && await spec.whyNot(from.spec, action, args) === undefined) {
    detail.push(...under("the specification's closest step differs in:", against(ofSpec)))
    return { title: `${call} is not a step of ${spec.name}`, only: "code", detail }
  }
  const isOutnamed = action === "Next" && ofSpec.length > 0
  detail.push(
    isOutnamed
      ? "  in this state, each step of the specification has another name"
      : await refusal(spec, from.spec, action, args)
  )
  const alias = ofSpec.find((edge) => target !== here && projection.ofSpec(edge.to) === target)
  if (alias !== undefined) detail.push(`  the specification reaches the same state by ${labelText(alias.label)}`)
  if (target === here && to !== from.code) {
    detail.push("  the step changes only what toSpec leaves out, which needs the option refines")
  }
  return { title: `the code takes ${call}, and the specification cannot`, only: "code", detail }
}

const onlyInSpec = <S extends object>(
  { code, projection }: Sides<S>,
  { from, ofCode }: Steps,
  { label, to }: Edge
): Explanation => {
  const only = "specification"
  const target = projection.ofSpec(to)
  const against = (steps: ReadonlyArray<CodeStep>) => closest(steps.map((step) => [target, projection.ofCode(step.to)]))
  if (from === undefined) {
    const detail = under("the code's closest initial state differs in:", against(ofCode))
    return { title: "the specification has an initial state that the code lacks", only, detail }
  }
  const call = labelText(label)
  const { action } = stepOf(label, {})
  const namesakes = ofCode.filter((step) => step.label === label)
  const reason = !code.names.includes(action)
    ? [`  the code has no action ${action}`]
    : namesakes.length === 0
    ? [`  in the code, ${call} is not enabled here`]
    : under("the code's closest outcome differs in:", against(namesakes))
  const detail = [`then ${call}, in the specification:`, ...effect(projection.ofSpec(from.spec), target), ...reason]
  return { title: `the specification takes ${call}, and the code does not`, only, detail }
}

export const explain = async <S extends object>(
  sides: Sides<S>,
  steps: Steps,
  mismatch: Mismatch
): Promise<Explanation> => {
  switch (mismatch.kind) {
    case "code":
      return onlyInCode(sides, steps, mismatch.step)
    case "specification":
      return onlyInSpec(sides, steps, mismatch.edge)
    case "count": {
      const { inCode, inSpec, label } = mismatch
      const title = `${labelText(label)} leads to one state ${amount(inSpec, "time")} in the specification, `
        + `and ${amount(inCode, "time")} in the code`
      return { title, only: inCode > inSpec ? "code" : "specification" }
    }
    case "property":
      return { title: `${mismatch.property} of ${sides.spec.name} is false`, property: mismatch.property }
  }
}

/** Two states of one side that correspond to a single state of the other. */
export const explainMerge = (side: "code" | "specification", first: object, second: object): Explanation => {
  const title = `two states of the ${side} are one state of the ${side === "code" ? "specification" : "code"}`
  const heading = `from an earlier state of the ${side}, this one differs in:`
  try {
    return { title, only: side, detail: [heading, ...effect(numberOf(first), numberOf(second))] }
  } catch {
    // A machine's own states need not be values.
    return { title, only: side, detail: [show(first), show(second)] }
  }
}
