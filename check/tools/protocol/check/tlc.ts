// Runs TLC on any module with all that its configuration asks for. TLC runs on a copy in a temporary directory, so
// nothing is written beside the user's files.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join, resolve } from "node:path"
import { fileURLToPath } from "node:url"
import { runTlc } from "../../tlc/Tlc.ts"
import { Watch } from "../finding/index.ts"
import type { Counts, Finding, Limits } from "../finding/index.ts"
import { checkFiles } from "../spec/causes.ts"
import { findTlc } from "../spec/findTlc.ts"
import { tla, ToolMissing } from "../spec/index.ts"
import type { Spec, SpecOptions } from "../spec/index.ts"
import { copyReadable, isFile } from "../spec/readable.ts"
import { ProtocolError } from "../values/ProtocolError.ts"
import { withArguments } from "./behaviour.ts"
import { countsOf, findingOf, findingOfRefusal, TlcEvaluationError } from "./finding.ts"
import type { Model } from "./finding.ts"

/** `memoryMb` limits Java's heap. `maxStates` is compared with TLC's progress reports, so a search can exceed it. */
export interface TlcOptions extends Omit<SpecOptions, "onPrint">, Limits {
  /** TLC's threads (default 1). With more, a counterexample may not be the shortest. */
  readonly workers?: number | undefined
  /** Keeps the JVM for the next call, which then starts faster. For many small models; long searches are slower. */
  readonly brief?: boolean | undefined
}

const progressEverySeconds = 2
/** Java does not start with much less. */
const leastHeapMb = 16

async function jarOf({ jar, signal }: TlcOptions): Promise<string> {
  if (jar === undefined) return findTlc(signal)
  if (!isFile(jar)) throw new ToolMissing(`${jar}: no such file`)
  return resolve(jar)
}

/** Runs TLC in `dir` until it ends or a limit is reached. Java has ended when the promise settles. */
async function search(dir: string, module: string, model: Model, options: TlcOptions, watch: Watch): Promise<Finding> {
  const { brief = false, java = [], maxStates = Infinity, memoryMb, onProgress, workers = 1 } = options
  let counts: Counts = {}
  const jar = await watch.race(jarOf(options), () => counts)
  if ("stopped" in jar) return jar.stopped

  const stop = Deferred.makeUnsafe<void>()
  const run = runTlc({
    jar: jar.value, dir, module, workers,
    // A JVM that is kept has fixed options.
    brief: brief && memoryMb === undefined && java.length === 0 && maxStates === Infinity,
    plain: model.readable.files.has("Memo") || model.readable.files.has("Resident"),
    java: [`-Dtlc2.TLC.progressInterval=${progressEverySeconds}`, ...java],
    ...(memoryMb === undefined ? {} : { heapMb: Math.max(leastHeapMb, Math.ceil(memoryMb)) }),
    stop: Deferred.await(stop),
    onProgress: (progress) => {
      counts = countsOf(progress)
      onProgress?.({ ...counts, "queued states": progress.queue })
      return progress.distinct > maxStates ? Effect.asVoid(Deferred.succeed(stop, undefined)) : Effect.void
    }
  }).pipe(Effect.result, Effect.provide(NodeServices.layer), Effect.runPromise)
  const ended = await watch.race(run, () => counts)
  Deferred.doneUnsafe(stop, Effect.void)
  const result = await run
  const stopped = "stopped" in ended ? ended.stopped : (counts.states ?? 0) > maxStates && watch.reached(counts)
  if (stopped) return { ...stopped, notes: model.readable.notes }

  if (Result.isSuccess(result)) return findingOf(result.success, model)
  const { _tag: kind, message } = result.failure
  if (kind === "NoJava") throw new ToolMissing(message)
  if (kind === "SpecRefused") return findingOfRefusal(message, model)
  const limit = /out of memory|OutOfMemory|heap/i.test(message) ? { limit: "memoryMb" as const } : {}
  return { verdict: "undecided", title: message, counts, ...limit, notes: model.readable.notes }
}

/** The verdict is TLC's alone: if the steps cannot be named, only their arguments are missing. */
async function named(finding: Finding, file: string, options: SpecOptions, watch: Watch): Promise<Finding> {
  if ((finding.behaviour?.length ?? 0) < 2) return finding
  const without = (reason: string): Finding =>
    ({ ...finding, notes: [...finding.notes ?? [], `The steps are shown without their arguments: ${reason}`] })
  let spec: Spec | undefined
  try {
    spec = tla(file, { ...options, onPrint: () => {} })
    const ended = await watch.race(withArguments(finding, spec), () => finding.counts)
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
  const { config = file.replace(/\.tla$/, ".cfg"), library = [], nil = "Nil", workers = 1 } = options
  if (!Number.isInteger(workers) || workers < 1) {
    throw new ProtocolError(`workers is ${workers}: expected a positive integer`)
  }
  checkFiles(file, config, library)
  const watch = new Watch(options)
  const dir = mkdtempSync(join(tmpdir(), "lockstep-tlc-"))
  try {
    const model = { config, nil, readable: copyReadable(file, config, dir, library) }
    return await named(await search(dir, basename(file, ".tla"), model, options, watch), file, options, watch)
  } catch (error) {
    if (!(error instanceof TlcEvaluationError)) throw error
    throw new TlcEvaluationError(await named(error.finding, file, options, watch))
  } finally {
    rmSync(dir, { recursive: true, force: true })
  }
}
