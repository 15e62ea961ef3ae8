/** A finding as plain text, and the phrases that the tools and the page share. */
import { amount, grouped, printable } from "../../pages/text.ts"
import { changes, show } from "../values/index.ts"
import type { Change } from "../values/index.ts"
import { stepOf } from "./Finding.ts"
import type { Counts, Finding, Step, Witness } from "./Finding.ts"

/** The text shows the initial state and so many of the last steps. The page, JSON and ITF have every step. */
const shownSteps = 50
/** So many characters of a witness's last state are shown. */
const shownState = 200

export const callText = ({ action, args }: Pick<Step, "action" | "args">): string =>
  args.length === 0 ? action : `${action}(${args.map((arg) => show(arg)).join(", ")})`

export const labelText = (label: number): string => callText(stepOf(label, {}))

export const changeText = ({ after, before, path }: Change): string => {
  if (before === undefined) return `${path}: added ${show(after)}`
  return after === undefined ? `${path}: removed ${show(before)}` : `${path}: ${show(before)} -> ${show(after)}`
}

/** The changes from the specification's state to that of `other`, such as "code" or "log", a line each. */
export const differenceLines = (found: ReadonlyArray<Change>, other: string): ReadonlyArray<string> => {
  const shown = (value: unknown) => value === undefined ? "nothing" : show(value)
  return found.map(({ after, before, inSet, path }) => {
    if (!inSet) return `  ${path}: specification ${shown(before)}, ${other} ${shown(after)}`
    return before === undefined
      ? `  ${path}: only the ${other} has ${show(after)}`
      : `  ${path}: only the specification has ${show(before)}`
  })
}

const countText = ([noun, n]: readonly [string, number]): string =>
  noun === "depth" ? `depth ${grouped(n)}` : `${grouped(n)} ${n === 1 ? noun.replace(/s\b/, "") : noun}`

/** `1 state, 2,000 edges, depth 7`. */
export const countsText = (counts: Counts): string => Object.entries(counts).map(countText).join(", ")

export const loopText = ({ behaviour = [], loop }: Finding): string | undefined => {
  if (loop === undefined) return undefined
  return loop === behaviour.length - 1
    ? `the behaviour stays in state ${loop} forever`
    : `the behaviour returns to state ${loop}, and repeats forever`
}

/** The line on how the states were searched. */
export const methodLines = ({ method }: Finding): ReadonlyArray<string> => {
  if (method === undefined) return []
  const { collisionChance, hashBits, kind, maxDepth, seed } = method
  const parts = [
    ...maxDepth === undefined ? [] : [`at most ${amount(maxDepth, "step")} deep`],
    ...seed === undefined ? [] : [`seed ${seed}`],
    ...hashBits === undefined ? [] : [`${hashBits}-bit hashes`],
    ...collisionChance === undefined ? [] : [`chance of a collision about ${collisionChance.toExponential(0)}`]
  ]
  if (kind === "exhaustive" && parts.length === 0) return []
  return [`search: ${[kind === "walks" ? "random walks" : kind, ...parts].join(", ")}`]
}

/** What the step at `index` changes. */
export const changesAt = ({ behaviour = [], firstIndex }: Finding, index: number): ReadonlyArray<Change> =>
  changes(behaviour[index - 1]!.state, behaviour[index]!.state, "", firstIndex)

const wholeState = (state: object): ReadonlyArray<string> =>
  Object.entries(state).map(([name, value]) => `${name} = ${show(value)}`).sort()

const behaviourLines = (finding: Finding): ReadonlyArray<string> => {
  const { behaviour = [] } = finding
  const firstShown = behaviour.length > shownSteps + 2 ? behaviour.length - shownSteps : 0
  return behaviour.flatMap((step, index) => {
    if (index > 0 && index < firstShown) return index === 1 ? [`  … steps 1 to ${firstShown - 1} are not shown`] : []
    const lines = index <= firstShown ? wholeState(step.state) : changesAt(finding, index).map(changeText)
    return [`${String(index).padStart(3)} ${callText(step)}`, ...lines.map((line) => `      ${line}`)]
  })
}

/** Two lines, so that the verdict stays in view: the steps, and the state that they reach. */
export const witnessLines = ({ behaviour, property }: Witness): ReadonlyArray<string> => {
  const steps = behaviour.slice(1)
  const calls = [...steps.length > shownSteps ? ["…"] : [], ...steps.slice(-shownSteps).map(callText)]
  const when = steps.length === 0 ? "in an initial state" : `after ${amount(steps.length, "step")}: ${calls.join(", ")}`
  const state = wholeState(behaviour.at(-1)!.state).join(", ")
  const shown = state.length > shownState ? `${state.slice(0, shownState).toWellFormed()} …` : state
  return [`witness: ${property} is true ${when}`, `      ${shown}`]
}

/** The verdict, then each step with what it changes, then what is wrong. */
export const textOf = (finding: Finding): string => {
  const { counts, detail = [], notes = [], title, verdict, witnesses = [] } = finding
  const counted = countsText(counts)
  const loop = loopText(finding)
  return [
    `${verdict}: ${title}${counted === "" ? "" : ` (${counted})`}`,
    ...methodLines(finding),
    ...behaviourLines(finding),
    ...(loop === undefined ? [] : [`    ${loop}`]),
    ...detail.flatMap((line) => line.split("\n")),
    ...witnesses.flatMap(witnessLines),
    ...notes.map((note) => `note: ${note}`)
  ].map(printable).join("\n")
}
