/**
 * Long-lived JVMs (Resident.java). Each runs TLC repeatedly and reuses the code that it has compiled. A JVM serves one
 * run at a time, and exits with this process or when a run does not finish.
 */
import * as NodeStream from "@effect/platform-node/NodeStream"
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { spawn } from "node:child_process"
import type { ChildProcessWithoutNullStreams } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import type { Socket } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { starting } from "./Jar.ts"
import { frequentProgress, javaCommand, quickly, residentOptions } from "./javaOptions.ts"
import { failedStart } from "./javaVersion.ts"
import { mended } from "./mended.ts"

/** Enough for whatever is done in seconds. */
const heapMb = 2_048

/** What Resident.java says at the end of a run, with TLC's exit code. */
const End = /^@!@!@RUN (\d+) @!@!@$/

interface Resident {
  readonly jar: string
  readonly java: ChildProcessWithoutNullStreams
  /** Java's temporary folder. */
  readonly folder: string
  readonly ended: Promise<unknown>
  /** What Java has written to its standard error in this run. */
  complaints: string
  isFree: boolean
}

const idle = new Set<Resident>()

const start = async (jar: string, signal: AbortSignal): Promise<Resident> => {
  const folder = mkdtempSync(join(tmpdir(), "tlc-"))
  try {
    const directory = join(folder, "classes")
    const classes = ["Memo", "Resident"] as const
    const main = await mended({ jar, program: "checker", directory, classes, main: "Resident", signal })
    const options = [...residentOptions, `-Xmx${heapMb}m`, ...quickly, ...frequentProgress]
    const java = spawn(...javaCommand(folder, [...options, ...main, jar]), { cwd: folder })
    const ended = new Promise((resolve) => java.once("close", resolve))
    const resident: Resident = { jar, java, folder, ended, complaints: "", isFree: false }
    java.stderr.setEncoding("utf8").on("data", (text: string) => resident.complaints += text)
    // Whoever writes to one that has ended learns it by its exit code.
    java.stdin.on("error", () => {})
    java.once("exit", () => idle.delete(resident))
    await once(java, "spawn").catch((error: Error) => failedStart(error.message))
    return resident
  } catch (error) {
    rmSync(folder, { recursive: true, force: true })
    throw error
  }
}

/** Whether this process stays for its sake. */
const hold = ({ java }: Resident, isHeld: boolean): void => {
  for (const each of [java, java.stdin, java.stdout, java.stderr] as ReadonlyArray<unknown> as ReadonlyArray<Socket>) {
    if (isHeld) each.ref()
    else each.unref()
  }
}

const take = Effect.fnUntraced(function*(jar: string) {
  const resident = [...idle].find((one) => one.jar === jar) ?? (yield* starting((signal) => start(jar, signal)))
  idle.delete(resident)
  hold(resident, true)
  resident.isFree = false
  resident.complaints = ""
  return resident
})

const leave = (resident: Resident) =>
  Effect.promise(async () => {
    const { ended, folder, isFree, java } = resident
    if (isFree && java.exitCode === null && java.signalCode === null) {
      idle.add(resident)
      hold(resident, false)
      return
    }
    java.stdin.end()
    java.stdout.destroy()
    const late = setTimeout(() => java.kill("SIGKILL"), 2_000)
    await ended
    clearTimeout(late)
    rmSync(folder, { recursive: true, force: true })
  })

/**
 * Runs TLC with these arguments, the module's file last, in a Java of the scope, and hands on each line that it says. Yields its exit
 * code, or what ended it, and what Java had to complain of.
 */
export const runResident = Effect.fnUntraced(function*<E, R>(
  jar: string,
  library: string,
  options: ReadonlyArray<string>,
  onLine: (line: string) => Effect.Effect<void, E, R>
) {
  const resident = yield* Effect.acquireRelease(take(jar), leave)
  const { ended, java } = resident
  java.stdin.write(`${[library, ...options].map(encodeURIComponent).join(" ")}\n`)
  let exitCode: string | undefined
  yield* NodeStream.fromReadable<Uint8Array, never>({ evaluate: () => java.stdout, closeOnDone: false }).pipe(
    Stream.decodeText(),
    Stream.splitLines,
    Stream.takeWhile((line) => {
      exitCode = End.exec(line)?.[1]
      return exitCode === undefined
    }),
    Stream.runForEach(onLine)
  )
  resident.isFree = exitCode !== undefined
  if (exitCode === undefined) yield* Effect.promise(() => ended)
  return { exitCode: exitCode ?? String(java.exitCode ?? java.signalCode), complaints: resident.complaints }
})
