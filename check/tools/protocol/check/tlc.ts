// Runs TLC on any module with all that its configuration asks for. TLC runs on a copy in a temporary directory, so
// nothing is written beside the user's files.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import { fileURLToPath } from "node:url"
import type { TlcReport } from "../../tlc/Report.ts"
import { runTlc } from "../../tlc/Tlc.ts"
import { versionNote } from "../../tlc/version.ts"
import { Watch, withNotes } from "../finding/index.ts"
import type { Counts, Finding, Limits } from "../finding/index.ts"
import { checkFiles } from "../spec/causes.ts"
import { notesOf } from "../spec/hazards.ts"
import { jarOf } from "../spec/jarOf.ts"
import { tla, ToolMissing } from "../spec/index.ts"
import type { Spec, SpecOptions } from "../spec/index.ts"
import { translated } from "../spec/pluscal.ts"
import { copyReadable } from "../spec/readable.ts"
import { ProtocolError } from "../values/ProtocolError.ts"
import { withArguments } from "./behaviour.ts"
import { hasNoBehaviour } from "./fairness.ts"
import { countsOf, findingOf, findingOfRefusal, TlcEvaluationError } from "./finding.ts"
import { examineLasso } from "./lasso.ts"
import { Merging, modelOf, sectionsText } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"
import { rerunsOf } from "./reruns.ts"
import { surveyed } from "./survey.ts"

/** `memoryMb` limits Java's heap. `maxStates` is compared with TLC's progress reports, so a search can exceed it. */
export interface TlcOptions extends Omit<SpecOptions, "onPrint">, Limits {
  /** TLC's threads (default 1). With more, a counterexample may not be the shortest. Liveness always gets one. */
  readonly workers?: number | undefined
  /** Keeps the JVM for the next call, which then starts faster. For many small models; long searches are slower. */
  readonly brief?: boolean | undefined
}

const progressEverySeconds = 2
/** Java does not start with much less. */
const leastHeapMb = 16
const oneWorker = "TLC ran with one worker, because several can miss a violation of a temporal property."

/** One check of a module, with the limits that all its runs of TLC share. */
interface Check {
  readonly file: string
  readonly config: string
  readonly options: TlcOptions
  readonly watch: Watch
  /** The note on TLC's version, once TLC has named it. */
  version: ReadonlyArray<string>
}

/** The files on which TLC runs. */
interface Copy {
  readonly jar: string
  readonly dir: string
  readonly model: Model
}

/**
 * Runs TLC until it ends or a limit is reached. Java has ended when the promise settles. A further run on the same copy
 * has its own `config`, and ends after `most` states.
 */
async function search(check: Check, { dir, jar, model }: Copy, config?: string, most = Infinity) {
  const { file, options, watch } = check
  const { brief = false, java = [], maxStates = Infinity, memoryMb, onProgress, workers = 1 } = options
  let counts: Counts = {}
  const stop = Deferred.makeUnsafe<void>()
  const run = runTlc({
    jar,
    dir,
    module: basename(file, ".tla"),
    ...(config === undefined ? { workers } : { config, workers: 1 }),
    // A JVM that is kept has fixed options, and exits after a violation of liveness.
    brief: brief && config === undefined && memoryMb === undefined && java.length === 0 && maxStates === Infinity,
    plain: model.readable.files.has("Memo") || model.readable.files.has("Resident"),
    java: [`-Dtlc2.TLC.progressInterval=${progressEverySeconds}`, ...java],
    ...(memoryMb === undefined ? {} : { heapMb: Math.max(leastHeapMb, Math.ceil(memoryMb)) }),
    stop: Deferred.await(stop),
    onLine: (line) => {
      if (check.version.length === 0 && line.startsWith("TLC2 Version")) check.version = [versionNote(line)]
    },
    onProgress: (progress) => {
      counts = countsOf(progress)
      onProgress?.({ ...counts, "queued states": progress.queue })
      const isTooLarge = progress.distinct > Math.min(maxStates, most)
      return isTooLarge ? Effect.asVoid(Deferred.succeed(stop, undefined)) : Effect.void
    }
  }).pipe(Effect.result, Effect.provide(NodeServices.layer), Effect.runPromise)
  const ended = await watch.race(run, () => counts)
  Deferred.doneUnsafe(stop, Effect.void)
  const result = await run
  const stopped = "stopped" in ended ? ended.stopped : (counts.states ?? 0) > maxStates && watch.reached(counts)
  return { result, counts, stopped }
}

const specOf = ({ file, options }: Check, { jar }: Copy): Spec =>
  tla(file, { resident: options.brief, ...options, jar, onPrint: () => {} })

/** A counterexample with a loop needs further runs, and a pass needs a second look. */
async function judged(report: TlcReport, check: Check, copy: Copy): Promise<Finding> {
  const { dir, model } = copy
  const rerun = rerunsOf(
    report,
    model,
    dir,
    async (config, most) => Result.getOrUndefined((await search(check, copy, config, most)).result)
  )
  if (report.counterexample?.loop === undefined || report.outcome !== "property") {
    const found = findingOf(report, model)
    if (found.verdict !== "holds" || report.distinct === 0) return found
    const finding = await surveyed(found, report, model, () => specOf(check, copy), check.watch)
    if (finding.verdict !== "holds" || !(await hasNoBehaviour(report, model, rerun))) return finding
    const title = "no behaviour satisfies the specification's fairness, so every temporal property holds vacuously"
    return { ...finding, verdict: "undecided", title }
  }
  const examined = await examineLasso(report, model, rerun)
  const finding = findingOf(examined.report, model)
  if (examined.isReal) return finding
  const title = `TLC's counterexample to a temporal property may not exist without ${sectionsText(model, Merging)}`
  const { property: _, ...rest } = finding
  return { ...rest, verdict: "undecided", title: `${title}: remove that line` }
}

async function verdictOn(check: Check, copy: Copy): Promise<Finding> {
  const { model } = copy
  const { counts, result, stopped } = await search(check, copy)
  if (stopped) return { ...stopped, notes: notesOf(Result.getOrUndefined(result)?.warnings, model) }
  if (Result.isSuccess(result)) {
    const finding = await judged(result.success, check, copy)
    const hadFewerWorkers = result.success.liveness === true && (check.options.workers ?? 1) > 1
    return hadFewerWorkers ? withNotes(finding, [oneWorker]) : finding
  }
  const { failure } = result
  const { _tag: kind, message } = failure
  if (kind === "NoJava") throw new ToolMissing(message)
  if (kind === "SpecRefused") return findingOfRefusal(failure, model)
  const limit = /out of memory|OutOfMemory|heap/i.test(message) ? { limit: "memoryMb" as const } : {}
  return { verdict: "undecided", title: message, counts, ...limit, notes: notesOf(failure.warnings, model) }
}

/** Checks a copy of the files. `other` is that of a `Translator`. */
async function checkCopy(check: Check, other = false): Promise<{ finding: Finding; edited: ReadonlyArray<string> }> {
  const { config, file, options: { jar: given, library, nil = "Nil", signal }, watch } = check
  const dir = mkdtempSync(join(tmpdir(), "lockstep-tlc-"))
  const abandoned = new AbortController()
  try {
    const copied = copyReadable(file, config, dir, library)
    const prepare = async (jar: string): Promise<Copy> => {
      const readable = await translated(copied, dir, { jar: async () => jar, signal: abandoned.signal, other })
      return { jar, dir, model: modelOf(readable, dir, config, nil) }
    }
    const copy = await watch.race(jarOf(given, signal).then(prepare), () => ({}))
    if ("stopped" in copy) return { finding: copy.stopped, edited: [] }
    const finding = await verdictOn(check, copy.value).catch(async (error: unknown) => {
      if (!(error instanceof TlcEvaluationError)) throw error
      throw new TlcEvaluationError(withNotes(await named(error.finding, check, copy.value), check.version))
    })
    return { finding: await named(finding, check, copy.value), edited: copy.value.model.readable.edited ?? [] }
  } finally {
    abandoned.abort()
    rmSync(dir, { recursive: true, force: true })
  }
}

/** A module whose PlusCal translation was edited by hand has two meanings, and holds only if both do. */
async function checkBoth(check: Check): Promise<Finding> {
  const { edited, finding } = await checkCopy(check)
  if (edited.length === 0 || finding.verdict !== "holds") return finding
  const other = await checkCopy(check, true).then((checked) => checked.finding, (error: unknown) => {
    if (!(error instanceof ProtocolError)) throw error
    return { verdict: "refused", title: error.message }
  })
  const notes = [...finding.notes ?? [], `TLC then read the other text. ${other.verdict}: ${other.title}`]
  if (other.verdict === "holds") return { ...finding, notes }
  const title = `the PlusCal algorithm and its edited translation at ${edited.join(", ")} do not both hold`
  return { ...finding, verdict: "undecided", title: `${title}: translate again, or remove the algorithm`, notes }
}

/** The verdict is TLC's alone: if the steps cannot be named, only their arguments are missing. */
async function named(finding: Finding, check: Check, copy: Copy): Promise<Finding> {
  if ((finding.behaviour?.length ?? 0) < 2) return finding
  const without = (reason: string): Finding =>
    withNotes(finding, [`The steps are shown without their arguments: ${reason}`])
  let spec: Spec | undefined
  try {
    spec = specOf(check, copy)
    const ended = await check.watch.race(withArguments(finding, spec), () => finding.counts)
    return "stopped" in ended ? without(ended.stopped.title) : ended.value
  } catch (error) {
    return without(error instanceof Error ? error.message : String(error))
  } finally {
    await spec?.close()
  }
}

/**
 * Checks a module with TLC: its assumptions, deadlock, and the invariants and properties of its configuration. Rejects
 * with a ProtocolError if TLC cannot read or evaluate the module, and with ToolMissing without Java or TLC's jar.
 */
export async function tlc(module: string | URL, options: TlcOptions = {}): Promise<Finding> {
  const file = module instanceof URL ? fileURLToPath(module) : module
  const { config = file.replace(/\.tla$/, ".cfg"), library = [] } = options
  checkFiles(file, config, library)
  const check: Check = { file, config, options, watch: new Watch(options), version: [] }
  const finding = await checkBoth(check)
  return withNotes(finding, check.version)
}
