// Runs TLC as a child process of a scope: whoever is interrupted while it runs leaves no Java and no files behind.
import * as Data from "effect/Data"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Runtime from "effect/Runtime"
import * as Stream from "effect/Stream"
import type * as PlatformError from "effect/PlatformError"
import * as ChildProcess from "effect/process/ChildProcess"
import type * as ChildProcessSpawner from "effect/process/ChildProcessSpawner"
import { existsSync } from "node:fs"
import { availableParallelism } from "node:os"
import { join, resolve } from "node:path"
import { isUsualJar, starting, withoutJava } from "./Jar.ts"
import type { CannotStart } from "./Jar.ts"
import { frequentProgress, javaCommand, quickly } from "./javaOptions.ts"
import { failedStart } from "./javaVersion.ts"
import { mended } from "./mended.ts"
import { withoutPickedUp } from "./messages.ts"
import { ReportReader } from "./Report.ts"
import type { Progress, TlcReport } from "./Report.ts"
import { runResident } from "./Resident.ts"

/** The specification, its configuration or the trace in it is not one that TLC can run. Users mend the file. */
export class SpecRefused extends Data.TaggedError("SpecRefused")<{
  readonly message: string
  readonly warnings?: ReadonlyArray<string>
}> {
  override readonly [Runtime.errorExitCode] = 2
}

/** TLC ended without saying anything about the specification: out of memory, a full disk, a killed process. */
export class TlcCrashed extends Data.TaggedError("TlcCrashed")<{
  readonly message: string
  readonly warnings?: ReadonlyArray<string>
}> {
  override readonly [Runtime.errorExitCode] = 4
}

/** The crash behind an error of Java's process. Effect names a signal only in the error's cause. */
export const crashOf = (error: PlatformError.PlatformError): TlcCrashed => {
  const signal = /receipt of signal: '(\w+)'/.exec(String(error.reason.cause))?.[1]
  const hint = signal === "SIGKILL" ? ", which the system also sends when it runs out of memory" : ""
  return new TlcCrashed({ message: signal === undefined ? `TLC: ${error.message}` : `TLC's Java was ended by ${signal}${hint}` })
}

export interface TlcRun {
  /** The jar (`findJar`). */
  readonly jar: string
  /** The folder of the module and its configuration. */
  readonly dir: string
  /** The module's name, without `.tla`. */
  readonly module: string
  /** The configuration's file name in `dir`; by default the module's name with `.cfg`. */
  readonly config?: string
  /** A further folder where modules are looked for. */
  readonly library?: string
  /** Threads; by default one per core. Depth is exact with one only. Liveness is always checked with one. */
  readonly workers?: number
  /** Further arguments of TLC, such as `-deadlock`, `-simulate`, `num=10`. */
  readonly options?: ReadonlyArray<string>
  /**
   * It will end in seconds. Java then compiles quickly rather than well, by which longer runs are slower; and it stays for the next
   * run that is brief, which needs a fraction of the time (Resident.ts).
   */
  readonly brief?: boolean
  /** Java's arguments up to a main class that takes TLC's, where it isn't TLC's own (`distributed/`). */
  readonly main?: ReadonlyArray<string>
  /** Further options of Java, for a run that isn't brief. */
  readonly java?: ReadonlyArray<string>
  /** Without Memo.java and Resident.java. TLC would take either class for the operators of a module of its name. */
  readonly plain?: boolean
  /** Called with each line of its output. */
  readonly onLine?: (line: string) => void
  /** Java's largest heap, of a run that isn't brief; by default Java's own choice, a quarter of the memory. */
  readonly heapMb?: number
  /** Called with each progress report: the first after 3 s, then one a minute, or one every 2 s with `stop`. */
  readonly onProgress?: (progress: Progress) => Effect.Effect<void>
  /** When this completes, TLC is ended and the result is what it had reported so far, with the outcome "stopped". */
  readonly stop?: Effect.Effect<void>
}

export interface TlcResult extends TlcReport {
  /** Wall time, Java's start included. */
  readonly seconds: number
}

/** Runs TLC on a module to its end. Violations are results; errors are a specification that cannot run at all. */
export const runTlc: (run: TlcRun) => Effect.Effect<
  TlcResult,
  SpecRefused | TlcCrashed | CannotStart,
  FileSystem.FileSystem | ChildProcessSpawner.ChildProcessSpawner
> = Effect.fnUntraced(function*(run: TlcRun) {
  const files = yield* FileSystem.FileSystem
  const config = run.config ?? `${run.module}.cfg`
  const began = performance.now()
  const reader = new ReportReader(run.module, config)
  if (!existsSync(run.dir)) return yield* new SpecRefused({ message: `${run.dir}: no such folder` })

  // With several workers, TLC can miss a violation of liveness (tlaplus issue 971).
  // Only TLC knows whether a property needs that check, so it starts over when it announces one.
  const hasSeveralWorkers = run.main === undefined && (run.workers ?? availableParallelism()) > 1
  const startsOver = yield* Deferred.make<undefined>()
  const ended = yield* Effect.scoped(Effect.gen(function*() {
    const temporary = yield* files.makeTempDirectoryScoped({ prefix: "tlc-" })
    const onLine = (line: string) => {
      run.onLine?.(line)
      const progress = reader.line(line)
      if (hasSeveralWorkers && reader.checksLiveness) return Effect.asVoid(Deferred.succeed(startsOver, undefined))
      return progress && run.onProgress ? run.onProgress(progress) : Effect.void
    }
    const options = tlcOptions(run, config, temporary)
    // Whether TLC counts what it evaluates is settled when its classes are loaded.
    const withClasses = run.plain !== true && (yield* isUsualJar(run.jar))
    const mayShare = withClasses && run.brief === true && run.main === undefined && !options.includes("-coverage")
    const java = mayShare
      ? runResident(run.jar, run.library === undefined ? "" : resolve(run.dir, run.library), [...options, join(run.dir, run.module)], onLine)
      : runJava(run, [...options, run.module], temporary, withClasses, onLine)
    const stopped = run.stop?.pipe(Effect.as(undefined))
    return yield* Effect.raceAllFirst([java, Deferred.await(startsOver), ...(stopped ? [stopped] : [])])
  })).pipe(Effect.catchTag("PlatformError", crashOf))
  if (hasSeveralWorkers && reader.checksLiveness) return yield* runTlc({ ...run, workers: 1 })

  reader.complaints(ended?.complaints ?? "")
  const refusal = reader.refusal()
  if (refusal !== undefined) return yield* new SpecRefused({ message: refusal, warnings: reader.warned })
  if (reader.exhausted !== undefined) return yield* new TlcCrashed({ message: `TLC: ${reader.exhausted}`, warnings: reader.warned })
  if (ended !== undefined && !reader.hasBegun) return yield* starting(() => failedStart(`${ended.complaints}\n${reader.firstPrinted ?? ""}`))
  if (ended !== undefined && !reader.complete) {
    const first = withoutPickedUp(ended.complaints).split("\n").find((line) => line.trim() !== "") ?? reader.firstPrinted ?? "no message"
    return yield* new TlcCrashed({ message: `TLC ended with exit code ${ended.exitCode}: ${first}`, warnings: reader.warned })
  }
  const report = yield* Effect.try({
    try: () => reader.report(ended === undefined),
    catch: (error) => new TlcCrashed({ message: `TLC: ${(error as Error).message}` })
  })
  return { ...report, seconds: (performance.now() - began) / 1000 }
})

/** In a Java of its own. */
const runJava = Effect.fnUntraced(function*<E, R>(
  run: TlcRun,
  options: ReadonlyArray<string>,
  temporary: string,
  withClasses: boolean,
  onLine: (line: string) => Effect.Effect<void, E, R>
) {
  // In a folder of its own: TLC copies a class to where it puts its standard modules.
  const start = { jar: run.jar, program: "checker", directory: join(temporary, "classes"), main: "tlc2.TLC" } as const
  const main = run.main ?? (yield* starting((signal) => mended({ ...start, classes: withClasses ? ["Memo"] : [], signal })))
  const java = yield* ChildProcess.make(...javaCommand(temporary, [
    ...(run.heapMb === undefined ? [] : [`-Xmx${run.heapMb}m`]),
    ...(run.brief === true ? quickly : []),
    ...(run.stop === undefined ? [] : frequentProgress),
    ...(run.java ?? []),
    ...(run.library === undefined ? [] : [`-DTLA-Library=${run.library}`]),
    ...main,
    ...options
  ]), { cwd: run.dir, stdin: "ignore", killSignal: "SIGTERM", forceKillAfter: "2 seconds" })
    .pipe(Effect.mapError((error) => isNotFound(error) ? withoutJava() : error))
  const [exitCode, , complaints] = yield* Effect.all([
    java.exitCode,
    java.stdout.pipe(Stream.decodeText(), Stream.splitLines, Stream.runForEach(onLine)),
    java.stderr.pipe(
      Stream.decodeText(),
      Stream.splitLines,
      Stream.mapEffect((line) => {
        // A simulation waits forever for a thread that has died.
        const fatal = options.includes("-simulate") ? /\bjava\.lang\.\w+Error\b.*/.exec(line)?.[0] : undefined
        return fatal === undefined ? Effect.succeed(`${line}\n`) : Effect.fail(new TlcCrashed({ message: `TLC's simulation ended with ${fatal}` }))
      }),
      Stream.mkString
    )
  ], { concurrency: "unbounded" })
  return { exitCode: String(exitCode), complaints }
})

// TLC names its state folder by the second it was started in: without folders of their own, two runs at once trip over each
// other. `-fp 0`, because the polynomial is drawn by lot otherwise and no two runs give a state the same fingerprint.
function tlcOptions(run: TlcRun, config: string, temporary: string): Array<string> {
  return [
    ...(run.main === undefined ? ["-workers", String(run.workers ?? availableParallelism())] : []),
    "-tool", "-fp", "0", "-metadir", temporary, "-config", config,
    ...(run.options ?? [])
  ]
}

function isNotFound(error: PlatformError.PlatformError): boolean {
  return error.reason._tag === "NotFound"
}
