/** Explains why a line is not a step: by the fields that differ, or by the condition that is false. */
import { amount } from "../../pages/text.ts"
import { callText, labelText, stepOf } from "../finding/index.ts"
import type { Finding } from "../finding/index.ts"
import { agrees } from "../seen/index.ts"
import { refusal } from "../spec/index.ts"
import type { Spec } from "../spec/index.ts"
import { behaviourOf } from "./Candidates.ts"
import type { Way } from "./Candidates.ts"
import type { Entry } from "./Line.ts"
import type { Steps } from "./Steps.ts"

/** The number of steps that are compared to find the nearest, and of calls that are listed. */
const [maxCompared, maxListed] = [2_000, 5]

export const hasArguments = ({ label }: Way, args: ReadonlyArray<unknown>): boolean => {
  if (args.length === 0) return true
  const own = stepOf(label, {}).args
  return args.length <= own.length && args.every((arg, k) => agrees(arg, own[k]))
}

type Explanation = Required<Pick<Finding, "behaviour" | "detail">>

export const wrongStart = (ways: ReadonlyArray<Way>, { seen }: Entry): Explanation => {
  const [way, lines] = seen.nearest(ways.slice(0, maxCompared), ({ state }) => state, "log")
  return { behaviour: behaviourOf(way), detail: [`the log starts in another state${among(ways)}:`, ...lines] }
}

/** `ways` are the candidates before the line. */
export const wrongStep = async (
  spec: Spec,
  steps: Steps,
  ways: ReadonlyArray<Way>,
  entry: Entry
): Promise<Explanation> => {
  const { action, args, place, seen } = entry
  const unmoved = new Set(action === undefined && args.length === 0 ? ways.slice(0, maxCompared) : [])
  const matching = [...unmoved]
  const labels = new Set<number>()
  for await (const batch of steps.after(ways, action, place)) {
    for (const way of batch) {
      labels.add(way.label)
      if (matching.length < 2 * maxCompared && hasArguments(way, args)) matching.push(way)
    }
  }
  if (matching.length > 0) {
    const [way, lines] = seen.nearest(matching, ({ state }) => state, "log")
    const [before, call] = unmoved.has(way) ? [way, "no step"] : [way.before!, labelText(way.label)]
    const heading = action === undefined
      ? `then no step leads to the logged state; the nearest is ${call}`
      : `then ${call} leads to another state`
    return { behaviour: behaviourOf(before), detail: [`${heading}${among(ways)}:`, ...lines] }
  }
  const possible = [...labels].slice(0, maxListed).map(labelText).join(", ") + (labels.size > maxListed ? ", …" : "")
  return {
    behaviour: behaviourOf(ways[0]!),
    detail: [
      `then ${callText({ action: action ?? "a step with the arguments ", args })} is not enabled${among(ways)}:`,
      ...action === undefined ? [] : [await refusal(spec, ways[0]!.state, action, args)],
      ...labels.size === 0 ? [] : [`  enabled: ${possible}`]
    ]
  }
}

const among = (ways: ReadonlyArray<Way>): string =>
  ways.length === 1 ? "" : ` (${amount(ways.length, "candidate state")}; the path to one is shown)`
