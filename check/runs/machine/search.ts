/** Runs plans until one fails, shrinks it, and judges whether the runs have met enough to pass. */
import * as fc from "fast-check"
import { randomInt } from "node:crypto"
import { setImmediate } from "node:timers/promises"
import { unstableKeysOf, unstableKeysText } from "../../../src/replica/state/unstableKeys.ts"
import { runDetailsOf } from "../../tools/support/fastCheck.ts"
import { Audit } from "./Audit.ts"
import type { AnyMachine } from "./Audit.ts"
import { countsOf, shortfall } from "./coverage.ts"
import { Finding } from "./Finding.ts"
import { modulePathOf, replayInFreshProcess } from "./freshProcess.ts"
import { Model } from "./Model.ts"
import type { Subject } from "./Model.ts"
import type { SimulateOptions, SimulationResult } from "./options.ts"
import { machinePlans } from "./plans.ts"
import type { MachinePlan } from "./plans.ts"
import { failureError, undecidedError } from "./report.ts"
import type { Failure } from "./report.ts"
import { runAlone, runOnCluster } from "./runs.ts"
import { previousOf, validate } from "./validate.ts"

/** The most plans that shrinking tries. The limits are counts, so a seed gives the same report on every computer. */
const shrinkLimit = { alone: 5000, onCluster: 150 }

/** Runs a plan on a cluster if `count` is given, and otherwise on the model alone. */
const failureOf = (
  subject: Subject,
  plan: MachinePlan,
  count?: (what: string, n?: number) => void,
  model = new Model(subject)
): Failure | undefined => {
  try {
    if (count === undefined) runAlone(subject, plan, model)
    else runOnCluster(subject, plan, model, count)
  } catch (finding) {
    if (!(finding instanceof Finding)) throw finding
    return { finding, applications: model.applications, plan: count === undefined ? undefined : plan }
  }
  const { length } = model.applications
  const met = { ...model.counts, commands: length, runs: 1, emptyRuns: length === 0 ? 1 : 0 }
  for (const [what, n] of Object.entries(met)) count?.(what, n)
  return undefined
}

export const search = async (
  machine: AnyMachine,
  options: SimulateOptions<unknown, unknown>
): Promise<SimulationResult> => {
  validate(machine, options)
  const { commands, maxCommands = 50, runs = 20, seed = randomInt(2 ** 31), signal } = options
  const modulePath = modulePathOf(options.module)
  const previous = await previousOf(machine, options)
  const keys = unstableKeysOf(machine.state).filter(({ isCertain }) => isCertain)
  if (keys.length > 0) {
    const finding = new Finding("Deterministic", unstableKeysText(keys))
    throw failureError(machine.name, seed, { finding, applications: [], plan: undefined })
  }
  const subject: Subject = {
    ...options,
    current: new Audit(machine),
    previous: previous && new Audit(previous.machine)
  }
  const counts = new Map<string, number>()
  const met = (what: string): number => counts.get(what) ?? 0
  const count = (what: string, n = 1): void => void counts.set(what, met(what) + n)

  // The latest failure is kept, because one that depends on a variable outside the state may not come again.
  let failure: Failure | undefined
  let shrinks = 0
  /** The run with the most changes, which a fresh process replays. */
  let busiest: Model | undefined
  const holds = (plan: MachinePlan): boolean => {
    const isAlone = failure !== undefined && failure.plan === undefined
    if (failure !== undefined && ++shrinks > shrinkLimit[isAlone ? "alone" : "onCluster"]) {
      throw new fc.PreconditionFailure(true)
    }
    const model = new Model(subject)
    const found = failureOf(subject, plan, isAlone ? undefined : count, model)
    if (model.counts.changes > (busiest?.counts.changes ?? 0)) busiest = model
    if (found === undefined) return true
    if (failure !== undefined && found.finding.property !== failure.finding.property) return true
    const alone = isAlone ? undefined : failureOf(subject, plan)
    failure = alone?.finding.property === found.finding.property ? alone : found
    return false
  }

  const property = fc.asyncProperty(machinePlans(commands, previous?.commands, maxCommands), async (plan) => {
    await setImmediate()
    if (signal?.aborted === true) throw new fc.PreconditionFailure(true)
    return holds(plan)
  })
  const { errorInstance } = await runDetailsOf(property, { seed, numRuns: runs })
  if (failure !== undefined) throw failureError(machine.name, seed, failure)
  // An error that is no finding, such as one from `mayThrow`.
  if (errorInstance !== null) throw errorInstance
  const reason = shortfall(met, runs, previous !== undefined)
  if (reason !== undefined) throw undecidedError(machine.name, seed, reason)
  const result = { seed, runs, ...countsOf(met) }
  if (modulePath === undefined) return { ...result, commandsInFreshProcess: 0 }
  const fresh = await replayInFreshProcess(modulePath, subject, busiest!, signal)
  if (fresh === undefined) return { ...result, commandsInFreshProcess: busiest!.applications.length }
  throw typeof fresh === "string" ? undecidedError(machine.name, seed, fresh) : failureError(machine.name, seed, fresh)
}
