/** Grades the stage `sessions`: searches for a run in which the student's store fails, and shrinks it. */
import { Random } from "../../support/Random.ts"
import type { Adapter } from "../adapter/Adapter.ts"
import { beginning } from "../campaign/finding.ts"
import { defaults, type Options } from "../campaign/Report.ts"
import { blame } from "./blame.ts"
import { traceHelpers } from "./helpers.ts"
import { type Met, nothingMet, situations } from "./met.ts"
import { findingOf, type StoreFinding, type StoreGrade } from "./report.ts"
import { schedule } from "./schedule.ts"
import { RaftProblem } from "./Servers.ts"
import { type Failure, failureOf, shrinkRun } from "./shrinkRun.ts"
import type { Store } from "./Store.ts"
import { type StoreMove, StoreRun } from "./StoreRun.ts"

export interface StoreOptions extends Pick<Options, "runs" | "seed" | "signal"> {
  /** Whether to end a method that does not return. */
  readonly hasWatchdog?: boolean | undefined
}

const shortTimeline = 12
const furtherRuns = 60
const furtherFindings = 4

/** `raft` must allow restarts and compaction. The caller closes it. */
export const gradeStore = async (store: Store, raft: Adapter, options: StoreOptions = {}): Promise<StoreGrade> => {
  const { hasWatchdog = false, runs = defaults.runs, seed = defaults.seed, signal } = options
  traceHelpers(store)
  const begin = beginning(raft, signal)
  const random = new Random(seed)
  const summary = { runs: 0, ...nothingMet() }
  const played = async (raftSeed: number, moves: (run: StoreRun) => Iterable<StoreMove>): Promise<StoreRun> => {
    const setup = { servers: 3, seed: raftSeed, aside: [], judgesDeath: false }
    const run = new StoreRun(store, await begin(setup), hasWatchdog)
    await run.playAll(moves(run))
    return run
  }
  const explain = async (failing: StoreRun, failure: Failure): Promise<StoreFinding> => {
    // Each replay of a method that does not return would cost the watchdog's time.
    if (failing.timeline.halt?.isHang) return findingOf(failing, failure, failing.timeline.fault)
    const replay = (moves: ReadonlyArray<StoreMove>): Promise<StoreRun> => played(failing.raft.setup.seed, () => moves)
    const run = await shrinkRun(failing, failure, replay)
    const fault = run.timeline.fault ?? run.stuck?.fault
    const fewer = run.moves.filter(({ move }) => move !== "compact")
    const needsSnapshot = fewer.length < run.moves.length && failureOf(await replay(fewer)) === undefined
    const hasRestored = run.timeline.events.some(({ method }) => method === "Server.restore")
    return findingOf(run, failure, fault && blame(store, fault, needsSnapshot, hasRestored))
  }
  const randomRun = (number: number): Promise<StoreRun> =>
    played(random.below(2 ** 31), (run) => schedule(run, random, number))
  /** A long timeline gives way to a shorter one from the next runs, if that blames the same method. */
  const report = async (failing: StoreRun, failure: Failure): Promise<StoreGrade> => {
    let finding = await explain(failing, failure)
    let left = failing.timeline.halt ? 0 : furtherFindings
    for (let n = 0; n < furtherRuns && left > 0 && finding.timeline.length > shortTimeline; n++) {
      const run = await randomRun(summary.runs + n)
      if (failureOf(run) !== failure) continue
      left--
      const other = await explain(run, failure)
      if (other.method === finding.method && other.timeline.length < finding.timeline.length) finding = other
    }
    return { verdict: failure === "stuck" ? "incomplete" : "violated", seed, summary, finding }
  }
  const undecided = (reason: string): StoreGrade => ({ verdict: "undecided", reason, seed, summary })

  try {
    /** A fault that no client has noticed is reported only if no run shows more. */
    let faulty: StoreRun | undefined
    while (summary.runs < runs) {
      const run = await randomRun(summary.runs++)
      for (const name of Object.keys(situations) as Array<keyof Met>) summary[name] += run.met[name]
      const failure = failureOf(run)
      if (failure === "unknown") return undecided("the checker ran out of time on a history")
      if (failure === "fault") faulty ??= run
      else if (failure !== undefined) return await report(run, failure)
    }
    if (faulty !== undefined) return await report(faulty, "fault")
  } catch (error) {
    if (!(error instanceof RaftProblem)) throw error
    return undecided(`raft.ts has failed under the store: ${error.message}. --stage sessions uses the example's Raft`)
  }
  const missing = Object.entries(situations).find(([name]) => summary[name as keyof Met] === 0)
  return missing === undefined ? { verdict: "passed", seed, summary } : undecided(`the runs met no ${missing[1]}`)
}
