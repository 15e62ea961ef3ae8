/**
 * The playground's model checker: explores one state space after the other, until one contains the goal. Models without
 * a goal get every check of `lockstep explore`, and then that of `--liveness`.
 */
import type { Server } from "../../../src/raft/Server.ts"
import { modelOfRun } from "../../models/scenarios/runner/ModelRun.ts"
import { begin } from "../../models/scenarios/runner/Stepper.ts"
import type { Moment } from "../../models/scenarios/runner/Stepper.ts"
import type { RaftSpec } from "../../models/table/Table.ts"
import { explore } from "../../tools/explorer/Explore.ts"
import type { Options, Result } from "../../tools/explorer/Result.ts"
import type { OfferedModel } from "../Data.ts"
import { checkProgress, progressOf } from "./checkProgress.ts"
import { followTrace } from "./followTrace.ts"
import { goals } from "./goals.ts"
import { runTo } from "./Run.ts"
import { counted, statesOf } from "./Search.ts"
import type { Coverage, Exploration, Found, Goal, Outcome, Request } from "./Search.ts"
import { after, spaceOfModel, spacesFrom } from "./Space.ts"
import type { Space } from "./Space.ts"
import { outcomeOf } from "./verdict.ts"

type AnyResult = Result<unknown, unknown, unknown>

/** Bytes. A model of the table is finite and must fit; the future of any other moment often is far larger. */
const memoryLimits = { model: 2 ** 29, moment: 2 ** 25, sample: 2 ** 22 }

/** Some models of the zoo are far too large to finish. They show their bugs early, so their first states are the bound. */
const isSampled = ({ distinct, isForBug }: OfferedModel): boolean => isForBug === true && distinct === undefined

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
const explored = async (space: Space, options: Options): Promise<[Space, AnyResult]> => {
  const { result } = await explore(space.model, options)
  const kinds = new Set(result.violations.map(({ kind }) => kind))
  if (!kinds.has("dead") || kinds.has("property") || kinds.has("crash")) return [space, result]
  const { dead: _, ...model } = space.model
  const { result: unpruned } = await explore(model, options)
  const dead = result.violations.filter(({ kind }) => kind === "dead")
  return [{ ...space, model }, { ...unpruned, violations: [...unpruned.violations, ...dead] }]
}

/** The result of a model's checks, except that of progress. No invariant is violated. */
const judged = ({ broken, spec }: Space, { complete, violations }: AnyResult): Partial<Exploration> => {
  const unreached = violations.flatMap(({ kind, name }) => kind === "unreached" ? [name] : [])
  const [dead] = violations.filter((each) => each.kind === "dead")
  if (broken !== undefined) return { status: "broken opening" }
  if (unreached.length > 0) {
    const finding = `The model never reaches ${unreached.join(", ")}. With the correct rules it does, `
      + "so the invariants may hold only because less happens."
    return { status: "unreached", findings: [finding] }
  }
  if (dead !== undefined) {
    const { type } = dead.message as { readonly type: string }
    const finding = `The rule Dead says that ${dead.actor} ignores a message of type ${type} for ever, which is false.`
    return { status: "wrongly ignored", findings: [finding] }
  }
  return { status: !complete ? "memory limit" : progressOf(spec!) === "required" ? "waiting" : "complete" }
}

/** The explorer calls an action even if it has no budget, but never takes its step. Its rule does not count as run. */
const coveredActions = ({ model: { actions, root } }: Space, { skip }: Coverage): Space["model"]["actions"] =>
  actions.map((action) =>
    action.spends !== undefined && root.left[action.spends] === 0
      ? { ...action, outcomes: (actor) => skip(() => action.outcomes(actor)) }
      : action
  )

const openingFindings = ({ broken }: Space): ReadonlyArray<string> =>
  broken === undefined ? [] : [`With these rules, ${broken}. The search started before that step.`]

/** The steps from `start` to the end of the trace. */
const counterexample = (
  space: Space,
  { name, trace }: { readonly name: string; readonly trace: Parameters<typeof followTrace>[1] },
  { explorations, isGoal, start }: Pick<Found, "explorations"> & { readonly isGoal: boolean; readonly start: Moment }
): Found => {
  const end = followTrace(space, trace)
  if (!isGoal && !end.violated.includes(name)) throw new Error(`the counterexample to ${name} could not be replayed`)
  const commands = runTo(end).commands.slice(start.depth)
  const finding = isGoal ? "The goal is reached" : `${name} is violated`
  const summary = `${finding} after ${counted(commands.length, "step")}; ${statesOf(explorations)} searched.`
  return { verdict: "found", name, start: runTo(start), commands, summary, explorations }
}

/**
 * `report` receives the explorations so far, several times a second. `probes` tells which rules have run; without it,
 * no change is approved. Throws if a rule throws.
 */
export const runSearch = async (
  request: Request,
  report: (explorations: ReadonlyArray<Exploration>) => void,
  probes?: Coverage
): Promise<Outcome> => {
  const { bounds, from, goal, memory } = request
  const here: Moment | undefined = "setup" in from ? after(begin(from.setup), from.commands) : undefined
  const spaces = "setup" in from ? spacesFrom(here!, bounds) : from.values().map(spaceOfModel)
  const cover: Coverage["cover"] = probes?.cover ?? (async (run) => run())
  const explorations: Array<Exploration> = []
  const waiting = new Map<number, RaftSpec>()
  for (const whole of spaces) {
    const spec = goal === undefined ? whole.spec : undefined
    const isAsListed = whole.spec !== undefined && whole.broken === undefined
    const isSample = isAsListed && isSampled(whole.spec!)
    const properties = propertiesFor(whole, goal, here?.violated ?? [])
    const actions = probes === undefined ? whole.model.actions : coveredActions(whole, probes)
    const model = { ...whole.model, actions, properties, mustReach: spec && isAsListed ? whole.model.mustReach : [] }
    const about = { name: whole.name, bounds: whole.bounds, findings: openingFindings(whole) }
    const now = (states: number, depth: number, status: Exploration["status"]): Exploration => ({
      ...about,
      states,
      depth,
      status,
      ...(spec && { progress: progressOf(spec) })
    })
    report([...explorations, now(0, 0, "running")])
    // The rules that make the initial state are checked with it. Those of the opening run on one path only.
    if (spec !== undefined) await cover(() => modelOfRun({ ...spec, root: [] }))
    const [space, result] = await cover(() =>
      explored(
        { ...whole, model },
        {
          memory: memory ?? memoryLimits[isSample ? "sample" : isAsListed ? "model" : "moment"],
          progressInterval: 100,
          onProgress: ({ level, states }) => report([...explorations, now(states, level, "running")])
        }
      )
    )
    const { complete, depth, distinct, violations } = result
    // An opening, or a restart that prepares the search, has steps that the explorer has not seen.
    const early = space.root.violated.filter((name) => properties.some((each) => each.name === name))
      .map((name) => ({ name, trace: [] }))
    const seen = violations.filter((each) => each.kind === "property")
    const [violation] = here === undefined ? [...seen, ...early] : [...early, ...seen]
    if (violation !== undefined) {
      explorations.push(now(distinct, depth, "found"))
      const isGoal = goal !== undefined && "reaches" in goal
      return counterexample(space, violation, { explorations, isGoal, start: here ?? space.root })
    }
    const crash = violations.find((each) => each.kind === "crash")
    if (crash !== undefined) throw new Error(crash.error)
    if (spec?.layer === "raft" && progressOf(spec) === "required" && complete) waiting.set(explorations.length, spec)
    const status = whole.broken !== undefined ? "broken opening" : complete ? "partial" : "memory limit"
    explorations.push({
      ...now(distinct, depth, status),
      ...(isSample && !complete && { bounds: `${whole.bounds}, only the first ${counted(distinct, "state")}` }),
      ...(spec && judged(space, { ...result, complete: complete || isSample }))
    })
  }
  // Progress comes last, because a violated invariant says more. The smallest model has the shortest run to show.
  for (const [n, spec] of [...waiting].toSorted(([a], [b]) => explorations[a]!.states - explorations[b]!.states)) {
    const before = explorations[n]!
    report(before.status === "waiting" ? explorations.with(n, { ...before, status: "running" }) : explorations)
    explorations[n] = await checkProgress(spec, before)
    if (explorations[n].status === "no progress") break
  }
  const ended = explorations.map((each): Exploration =>
    each.status === "waiting" ? { ...each, status: "partial" } : each
  )
  return outcomeOf(request, ended, probes?.coverage)
}
