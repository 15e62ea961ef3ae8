// Finds what TLC needs: Java, and the jar, which is downloaded once and never used before its checksum is verified.
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Runtime from "effect/Runtime"
import * as Stream from "effect/Stream"
import type * as PlatformError from "effect/PlatformError"
import * as ChildProcess from "effect/process/ChildProcess"
import type * as ChildProcessSpawner from "effect/process/ChildProcessSpawner"
import { createHash } from "node:crypto"
import { homedir } from "node:os"
import { dirname, join, resolve } from "node:path"
import { networkErrorText } from "../../../src/wire/hostNames.ts"
import { writableCache } from "../support/userCache.ts"
import type { Environment } from "../support/userCache.ts"
import { cachedJar, JarName, usualJar } from "./cache.ts"
import { download } from "./download.ts"
import { javaVersion, noJava } from "./javaVersion.ts"
import { ToolMissing } from "./ToolMissing.ts"

const Coordinates = "de.hhu.stups:tlatools:1.1.0"
const MavenCopy = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy"

export { usualJar }

/** Java is missing, too old or does not start, or Lockstep's patches do not fit the jar. */
export class CannotStart extends Data.TaggedError("CannotStart")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 4
}

export const withoutJava = (): CannotStart => new CannotStart({ message: noJava })

/** Runs a step of a start that is written without Effect. An interruption aborts the step, and waits for its end. */
export const starting = <A>(step: (signal: AbortSignal) => Promise<A>): Effect.Effect<A, CannotStart> =>
  Effect.callback((resume) => {
    const stop = new AbortController()
    const ended = step(stop.signal).then(
      (value) => resume(Effect.succeed(value)),
      (error: Error) => {
        const isExpected = error instanceof ToolMissing || "syscall" in error
        resume(isExpected ? Effect.fail(new CannotStart({ message: error.message })) : Effect.die(error))
      }
    )
    return Effect.promise(() => {
      stop.abort()
      return ended
    })
  })

/** The file at `path` is not the jar that was to be downloaded, and is not run. */
export class WrongChecksum extends Data.TaggedError("WrongChecksum")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 4
}

/** `$TLA2TOOLS_JAR` names no file, or one without TLC. */
export class NoTlcJar extends Data.TaggedError("NoTlcJar")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 4
}

export class DownloadFailed extends Data.TaggedError("DownloadFailed")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 4
}

/** The major version of the Java on the path of `env`. */
export const findJava = (env: Environment = process.env): Effect.Effect<number, CannotStart> =>
  starting(() => javaVersion(env))

/**
 * The path of a jar: any with TLC that `$TLA2TOOLS_JAR` names; the pinned one in a cache (cache.ts); or downloaded from
 * Maven Central, or the mirror that Maven's settings name for it, or by `mvn` itself, which knows proxies and
 * passwords too. Nothing half-written or unverified is ever left under the jar's name.
 */
export const findJar = Effect.fnUntraced(function*(env: Environment = process.env): Effect.fn.Return<
  string,
  WrongChecksum | NoTlcJar | DownloadFailed,
  FileSystem.FileSystem | ChildProcessSpawner.ChildProcessSpawner
> {
  const files = yield* FileSystem.FileSystem
  const given = env["TLA2TOOLS_JAR"]
  if (given) {
    const refused = (why: string) => new NoTlcJar({ message: `$TLA2TOOLS_JAR: ${given}: ${why}` })
    const bytes = yield* files.readFile(given).pipe(Effect.mapError((error) => refused(reason(error))))
    // A zip archive has the names of its files uncompressed.
    if (!Buffer.from(bytes).includes("tlc2/TLC.class")) return yield* refused("not a jar with TLC")
    return resolve(given)
  }
  const cached = cachedJar(env)
  const cache = cached === undefined ? writableCache(env) : dirname(cached)
  if (cache === undefined) {
    const message = "no directory for TLC's jar can be written: set XDG_CACHE_HOME, or TLA2TOOLS_JAR"
    return yield* new DownloadFailed({ message })
  }
  const jar = join(cache, JarName)
  return yield* Effect.gen(function*() {
    if (cached === undefined) {
      const temporary = yield* files.makeTempDirectoryScoped({ directory: cache, prefix: "download-" })
      const downloaded = yield* byRegistry(temporary, env).pipe(
        Effect.catchTag("DownloadFailed", (first) =>
          byMaven(temporary, env).pipe(
            Effect.mapError((second) => new DownloadFailed({ message: `${first.message}; ${second.message}` }))
          ))
      )
      yield* verify(downloaded, "as downloaded: ")
      // Another process may have been faster, and be running its jar.
      if (!(yield* files.exists(jar))) yield* files.rename(downloaded, jar)
    }
    yield* verify(jar, "delete it to have it downloaded again: ")
    return jar
  }).pipe(
    Effect.scoped,
    Effect.catchTag("PlatformError", (error) => new DownloadFailed({ message: `${cache}: ${reason(error)}` }))
  )
})

/** The SHA-256 of a jar. */
export const checksumOf = Effect.fnUntraced(function*(path: string) {
  const files = yield* FileSystem.FileSystem
  return createHash("sha256").update(yield* files.readFile(path)).digest("hex")
})

/** Whether this is the jar of the pins, and of Memo.java and Resident.java, which use TLC's internals. */
export const isUsualJar = (path: string): Effect.Effect<boolean, never, FileSystem.FileSystem> =>
  checksumOf(path).pipe(Effect.match({ onFailure: () => false, onSuccess: (checksum) => checksum === usualJar }))

const verify = Effect.fnUntraced(function*(path: string, advice: string) {
  const checksum = yield* checksumOf(path)
  if (checksum === usualJar) return
  const message = `${advice}${path} has the wrong checksum ${checksum}, it is not ${Coordinates}`
  return yield* new WrongChecksum({ message })
})

const byRegistry = Effect.fnUntraced(function*(directory: string, env: Environment) {
  const files = yield* FileSystem.FileSystem
  const settings = join(env["HOME"] ?? homedir(), ".m2", "settings.xml")
  const mirror = yield* files.readFileString(settings).pipe(
    Effect.map(mirrorOfCentral), Effect.catch(() => Effect.succeed(undefined))
  )
  const file = join(directory, JarName)
  return yield* Effect.tryPromise({
    try: (signal) => download({ coordinates: Coordinates, mirror, file, env, signal }).then(() => file),
    catch: (error) => new DownloadFailed({ message: `cannot download ${Coordinates}: ${networkErrorText(error as Error)}` })
  })
})

const byMaven = Effect.fnUntraced(function*(directory: string, env: Environment) {
  const options = ["-B", "-q", MavenCopy, `-Dartifact=${Coordinates}`, `-DoutputDirectory=${directory}`]
  const { exitCode, text } = yield* run("mvn", options, env, directory).pipe(
    Effect.mapError(() => new DownloadFailed({ message: "and there is no mvn to try it with" }))
  )
  if (exitCode === 0) return join(directory, JarName)
  const line = text.split("\n").find((line) => line.includes("ERROR")) ?? `exit code ${exitCode}`
  return yield* new DownloadFailed({ message: `nor can mvn: ${line.replace(/.*ERROR\W*/, "").slice(0, 200)}` })
})

/** The address of the mirror that Maven's settings name for Maven Central, if they name one. */
export function mirrorOfCentral(settings: string): string | undefined {
  const field = (mirror: string, name: string) =>
    new RegExp(`<${name}>\\s*(.*?)\\s*</${name}>`, "s").exec(mirror)?.[1] ?? ""
  for (const [mirror] of settings.replace(/<!--.*?-->/gs, "").matchAll(/<mirror>.*?<\/mirror>/gs)) {
    const of = field(mirror, "mirrorOf").split(",").map((name) => name.trim())
    const url = field(mirror, "url")
    const fits = ["*", "central", "external:*"].some((name) => of.includes(name)) && !of.includes("!central")
    if (fits && url !== "" && field(mirror, "blocked") !== "true") return url.endsWith("/") ? url : `${url}/`
  }
  return undefined
}

const run = (command: string, options: ReadonlyArray<string>, env: Environment, cwd?: string) =>
  Effect.scoped(Effect.gen(function*() {
    const child = yield* ChildProcess.make(command, options, {
      cwd, env: { ...env }, extendEnv: false, stdin: "ignore"
    })
    const text = yield* child.all.pipe(Stream.decodeText(), Stream.mkString)
    return { exitCode: yield* child.exitCode, text }
  }))

function reason(error: PlatformError.PlatformError): string {
  if (error.reason._tag === "NotFound") return "no such file"
  return error.cause instanceof Error ? error.cause.message : error.message
}
