/** Searches for a run in which the student's store fails, and shrinks it. */
import { setImmediate } from "node:timers/promises"
import { Random } from "../../support/Random.ts"
import { defaults, type Options } from "../campaign/Report.ts"
import { findingOf, functionFindingOf, type StoreFinding, type StoreGrade } from "./report.ts"
import { type Failure, failureOf, shrinkRun } from "./shrinkRun.ts"
import { type Run, type Stage, Undecided, type World } from "./Stage.ts"
import { Halt, Timeline } from "./Timeline.ts"

export interface StoreOptions extends Pick<Options, "runs" | "seed" | "signal"> {
  /** Whether to end a method that does not return. */
  readonly hasWatchdog?: boolean | undefined
  /** Is called before each method, as a sign that the methods still return. */
  readonly onStep?: () => void
}

const shortTimeline = 12
const furtherRuns = 60
const furtherFindings = 4

/** Runs the student's code until it is done, or until a method throws. */
const untilHalt = async <A>(work: () => A | Promise<A>): Promise<A | undefined> => {
  try {
    return await work()
  } catch (error) {
    if (error instanceof Halt) return undefined
    throw error
  }
}

export const grade = async <Move extends { readonly move: string }>(
  stage: Stage<Move>,
  options: StoreOptions
): Promise<StoreGrade> => {
  const { hasWatchdog = false, onStep, runs = defaults.runs, seed = defaults.seed, signal } = options
  const random = new Random(seed)
  const situations = Object.keys(stage.situations)
  const summary: Record<string, number> & { runs: number } = {
    runs: 0,
    ...Object.fromEntries(situations.map((name) => [name, 0]))
  }
  const played = async (runSeed: number, movesOf: (world: World<Move>) => Iterable<Move>): Promise<Run<Move>> => {
    await setImmediate()
    signal?.throwIfAborted()
    const timeline = new Timeline(stage.file, hasWatchdog, onStep)
    const world = await stage.begin(runSeed, timeline)
    const moves: Array<Move> = []
    await untilHalt(async () => {
      world.start()
      for (const move of movesOf(world)) {
        moves.push(move)
        await world.play(move)
        if (world.stuck) break
      }
    })
    return { seed: runSeed, moves, timeline, world }
  }
  const explain = async (failing: Run<Move>, failure: Failure): Promise<StoreFinding> => {
    // Each replay of a method that does not return would cost the watchdog's time.
    if (failing.timeline.halt?.isHang) return findingOf(stage, failing, failure, failing.timeline.fault)
    const replay = (moves: ReadonlyArray<Move>): Promise<Run<Move>> => played(failing.seed, () => moves)
    const run = await shrinkRun(stage, failing, failure, replay)
    const fault = run.timeline.fault ?? run.world.stuck?.fault
    const fewer = run.moves.filter(({ move }) => move !== "compact")
    const needsSnapshot = fewer.length < run.moves.length && failureOf(await replay(fewer)) === undefined
    const hasRestored = run.timeline.events.some(({ method }) => method === "Server.restore")
    return findingOf(stage, run, failure, fault && stage.blame(fault, needsSnapshot, hasRestored))
  }
  const randomRun = (number: number): Promise<Run<Move>> =>
    played(random.below(2 ** 31), (world) => world.schedule(random, number))
  /** A long timeline gives way to a shorter one from the next runs, if that blames the same method. */
  const report = async (failing: Run<Move>, failure: Failure): Promise<StoreGrade> => {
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

  const examined = new Timeline(stage.file, hasWatchdog, onStep)
  const consequence = await untilHalt(() => stage.examine?.(examined, new Random(seed)))
  if (examined.fault) {
    return { verdict: "violated", seed, summary, finding: functionFindingOf(stage, examined, consequence) }
  }
  try {
    /** A fault that no client has noticed is reported only if no run shows more. */
    let faulty: Run<Move> | undefined
    while (summary.runs < runs) {
      const run = await randomRun(summary.runs++)
      const { met } = run.world
      for (const name of situations) summary[name]! += met[name]!
      const failure = failureOf(run)
      if (failure === "unknown") return undecided("the checker ran out of time on a history")
      if (failure === "fault") faulty ??= run
      else if (failure !== undefined) return await report(run, failure)
    }
    if (faulty !== undefined) return await report(faulty, "fault")
  } catch (error) {
    if (!(error instanceof Undecided)) throw error
    return undecided(error.message)
  }
  const missing = Object.entries(stage.situations).find(([name]) => summary[name] === 0)
  return missing === undefined ? { verdict: "passed", seed, summary } : undecided(`the runs met no ${missing[1]}`)
}
