/** The main job: everything that is checked, at a scope of minutes or (deep) of hours, as rows of a summary. */
import type * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { loadModels } from "../models/table/load.ts"
import type { RaftSpec } from "../models/table/Table.ts"
import { projectJar } from "../models/compare/TlcModel.ts"
import { checksumOf, findJava } from "../tools/tlc/Jar.ts"
import type { Trace } from "../runs/trace/Format.ts"
import { scaled } from "./rows/Options.ts"
import type { SuiteOptions } from "./rows/Options.ts"
import { row } from "./rows/Row.ts"
import type { Check, Row } from "./rows/Row.ts"
import { codeCoverageRow, specCoverageRow } from "./rows/coverage.ts"
import type { Computed } from "./rows/cpuBoundChecks.ts"
import { fuzzRow, runtimeRow, shardsRow, systemRow } from "./rows/executions.ts"
import { conformanceRow } from "./rows/conformance.ts"
import { historyRow } from "./rows/histories.ts"
import { recoveryRow } from "./rows/labs.ts"
import { isForTlc, modelRow } from "./rows/models.ts"
import { nemesisKinds, nemesisRow } from "./rows/nemesis.ts"
import { progressAloneRow, progressModels, progressRow } from "./rows/progress.ts"
import { proofRow } from "./rows/proof.ts"
import { replayRow, scenarioRow } from "./rows/scenarios.ts"
import { labTraces, rootTraces, sizes, traceRow } from "./rows/traces.ts"
import { zooRow } from "./rows/zoo.ts"
import { pinning } from "./rows/RowPins.ts"
import type { Pinning } from "./rows/RowPins.ts"
import { Threads } from "./Thread.ts"

/** The SHA-256 of the jar that TLC is in, if it can run here: Java is there, and so is the jar. Fails with the reason. */
export const tlcAvailable = Effect.andThen(findJava(), Effect.flatMap(projectJar, checksumOf))

/** What checks need of the platform: files and processes. */
type Needs = NodeServices.NodeServices

/** Checks that run two at a time: of those `here`, which keep this process busy, one after the other. */
interface Stage<R> {
  readonly here: ReadonlyArray<Check<R>>
  /** They let TLC, another process or another thread work. */
  readonly there: ReadonlyArray<Check<R>>
}

const alone = <R>(check: Check<R>): Stage<R> => ({ here: [check], there: [] })

/**
 * All checks, in stages that follow each other. The first verdict comes at once. `jar`: as of `tlcAvailable`; `noTlc`: why there
 * is none.
 */
const planOf = (options: SuiteOptions, threads: Threads, { orPinned }: Pinning, jar: string | undefined, noTlc: string) => {
  const withTlc = jar !== undefined
  const onlyByTlc = <R>(check: Check<R>): Check<R> =>
    withTlc ? check : row(check.section, check.check, Effect.succeed({ status: "skipped", found: noTlc }))
  /** Left by random executions for TLC to validate. */
  const traces: Array<Trace> = []
  // The longest first: the last one to end then ends soonest.
  const models = loadModels().toSorted((a, b) => (b.pinned?.seconds ?? 0) - (a.pinned?.seconds ?? 0))
  const raft = models.filter((spec): spec is RaftSpec => spec.layer === "raft")
  const { alone: explored, both } = progressModels(raft, options, withTlc)
  const inThread = (task: Computed) => threads.check(task, options)
  const modelRows = (byTlc: boolean) =>
    models.filter((spec) => (withTlc && isForTlc(spec, options)) === byTlc).map((spec) => {
      const check = modelRow(spec, options, jar, inThread(spec))
      return spec.scope === "deep" ? orPinned(check) : check
    })

  const here = [
    historyRow(options),
    recoveryRow(options),
    ...sizes.map((servers) => fuzzRow(servers, scaled(options, 400, 800, 20_000), traces, options)),
    runtimeRow(3, scaled(options, 100, 200, 7_000), traces, options),
    runtimeRow(5, scaled(options, 50, 100, 3_000), traces, options),
    shardsRow(scaled(options, 40, 80, 2_000), traces, options),
    orPinned(systemRow(scaled(options, 30, 60, 3_000), options)),
    progressAloneRow(explored, options)
  ]
  // The rows in threads come first: those of TLC also need this thread, which is busy at the start.
  const there = [
    ...(["rules", "statistic", "bruteForce", "transactions"] as const).map(inThread),
    ...(["refinement", "crash", "watched"] as const).map(inThread).map(orPinned),
    proofRow(options),
    ...modelRows(false),
    orPinned(onlyByTlc(specCoverageRow(options))),
    onlyByTlc(replayRow(options)),
    ...modelRows(true),
    ...both.map((spec) => progressRow(spec, options))
  ]
  const validated = onlyByTlc(traceRow(() => [...rootTraces(), ...labTraces(options.seed), ...traces], options))
  return [
    alone(scenarioRow),
    { here, there },
    // Most of the time servers under torment wait: one other process doesn't disturb them.
    {
      here: nemesisKinds(options).map((kind) => nemesisRow(options, kind)),
      there: [conformanceRow(() => traces), validated, orPinned(inThread("replicas")), orPinned(codeCoverageRow(options))]
    },
    alone(orPinned(zooRow(options, withTlc)))
  ]
}

/** Runs everything; a missing TLC leaves rows that say so. */
export const runSuite = Effect.fnUntraced(function*(options: SuiteOptions) {
  const { jar, noTlc } = yield* tlcAvailable.pipe(
    Effect.map((checksum): { readonly jar?: string; readonly noTlc: string } => ({ jar: checksum, noTlc: "" })),
    Effect.catch((error) => Effect.succeed({ jar: undefined, noTlc: error.message }))
  )
  const rows: Array<Row> = []
  const running = new Set<string>()
  let of = 0
  const tell = (line: string) => options.onProgress(`${rows.length} of ${of} done; now ${line === "" ? [...running].join(", ") : line}`)
  const threads = new Threads()
  const pins = pinning(options, jar)
  const stages = planOf({ ...options, onProgress: tell }, threads, pins, jar, noTlc)
  of = stages.reduce((sum, { here, there }) => sum + here.length + there.length, 0)
  const done = ({ check, run, section }: Check<Needs>) =>
    Effect.gen(function*() {
      if (options.signal.aborted) return
      const name = `${section}: ${check}`
      running.add(name)
      tell("")
      const found = yield* run
      running.delete(name)
      rows.push(found)
      options.onRow(found, rows.length, of)
    })
  for (const { here, there } of stages) {
    const left = [...there]
    const help: Effect.Effect<void, never, Needs> = Effect.suspend(() => {
      const next = left.shift()
      return next === undefined ? Effect.void : Effect.andThen(done(next), help)
    })
    // What has nothing left to do here helps there.
    yield* Effect.all([Effect.andThen(Effect.forEach(here, done, { discard: true }), help), help], { concurrency: 2, discard: true })
    yield* threads.end
  }
  yield* pins.renew
  return rows
})
