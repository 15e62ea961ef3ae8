/** The playground's model checker: explores one state space after the other, until one contains the goal. */
import type { Server } from "../../../src/raft/Server.ts"
import { begin } from "../../models/Stepper.ts"
import type { Moment } from "../../models/Stepper.ts"
import { explore } from "../../tools/explorer/Explore.ts"
import type { Options, Result } from "../../tools/explorer/Result.ts"
import { followTrace } from "./followTrace.ts"
import { goals } from "./goals.ts"
import { runTo } from "./Run.ts"
import { counted, statesOf } from "./Search.ts"
import type { Exploration, Goal, Outcome, Request } from "./Search.ts"
import { after, spaceOfModel, spacesFrom } from "./Space.ts"
import type { Space } from "./Space.ts"

/** Bytes. A model of the table is finite and must fit; the future of a moment often is far larger. */
const memoryLimits = { model: 2 ** 29, moment: 2 ** 25 }

/** The properties whose violation ends the search. A goal to reach is the violation of its negation. */
const propertiesFor = (
  { model, root }: Space,
  goal: Goal | undefined,
  known: ReadonlyArray<string>
): Space["model"]["properties"] => {
  if (goal === undefined) return model.properties.filter(({ name }) => !known.includes(name))
  if ("violates" in goal) {
    const named = model.properties.filter(({ name }) => name === goal.violates)
    if (named.length === 0) throw new Error(`${goal.violates} is not an invariant of ${model.name}`)
    return named
  }
  if (root.kind !== "raft" || !Object.hasOwn(goals, goal.reaches)) throw new Error(`no goal ${goal.reaches} here`)
  const holds = (servers: ReadonlyArray<unknown>): boolean =>
    !goals[goal.reaches]!(servers as ReadonlyArray<Server>, [...root.down])
  return [{ reads: "actors" as const, name: goal.reaches, holds }]
}

/** The explorer discards messages that correct rules would ignore. If the rules react to one, it has to keep all. */
const explored = async (space: Space, options: Options): Promise<[Space, Result<unknown, unknown, unknown>]> => {
  const { result } = await explore(space.model, options)
  const { dead, ...unpruned } = space.model
  const isUnsound = result.violations.length > 0 && result.violations.every(({ kind }) => kind === "dead")
  return dead !== undefined && isUnsound ? explored({ ...space, model: unpruned }, options) : [space, result]
}

const withoutFinding = (goal: Goal | undefined, explorations: ReadonlyArray<Exploration>): Outcome => {
  const nothing = goal === undefined
    ? "no violation"
    : "violates" in goal ? `no violation of ${goal.violates}` : "no way to the goal"
  const states = statesOf(explorations)
  if (explorations.some(({ status }) => status !== "complete")) {
    const summary = `Undecided: the search reached its memory limit. It found ${nothing} in the first ${states}.`
    return { verdict: "undecided", summary, explorations }
  }
  const bounds = explorations.map((each) => each.bounds).join("; or ")
  const summary = `The search is complete: there is ${nothing} in ${states}, within these bounds: ${bounds}.`
  return { verdict: "exhausted", summary, explorations }
}

/** `report` receives the explorations so far, several times a second. Throws if a rule throws. */
export const runSearch = async (
  { bounds, from, goal, memory }: Request,
  report: (explorations: ReadonlyArray<Exploration>) => void
): Promise<Outcome> => {
  const here: Moment | undefined = "setup" in from ? after(begin(from.setup), from.commands) : undefined
  const spaces = "setup" in from ? spacesFrom(here!, bounds) : from.values().map(spaceOfModel)
  const explorations: Array<Exploration> = []
  for (const whole of spaces) {
    const properties = propertiesFor(whole, goal, here?.violated ?? [])
    const model = { ...whole.model, properties, mustReach: [] }
    const now = (states: number, depth: number, status: Exploration["status"]): Exploration =>
      ({ name: whole.name, bounds: whole.bounds, states, depth, status })
    report([...explorations, now(0, 0, "running")])
    const [space, { complete, depth, distinct, violations }] = await explored({ ...whole, model }, {
      memory: memory ?? memoryLimits[here === undefined ? "model" : "moment"],
      progressInterval: 100,
      onProgress: ({ level, states }) => report([...explorations, now(states, level, "running")])
    })
    // A restart that prepares the search is a step too, and the explorer has not seen it.
    const early = here && space.root.violated.find((name) => properties.some((each) => each.name === name))
    const violation = early ? { name: early, trace: [] } : violations.find((each) => each.kind === "property")
    const crash = violations.find((each) => each.kind === "crash")
    if (violation === undefined && crash !== undefined) throw new Error(crash.error)
    explorations.push(now(distinct, depth, violation !== undefined ? "found" : complete ? "complete" : "memory limit"))
    if (violation === undefined) continue

    const { name, trace } = violation
    const end = followTrace(space, trace)
    const isGoal = goal !== undefined && "reaches" in goal
    if (!isGoal && !end.violated.includes(name)) throw new Error(`the counterexample to ${name} could not be replayed`)
    const start = here ?? space.root
    const commands = runTo(end).commands.slice(start.depth)
    const finding = isGoal ? "The goal is reached" : `${name} is violated`
    const summary = `${finding} after ${counted(commands.length, "step")}; ${statesOf(explorations)} searched.`
    return { verdict: "found", name, start: runTo(start), commands, summary, explorations }
  }
  return withoutFinding(goal, explorations)
}
