/** Random runs of real replicas: `fuzz --level runtime` runs many, shrinks the first that fails, and tells its story. */
import type * as fc from "fast-check"
import { serverIds } from "../../../models/scenarios/cluster/Cluster.ts"
import { firstFailure } from "../../fuzz/firstFailure.ts"
import { add } from "../../fuzz/Richness.ts"
import type { Richness } from "../../fuzz/Richness.ts"
import type { Violation } from "../../fuzz/Run.ts"
import { plans } from "./Plan.ts"
import type { Plan } from "./Plan.ts"
import { missedGates } from "./Richness.ts"
import { runPlan } from "./Run.ts"
import type { FinishedRun } from "./Run.ts"

export interface FuzzOptions<R> {
  /** The cluster's size; the richness is asked for from 3 on. */
  readonly servers: number
  /** A batch that misses a coverage gate makes up to `maxRounds` times as many; the result has the actual number. */
  readonly runs: number
  /** A whole number; the same seed gives the same runs. */
  readonly seed: number
  /** Of a failure: straight to the shrunk run. */
  readonly path?: string | undefined
  /** False: a failure is shown as it was found, which is sooner. */
  readonly shrink?: boolean
  /** Told now and then how far it is. */
  readonly onProgress?: (progress: { readonly runs: number; readonly steps: number }) => void
  /** Ends it early, with what was done so far. */
  readonly signal?: AbortSignal | undefined
  /** Given each run when it is over, with its number, from 0: for traces and histories. */
  readonly onRun?: (run: R, number: number) => void
}

export interface RuntimeFuzzOptions extends FuzzOptions<FinishedRun> {
  /** All runs are in this one; absent: each has its own. */
  readonly weather?: string | undefined
}

export interface RuntimeFuzzFailure extends Violation {
  readonly seed: number
  /** False: the run was done again, and violated nothing. */
  readonly isReproducible: boolean
  /** For `RuntimeFuzzOptions.path`, with the same servers and runs; absent when no run can show it again. */
  readonly path?: string
  /** The plan, and what happened last; "" when no run can show it again, or it was the richness that failed. */
  readonly story: string
}

export interface RuntimeFuzzResult {
  readonly servers: number
  readonly runs: number
  readonly steps: number
  /** By the clock on the wall, everything included but shrinking. */
  readonly stepsPerSecond: number
  /** Seconds of virtual time. */
  readonly virtualSeconds: number
  readonly richness: Richness
  /** Stopped by the signal. */
  readonly interrupted: boolean
  readonly failure?: RuntimeFuzzFailure
}

/** Milliseconds of virtual time in which faults happen. */
export const duration = 3000

/** Runs after which it is told how far it is. */
const runsPerReport = 10

/** What there is to know of a run, whatever it simulates. */
interface Ran {
  readonly violation: Violation | undefined
  readonly counts: Richness
  /** What happened last, in words. */
  readonly story: string
  /** Milliseconds of virtual time. */
  readonly time: number
}

/** A kind of runs. */
export interface Kind<P extends Plan, R extends Ran> {
  readonly plans: (servers: number) => fc.Arbitrary<P>
  readonly run: (plan: P) => R
  readonly steps: (ran: R) => number
  /** What has happened too rarely in so many runs and steps, in words. */
  readonly missed: (counts: Richness, runs: number, steps: number) => ReadonlyArray<string>
  /** What its plans have besides the usual, in words. */
  readonly more?: (plan: P) => ReadonlyArray<string>
}

/** Runs of one kind and cluster size, up to the first failure. A violation doesn't reject the promise. */
export const fuzzKind = async <P extends Plan, R extends Ran>(kind: Kind<P, R>, options: FuzzOptions<R>): Promise<RuntimeFuzzResult> => {
  const { onRun, path, runs, seed, servers, shrink, signal } = options
  const richness: Richness = {}
  let steps = 0
  let time = 0
  let done = 0

  const { failure, interrupted, seconds } = await firstFailure({
    plans: kind.plans(servers),
    run: kind.run,
    runs, seed, path, shrink, signal,
    isCovered: () => kind.missed(richness, done, steps).length === 0,
    onRun: (run, number) => {
      onRun?.(run, number)
      done++
      steps += kind.steps(run)
      time += run.time
      add(richness, run.counts)
      if ((number + 1) % runsPerReport === 0) options.onProgress?.({ runs: number + 1, steps })
    }
  })
  const stepsPerSecond = Math.round(steps / Math.max(0.001, seconds))
  const result = { servers, runs: done, steps, stepsPerSecond, virtualSeconds: time / 1000, richness, interrupted }
  if (failure !== undefined) {
    const { plan, ran, violation, ...how } = failure
    const story = how.isReproducible ? `${[...planText(plan), ...kind.more?.(plan) ?? []].join("\n")}\n\n${ran.story}` : ""
    return { ...result, failure: { ...violation, seed, ...how, story } }
  }
  const missed = interrupted ? [] : kind.missed(richness, done, steps)
  return missed.length === 0
    ? result
    : { ...result, failure: { property: "Richness", detail: missed.join("; "), seed, isReproducible: true, story: "" } }
}

/** Runs of one group of replicas. */
export const fuzzRuntime = (options: RuntimeFuzzOptions): Promise<RuntimeFuzzResult> =>
  fuzzKind({
    plans: (servers) => plans(servers, duration, options.weather),
    run: runPlan,
    steps: ({ steps }) => steps.length,
    missed: (counts, runs, steps) => options.servers < 3 ? [] : missedGates(counts, runs, steps, options.weather)
  }, options)

/** The plan in words. */
const planText = ({ clients, duration, faults, network, seed, servers, settings, tape, ...more }: Plan): ReadonlyArray<string> => {
  const { maxRaftStateBytes, sessionTimeout } = more
  const { delay, lossPercent, repeatPercent, slowPercent, slowest } = network
  return [
    `${serverIds(servers).join(" ")}; ${clients} clients; ${duration} ms; seed of timeouts, delays and requests ${seed}`,
    `settings ${JSON.stringify({ ...settings, maxRaftStateBytes, sessionTimeout })}`,
    `network: delays ${delay.join(" to ")} ms, ${slowPercent} % up to ${slowest} ms, ${lossPercent} % lost, `
    + `${repeatPercent} % repeated`,
    `departures from the usual schedule: ${tape.length === 0 ? "none" : tape.join(" ")}`,
    ...faults.length === 0 ? ["no faults"] : faults.map(({ at, lasts, type, ...how }) =>
      `fault at ${at.toFixed(3)} for ${lasts.toFixed(3)} ms: ${type} ${JSON.stringify(how)}`
    )
  ]
}
