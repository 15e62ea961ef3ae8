/** Grades one stage of a Raft: first its goals, and then a search with only the faults of that stage. */
import { Random } from "../../support/Random.ts"
import type { Adapter } from "../adapter/Adapter.ts"
import type { Reply } from "../adapter/protocol.ts"
import { drive } from "../campaign/drive.ts"
import { beginning, findingOf, verdictOf } from "../campaign/finding.ts"
import { defaults, type Options, type Report, type Summary, type Verdict } from "../campaign/Report.ts"
import { addRun, emptySummary } from "../campaign/summary.ts"
import { play } from "../moves/play.ts"
import { Schedule } from "../moves/schedule.ts"
import type { Exchange } from "../run/Run.ts"
import { shrink } from "../shrink/shrink.ts"
import { compacts, elects, type Goal, keepsAndReplacesLeader, replicates } from "./goals.ts"
import { disturbsTimers, repeatsTimeouts } from "./timerProbes.ts"

export const stages = ["election", "replication", "persistence", "snapshots"] as const
export type Stage = typeof stages[number]

/** A run that misses a goal. */
export interface Incomplete {
  readonly verdict: "incomplete"
  readonly reason: string
  readonly transcript: ReadonlyArray<Exchange>
}

export type Grade = Report | Incomplete

export type GradeOptions = Pick<Options, "seed" | "runs" | "signal" | "onProgress">

/** The runs of a stage that the last one follows, whose search repeats all its faults. */
export const earlyRuns = 200

/** The servers of the runs that pursue the goals. Only an even number tells a majority from a half. */
const goalSizes = [3, 5, 3, 5, 4]
const timerRuns = 100
const electionSteps = 100

const goals: Readonly<Record<Stage, ReadonlyArray<Goal>>> = {
  election: [elects, keepsAndReplacesLeader],
  replication: [elects, replicates],
  persistence: [elects, replicates],
  snapshots: [elects, replicates, compacts]
}

/** The adapter with the traits of a stage. No stage has reads or leadership transfers. */
export const atStage = (adapter: Adapter, stage: Stage): Adapter => ({
  ...adapter,
  ask: async (request) => {
    const reply = await adapter.ask(request)
    if (!reply?.traits) return reply
    const { deterministic, electionTimeoutMs, heartbeatMs, recoveryMs, stickyMs, transport } = reply.traits
    const compact = stage === "snapshots"
    const restart = compact || stage === "persistence"
    return {
      ...reply,
      traits: { deterministic, electionTimeoutMs, heartbeatMs, recoveryMs, stickyMs, transport, compact, restart }
    }
  }
})

/** A campaign needs commits, so the first stage has its own runs: random faults without writes. */
const electsAfterFaults: Goal = async (run) => {
  for (const move of new Schedule(run, new Random(run.setup.seed)).faults(electionSteps)) {
    if (move.move !== "write") await play(run, move)
    if (run.violation) return undefined
  }
  const missed = await elects(run)
  return missed && `${missed} after the faults had ended`
}

/** Pursues the goals in each run, with each number of servers in turn. */
const pursue = async (
  adapter: Adapter,
  wanted: ReadonlyArray<Goal>,
  { onProgress, runs = defaults.runs, seed = defaults.seed, signal }: GradeOptions,
  sizes: ReadonlyArray<number> = [3, 5]
): Promise<Grade> => {
  const begin = beginning(adapter, signal)
  const summary = emptySummary()
  const seeds = new Random(seed)
  let incomplete: Incomplete | undefined
  const verdict = await verdictOf(async (): Promise<Verdict> => {
    while (summary.runs < runs && incomplete === undefined) {
      const setup = {
        servers: sizes[summary.runs % sizes.length]!,
        seed: seeds.below(2 ** 31),
        aside: [],
        judgesDeath: true
      }
      const run = await begin(setup)
      let reason: string | undefined
      for (const goal of wanted) if (!run.violation) reason ??= await goal(run)
      run.finish()
      addRun(summary, run)
      onProgress?.({ phase: "searching", summary })
      if (run.violation) {
        const shrunk = await shrink(run, undefined, () => begin(setup), signal)
        return { verdict: "violated", finding: findingOf(shrunk.run, setup) }
      }
      if (reason !== undefined) incomplete = { verdict: "incomplete", reason, transcript: run.transcript }
    }
    return { verdict: "passed" }
  }, signal)
  return incomplete ?? { ...verdict, seed, summary }
}

/** Why a search without a violation does not pass the stage. */
const doubtOf = (stage: Stage, { recovery, restarts, snapshotsInstalled }: Summary): string | undefined => {
  if (recovery?.unjudged) return "a recovery had no verdict: check that a bare majority can commit"
  if (stage === "persistence" && restarts === 0) return "no server restarted"
  return stage === "snapshots" && snapshotsInstalled === 0 ? "no server installed a snapshot" : undefined
}

const probeTimers = async (adapter: Adapter, stage: Stage, options: GradeOptions): Promise<Grade> => {
  // Both runs have the same seed, so the second meets the timeout that the first has measured.
  const repeats = repeatsTimeouts()
  for (let n = 0; n < 2; n++) {
    const result = await pursue(adapter, [repeats], { ...options, runs: 1 })
    if (result.verdict !== "passed") return result
  }
  const runs = Math.min(options.runs ?? timerRuns, timerRuns)
  return pursue(adapter, [disturbsTimers(stage !== "election")], { ...options, runs })
}

const search = async (adapter: Adapter, stage: Stage, options: GradeOptions): Promise<Grade> => {
  const first = await pursue(adapter, goals[stage], { ...options, runs: goalSizes.length }, goalSizes)
  if (first.verdict !== "passed") return first
  const timers = stage === "persistence" ? first : await probeTimers(adapter, stage, options)
  if (timers.verdict !== "passed") return timers
  if (stage === "election") return pursue(adapter, [electsAfterFaults], options)
  const report = await drive(adapter, options)
  const reason = report.verdict === "passed" ? doubtOf(stage, report.summary) : undefined
  return reason === undefined ? report : { ...report, verdict: "undecided", reason }
}

/** The caller closes the adapter. */
export const grade = async (whole: Adapter, stage: Stage, options: GradeOptions = {}): Promise<Grade> => {
  const unchecked = new Set<string>()
  const note = (reply: Reply): Reply => {
    const foreign = reply?.traits ? ["single steps: the directory does not have the starter's adapter"] : undefined
    for (const text of reply?.unchecked ?? foreign ?? []) unchecked.add(text)
    return reply
  }
  const ask: Adapter["ask"] = (request) => {
    const reply = whole.ask(request)
    return reply instanceof Promise ? reply.then(note) : note(reply)
  }
  const result = await search(atStage({ ...whole, ask }, stage), stage, options)
  if (result.verdict === "incomplete" || unchecked.size === 0) return result
  return { ...result, summary: { ...result.summary, unchecked: [...unchecked] } }
}
