/** A campaign: scenarios and random runs until one violates a rule, which is then shrunk and continued to a loss. */
import { Random } from "../../support/Random.ts"
import type { Adapter } from "../adapter/Adapter.ts"
import type { Traits } from "../adapter/protocol.ts"
import { drawCalm, movesOf } from "../calm/ending.ts"
import { Recovery } from "../calm/Recovery.ts"
import { faultsOf, isStuck, type Stuck } from "../calm/Stuck.ts"
import type { Move } from "../moves/Move.ts"
import { play } from "../moves/play.ts"
import { Schedule } from "../moves/schedule.ts"
import { ignoredIn } from "../run/ignoredIn.ts"
import type { Run } from "../run/Run.ts"
import { type Scenario, scenarios } from "../scenarios/index.ts"
import { shrink } from "../shrink/shrink.ts"
import { type Begin, beginning, findingOf, type Setup, verdictOf, withLoss } from "./finding.ts"
import { withRepeatability } from "./replay.ts"
import { defaults, type Options, type Progress, type Report, type Summary, type Verdict } from "./Report.ts"
import { knownAs, stuckSignature } from "./signature.ts"
import { addRun, emptySummary } from "./summary.ts"

/** Each round begins with the scenarios, since an adapter may vary its settings. */
const runsPerRound = 50

/** Every tenth random run has five servers and four times the steps: some bugs need many terms. */
const isLong = (number: number): boolean => number % 10 === 8

/** A run of the search that has violated a rule. */
interface Failing {
  readonly run: Run
  readonly number: number
  readonly setup: Setup
  readonly scenario?: string | undefined
  readonly moves?: ReadonlyArray<Move> | undefined
}

/** Multiples of the golden ratio give each shard its share of the scenarios and of the large clusters. */
const isInShard = (number: number, [index, count]: NonNullable<Options["shard"]> = [1, 1]): boolean =>
  Math.floor((Math.imul(number, 0x9e3779b1) >>> 0) / 2 ** 32 * count) === index - 1

const validate = ({ known, scenario, seconds, seed, shard, runs, steps, servers }: Options): void => {
  if (seconds !== undefined && !(seconds > 0)) throw new RangeError("The number of seconds must be positive.")
  if (shard !== undefined && !(shard.every(Number.isSafeInteger) && shard[0] >= 1 && shard[0] <= shard[1])) {
    throw new RangeError("The shard must be [index, count], with an index from 1 to the count.")
  }
  if (known?.some((text) => text.trim() === "")) throw new RangeError("The text of a known finding is empty.")
  const names = [...scenarios.map(({ name }) => name), "none"]
  if (scenario !== undefined && !names.includes(scenario)) {
    throw new RangeError(`The scenario "${scenario}" doesn't exist. The choices are ${names.join(", ")}.`)
  }
  if (seed !== undefined && !Number.isSafeInteger(seed)) throw new RangeError("The seed must be an integer.")
  for (const [name, value, least] of [["runs", runs, 1], ["steps", steps, 1], ["servers", servers, 2]] as const) {
    if (value !== undefined && !(Number.isSafeInteger(value) && value >= least)) {
      throw new RangeError(`The number of ${name} must be an integer of at least ${least}.`)
    }
  }
}

export class Campaign {
  readonly summary: Summary = emptySummary()
  traits: Traits | undefined
  readonly #options: Options
  readonly #begin: Begin
  /** The first failing run that also violates an ignored rule. */
  #consequence: Failing | undefined
  readonly #recovery = new Recovery((stuck, run) => this.#isSetAside(stuck, run))

  constructor(adapter: Adapter, options: Options) {
    validate(options)
    this.#options = options
    this.#begin = beginning(adapter, options.signal)
    this.summary.recovery = this.#recovery.counts
    this.summary.unreached = scenarios.map(({ name }) => name).filter((name) => name === (options.scenario ?? name))
    if (options.known?.length) this.summary.known = [...new Set(options.known)].map((text) => ({ text, runs: 0 }))
  }

  #report(phase: Progress["phase"]): void {
    this.#options.onProgress?.({ phase, summary: this.summary })
  }

  #isSetAside(stuck: Stuck, run: Run): boolean {
    const { ignore = [], known = [] } = this.#options
    if (this.#consequence !== undefined && ignoredIn(run).length > 0) return true
    return ignore.includes("Stuck") || known.some((text) => stuckSignature(stuck).includes(text))
  }

  /** A flood ends the search, which can no longer pass, and would spend most of its time on further floods. */
  get #isFlooded(): boolean {
    return this.#recovery.counts.flooded !== undefined && !this.#options.ignore?.includes("Stuck")
  }

  #scenarioOf(number: number): Scenario | undefined {
    const { scenario } = this.#options
    return scenario === undefined ? scenarios[number % runsPerRound] : scenarios.find(({ name }) => name === scenario)
  }

  /** The scenarios that begin a round have five servers in every second round. */
  #sizeOf(number: number): number {
    const scenario = this.#scenarioOf(number)
    const beginsRound = scenario !== undefined && this.#options.scenario === undefined
    const large = beginsRound
      ? Math.floor(number / runsPerRound) % 2 === 1
      : number % 4 === 3 || scenario === undefined && isLong(number)
    return large ? 5 : scenario?.servers ?? 3
  }

  async #playRandomly(run: Run, number: number, random: Random, ending: Random): Promise<Array<Move>> {
    const schedule = new Schedule(run, random)
    const moves: Array<Move> = []
    const steps = (isLong(number) ? 4 : 1) * (this.#options.steps ?? defaults.steps) / random.of([1, 2, 4])
    for (const move of movesOf(run, schedule, steps, ending)) {
      moves.push(move)
      await play(run, move)
      if (run.violation) break
    }
    this.summary.partitions += schedule.partitions
    return moves
  }

  /** Returns the first run that violates a rule. One that also violates an ignored rule is the last choice. */
  async search(): Promise<Failing | undefined> {
    const { seed = defaults.seed, seconds, servers, shard, ignore = [], known = [] } = this.#options
    const runs = this.#options.runs ?? (seconds === undefined ? defaults.runs : Infinity)
    const deadline = performance.now() + 1000 * (seconds ?? Infinity)
    const seeds = new Random(seed)
    for (let number = 0; number < runs && !this.#isFlooded; number++) {
      const size = servers ?? this.#sizeOf(number)
      const setup = { servers: size, seed: seeds.below(2 ** 31), aside: ignore, judgesDeath: true }
      const scenario = this.#scenarioOf(number)
      const movesSeed = scenario ? 0 : seeds.below(2 ** 31)
      if (!isInShard(number, shard)) continue
      if (this.summary.runs > 0 && performance.now() >= deadline) {
        this.summary.outOfTime = true
        break
      }
      const run = await this.#begin(setup)
      this.traits = run.traits
      if (await scenario?.play(run)) {
        this.summary.unreached = this.summary.unreached!.filter((name) => name !== scenario!.name)
      }
      const ending = new Random(setup.seed)
      const moves = scenario ? undefined : await this.#playRandomly(run, number, new Random(movesSeed), ending)
      const hasFailedEarly = run.violation !== undefined
      await this.#recovery.judge(run, drawCalm(run, ending), () => this.#begin(setup), deadline)
      run.finish()
      addRun(this.summary, run)
      this.#report("searching")
      if (!run.violation) continue
      const text = knownAs(run, known)
      if (text !== undefined) {
        this.summary.known!.find((entry) => entry.text === text)!.runs++
        continue
      }
      const movesFail = hasFailedEarly || isStuck(run.violation)
      const failing = { run, number, setup, scenario: scenario?.name, moves: movesFail ? moves : undefined }
      if (ignoredIn(run).length === 0) return failing
      this.#consequence ??= failing
    }
    return this.#consequence
  }

  /** Why runs without a violation are no pass. */
  #doubt(): string | undefined {
    const { known = [], outOfTime, runs, unreached = [] } = this.summary
    if (runs === 0) return "the shard has no run"
    if (this.#isFlooded) {
      return "the servers used up the last run's messages or time without recovering, which may be a livelock"
    }
    if (outOfTime && this.#options.runs !== undefined) return "the time ended before the requested runs"
    if (known.reduce((sum, entry) => sum + entry.runs, 0) === runs) return "every run ended at a known finding"
    const scenario = scenarios.find(({ name }) => name === this.#options.scenario)
    if (scenario !== undefined && (this.#options.servers ?? Infinity) < scenario.servers) {
      return `the scenario ${scenario.name} needs ${scenario.servers} servers`
    }
    if (this.summary.leaders === 0) return "no server became leader"
    if (scenario === undefined) return this.summary.applied > 0 ? undefined : "no proposed value was applied"
    return unreached.length === 0
      ? undefined
      : `no run reached the point of the scenario ${scenario.name}`
  }

  async judge(): Promise<Verdict> {
    const { known = [], signal } = this.#options
    const failing = await this.search().catch((error: unknown) => {
      if (signal?.aborted && this.#consequence) return this.#consequence
      throw error
    })
    if (failing === undefined) {
      const reason = this.#doubt()
      return reason === undefined ? { verdict: "passed" } : { verdict: "undecided", reason }
    }
    const { setup, scenario } = failing
    const shrunk = await shrink(
      failing.run,
      failing.moves,
      () => {
        this.#report("shrinking")
        return this.#begin(setup)
      },
      signal,
      { accepts: (run) => knownAs(run, known) === undefined }
    )
    const search = {
      run: failing.number + 1,
      steps: faultsOf(failing.run).length,
      scenario,
      shrinkRuns: shrunk.runs,
      replays: shrunk.replays
    }
    this.#report("continuing")
    const finding = await withLoss({ ...findingOf(shrunk.run, setup), search }, this.#begin, signal)
    return { verdict: "violated", finding: await withRepeatability(finding, this.#begin, signal) }
  }
}

/** Searches for a violation. The caller closes the adapter. */
export const drive = async (adapter: Adapter, options: Options = {}): Promise<Report> => {
  const campaign = new Campaign(adapter, options)
  const verdict = await verdictOf(() => campaign.judge(), options.signal)
  return { ...verdict, seed: options.seed ?? defaults.seed, summary: campaign.summary, traits: campaign.traits }
}
