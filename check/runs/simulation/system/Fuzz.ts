/**
 * A batch of runs of the whole system: `fuzz --level system`. The runs take the profiles in turn, so that a small batch
 * has them all. The path of a failure is the run's number, followed by the numbers of the events that it does not need.
 */
import { NoSuchPath, runNumbers } from "../../fuzz/batch.ts"
import { add } from "../../fuzz/Richness.ts"
import type { Richness } from "../../fuzz/Richness.ts"
import { isUndecided } from "../../fuzz/Run.ts"
import type { Violation } from "../../fuzz/Run.ts"
import type { FuzzOptions, RuntimeFuzzFailure, RuntimeFuzzResult } from "../replicas/Fuzz.ts"
import { Chance } from "../rules/Chance.ts"
import { leastRuns, missedGates } from "./EventCoverage.ts"
import { planOf, planText, profiles } from "./Plan.ts"
import type { Epilogue, Profile, SystemPlan } from "./Plan.ts"
import { runSystemPlan } from "./Run.ts"
import type { SystemRun } from "./Run.ts"

export interface SystemFuzzOptions extends FuzzOptions<SystemRun> {
  /** The profile of all runs; by default they take turns. */
  readonly profile?: Profile | undefined
  /** The final fault of all runs; by default they take turns. */
  readonly epilogue?: Epilogue | undefined
  /** The memory of each search for a linearization; default 512 MiB. */
  readonly searchBytes?: number
}

/** The run's number, and the events that are left out. */
type Path = readonly [run: number, ...omitted: Array<number>]

const planAt = ({ epilogue, profile, seed, servers }: SystemFuzzOptions, [run, ...omitted]: Path): SystemPlan => {
  const all = profile === undefined ? profiles : [profile]
  const plan = planOf(all[run % all.length]!, Math.floor(run / all.length), servers, new Chance(seed, run), epilogue)
  return { ...plan, events: plan.events.filter((_, n) => !omitted.includes(n)) }
}

const runAt = (options: SystemFuzzOptions, path: Path): SystemRun =>
  runSystemPlan(planAt(options, path), options.searchBytes)

/** Lets signal handlers run. */
const yieldToEventLoop = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** Leaves out each event without which the run still violates the same property. */
const shrink = async (options: SystemFuzzOptions, run: number, { property }: Violation): Promise<Path> => {
  let path: Path = [run]
  for (const n of planAt(options, path).events.keys()) {
    await yieldToEventLoop()
    if (options.signal?.aborted === true) break
    const shorter: Path = [...path, n]
    if (runAt(options, shorter).violation?.property === property) path = shorter
  }
  return path
}

const failureAt = (options: SystemFuzzOptions, path: Path, { story, violation }: SystemRun): RuntimeFuzzFailure => ({
  ...violation!,
  seed: options.seed,
  path: path.join(":"),
  isReproducible: true,
  story: `${planText(planAt(options, path))}\n\n${story}`
})

/**
 * Runs up to the first violation, which does not reject the promise. An undecided run does not end the batch: without a
 * violation, the first such run is the batch's failure. Steps are frames of Raft messages.
 */
export const fuzzSystem = async (options: SystemFuzzOptions): Promise<RuntimeFuzzResult> => {
  const { epilogue, onProgress, onRun, profile, seed, servers, signal } = options
  const richness: Richness = {}
  const start = performance.now()
  let [runs, time, seconds] = [0, 0, 0]
  const result = (failure?: RuntimeFuzzFailure): RuntimeFuzzResult => {
    const steps = richness["messages"] ?? 0
    const stepsPerSecond = Math.round(steps / Math.max(0.001, seconds))
    const interrupted = signal?.aborted === true
    const counted = { servers, runs, steps, stepsPerSecond, virtualSeconds: time / 1000, richness, interrupted }
    return failure === undefined ? counted : { ...counted, failure }
  }
  if (options.path !== undefined) {
    const path = options.path.split(":").map(Number) as [number, ...Array<number>]
    const [run, ...omitted] = path
    const exists = Number.isSafeInteger(run) && omitted.every((n) => n < planAt(options, [run]).events.length)
    if (!exists) throw new NoSuchPath(options.path)
    const ran = runAt(options, path)
    return result(ran.violation && failureAt(options, path, ran))
  }
  let firstUndecided: RuntimeFuzzFailure | undefined
  const undecided = (): RuntimeFuzzFailure | undefined =>
    firstUndecided
    && { ...firstUndecided, detail: `${firstUndecided.detail} in ${richness["undecidedRuns"]} of ${runs} runs` }
  const missedSoFar = (): ReadonlyArray<string> =>
    profile === undefined && epilogue === undefined && runs >= leastRuns && servers >= 3 ? missedGates(richness) : []
  for (const run of runNumbers(options.runs, () => missedSoFar().length === 0)) {
    await yieldToEventLoop()
    if (signal?.aborted === true) return result(undecided())
    runs++
    const ran = runAt(options, [run])
    onRun?.(ran, run)
    add(richness, ran.counts)
    time += ran.time
    seconds = (performance.now() - start) / 1000
    onProgress?.({ runs, steps: richness["messages"] ?? 0 })
    if (ran.violation === undefined) continue
    if (isUndecided(ran.violation)) {
      add(richness, { undecidedRuns: 1 })
      firstUndecided ??= failureAt(options, [run], ran)
      continue
    }
    const path = options.shrink === false ? [run] as const : await shrink(options, run, ran.violation)
    const again = runAt(options, path)
    return result(
      again.violation === undefined
        ? { ...ran.violation, seed, isReproducible: false, story: "" }
        : failureAt(options, path, again)
    )
  }
  const missed = missedSoFar()
  if (missed.length === 0) return result(undecided())
  const detail = `never reached: ${missed.join(", ")}`
  return result({ property: "Richness", detail, seed, isReproducible: true, story: "" })
}
