/** Judges one mutant: runs the tests that reach it, cheapest first, until one fails. */
import * as Schema from "effect/Schema"
import type { Cache } from "./Cache.ts"
import type { Job, Outcome } from "./Job.ts"
import { digest } from "./Project.ts"
import type { Sandbox } from "./Sandbox.ts"

const by = Schema.String
const message = Schema.String

const Verdict = Schema.Union([
  Schema.Struct({ type: Schema.Literal("killed"), by, test: Schema.optional(Schema.String), message }),
  /** The tests did not end. That is no kill: no assertion failed. */
  Schema.Struct({ type: Schema.Literal("timeout"), by }),
  /** A test failed, but it also fails without the mutant, or it passed when repeated. */
  Schema.Struct({ type: Schema.Literal("flaky"), by, message }),
  /** `tests` reach the mutant and pass; `overBudget` more reach it and were not run. */
  Schema.Struct({ type: Schema.Literal("survived"), tests: Schema.Number, overBudget: Schema.Number })
])
export type Verdict = typeof Verdict.Type

export class BaselineFailed extends Error {}

const MutantIds = Schema.Array(Schema.String)

/** A test file's run without a mutant. */
const Baseline = Schema.Struct({
  file: Schema.String,
  fingerprint: Schema.String,
  tests: Schema.Record(Schema.String, Schema.Struct({ reached: MutantIds, cpuMs: Schema.Number })),
  /** Mutants that any test of the file may depend on: those reached by imports, hooks and started processes. */
  shared: MutantIds,
  /** CPU time of the processes that the tests started. Such tests share servers, so their file runs as a whole. */
  processesMs: Schema.Number,
  wallMs: Schema.Number
})
type Baseline = typeof Baseline.Type

/** Tests of one file. */
interface Selection {
  readonly baseline: Baseline
  readonly tests: ReadonlyArray<string>
  readonly cpuMs: number
}

export interface Limits {
  /** The CPU time, as measured in the baseline, of the tests that one mutant gets at most. */
  readonly budgetMs: number
  /** A run times out after `slowdown` times its baseline, plus this much CPU time or this much real time. */
  readonly cpuGraceMs: number
  readonly wallGraceMs: number
}

const slowdown = 4
/** The CPU time that a process needs to start Vitest and import the sources. */
const startMs = 1_000
const baselineLimitMs = 1_800_000

/** The tests that reach a mutant, in groups that can run alone. */
const candidates = (baseline: Baseline, mutant: string): ReadonlyArray<Selection> => {
  const isShared = baseline.shared.includes(mutant)
  const all = Object.entries(baseline.tests)
  const reaching = all.filter(([, { reached }]) => isShared || reached.includes(mutant))
  if (baseline.processesMs === 0 || reaching.length === 0) {
    return reaching.map(([name, { cpuMs }]) => ({ baseline, tests: [name], cpuMs }))
  }
  const cpuMs = all.reduce((sum, [, test]) => sum + test.cpuMs, baseline.processesMs)
  return [{ baseline, tests: all.map(([name]) => name), cpuMs }]
}

const byCost = (a: Selection, b: Selection): number => a.cpuMs - b.cpuMs
const count = (selections: ReadonlyArray<Selection>): number => selections.flatMap(({ tests }) => tests).length

/** The cheapest candidates that fit the budget, joined into one selection for each file, cheapest file first. */
const withinBudget = (all: ReadonlyArray<Selection>, budgetMs: number): ReadonlyArray<Selection> => {
  const chosen = new Map<Baseline, Selection>()
  let spentMs = 0
  for (const { baseline, cpuMs, tests } of all.toSorted(byCost)) {
    const before = chosen.get(baseline) ?? { tests: [], cpuMs: 0 }
    spentMs += cpuMs + (chosen.has(baseline) ? 0 : startMs)
    if (spentMs > budgetMs) break
    chosen.set(baseline, { baseline, tests: [...before.tests, ...tests], cpuMs: before.cpuMs + cpuMs })
  }
  return [...chosen.values()].sort(byCost)
}

export interface TesterOptions extends Limits {
  readonly sandbox: Sandbox
  readonly cache: Cache
  readonly skippedTests: RegExp | undefined
  readonly signal: AbortSignal
  readonly onProgress: (line: string) => void
}

export class Tester {
  readonly #options: TesterOptions
  readonly #baselines = new Map<string, Baseline>()

  constructor(options: TesterOptions) {
    this.#options = options
  }

  /** Throws `BaselineFailed` if one of the files fails without a mutant. */
  async judge(mutant: string, files: ReadonlyArray<string>): Promise<Verdict> {
    const all: Array<Selection> = []
    for (const file of files) all.push(...candidates(await this.#baseline(file), mutant))
    const chosen = withinBudget(all, this.#options.budgetMs)
    const { cache } = this.#options
    const keyOf = ({ baseline, tests }: Selection): string => digest(baseline.fingerprint, mutant, ...tests.toSorted())
    const earlier = chosen.map((selection) => cache.get(keyOf(selection), Verdict))
    const earlierKill = earlier.find((verdict) => verdict?.type === "killed")
    if (earlierKill !== undefined) return earlierKill
    let undecided: Verdict | undefined
    for (const [n, selection] of chosen.entries()) {
      const verdict = earlier[n] ?? await this.#try(mutant, selection)
      // A timeout or a flaky failure may be the machine's fault, so it is not cached, and another file may still kill.
      if (verdict.type === "timeout" || verdict.type === "flaky") undecided ??= verdict
      else if (cache.set(keyOf(selection), verdict).type === "killed") return verdict
    }
    return undecided ?? { type: "survived", tests: count(chosen), overBudget: count(all) - count(chosen) }
  }

  async #baseline(file: string): Promise<Baseline> {
    const { cache, onProgress, sandbox, signal, skippedTests } = this.#options
    const known = this.#baselines.get(file)
    if (known !== undefined) return known
    const fingerprint = digest(sandbox.fingerprint(file), String(skippedTests))
    let baseline = cache.get(fingerprint, Baseline)
    if (baseline === undefined) {
      onProgress(`baseline of ${file}`)
      const job = { file, skipped: skippedTests?.source, cpuLimitMs: baselineLimitMs, wallLimitMs: baselineLimitMs }
      const { coverage, outcome, processes, wallMs } = await sandbox.run(job, signal)
      if (outcome.type !== "passed" || coverage === undefined) {
        throw new BaselineFailed(`${file} does not pass without a mutant: ${JSON.stringify(outcome)}`)
      }
      const shared = [...new Set([...coverage.shared, ...processes.flatMap(({ reached }) => reached)])]
      const processesMs = processes.reduce((sum, { cpuMs }) => sum + cpuMs, 0)
      baseline = cache.set(fingerprint, { file, fingerprint, tests: coverage.tests, shared, processesMs, wallMs })
    }
    this.#baselines.set(file, baseline)
    return baseline
  }

  async #try(mutant: string, selection: Selection): Promise<Verdict> {
    const by = selection.baseline.file
    const outcome = await this.#run(selection, mutant)
    if (outcome.type === "passed") return { type: "survived", tests: selection.tests.length, overBudget: 0 }
    if (outcome.type === "timeout") return { type: "timeout", by }
    const { message, test } = outcome
    const isConfirmed = selection.baseline.processesMs > 0
      ? (await this.#run(selection, mutant)).type === "failed"
      : await this.#passesAlone({ ...selection, tests: test === undefined ? selection.tests : [test] })
    return isConfirmed ? { type: "killed", by, test, message } : { type: "flaky", by, message }
  }

  /** Whether tests pass without a mutant when the rest of their file is skipped. */
  async #passesAlone(selection: Selection): Promise<boolean> {
    const { cache } = this.#options
    const key = digest(selection.baseline.fingerprint, "alone", ...selection.tests)
    return cache.get(key, Schema.Literal(true))
      ?? ((await this.#run(selection)).type === "passed" && cache.set(key, true))
  }

  async #run({ baseline: { file, wallMs }, cpuMs, tests }: Selection, mutant?: string): Promise<Outcome> {
    const { cpuGraceMs, sandbox, signal, wallGraceMs } = this.#options
    const limits = { cpuLimitMs: slowdown * cpuMs + cpuGraceMs, wallLimitMs: slowdown * wallMs + wallGraceMs }
    const job: Job = { file, tests, mutant, ...limits }
    return (await sandbox.run(job, signal)).outcome
  }
}
