/** Starts the JVM that runs the oracle (java/Oracle.java). The JVM ends when its input does, hence with this process. */
import { spawn } from "node:child_process"
import type { Socket } from "node:net"
import { join, resolve } from "node:path"
import { isPinnedJar } from "../../tlc/cache.ts"
import { javaCommand, quickly, residentOptions, serialCollector } from "../../tlc/javaOptions.ts"
import { failedStart } from "../../tlc/javaVersion.ts"
import { mended } from "../../tlc/mended.ts"
import { ToolMissing } from "./errors.ts"
import { findTlc } from "./findTlc.ts"
import { isFile, sourceOf } from "./readable.ts"

export interface Launch {
  /** A temporary directory with `name.tla`, `name.cfg` and the imported modules. */
  readonly directory: string
  readonly name: string
  readonly nil: string
  readonly jar: string | undefined
  readonly java: ReadonlyArray<string>
  /** Kills the JVM. */
  readonly signal: AbortSignal
  readonly onOutput: (bytes: Uint8Array) => void
  /** Receives what the JVM writes to stderr, which has TLC's warnings. */
  readonly onMessages?: (text: string) => void
}

export interface Exit {
  /** The exit code, or the signal. */
  readonly status: number | string
  /** The end of what the JVM wrote to stderr. */
  readonly messages: string
}

export interface Jvm {
  write(line: string): void
  /** Whether the JVM keeps this process alive. An idle one does not, so a forgotten `close` blocks no exit. */
  hold(isHeld: boolean): void
  /** Rejects with ToolMissing if Java or the jar is the cause. */
  readonly ended: Promise<Exit>
}

/** The oracle has one thread, and its stdout is for replies alone. */
const flags = [
  ...serialCollector,
  "-XX:-UsePerfData",
  ...quickly,
  "-XX:+DisplayVMOutputToStderr",
  "-Xlog:disable",
  "-Xlog:all=error:stderr"
]

/** Oracle.java's exit codes for a module that TLC refuses, and for a jar without the internals that it uses. */
export const refusedStatus = 2
const unfitStatus = 4

/** Memo.class overrides the operators of any module with its name, so a user's own module Memo must not get it. */
export const importsMemo = (directory: string): boolean => {
  const file = join(directory, "Memo.tla")
  return isFile(file) && sourceOf(file).includes("Memo.java")
}

/** A resident JVM takes its modules from its input (residentJvm.ts). */
export const startJvm = async (launch: Launch, isResident = false): Promise<Jvm> => {
  const { directory, name, nil, onMessages, onOutput, signal, ...given } = launch
  const jar = given.jar === undefined ? await findTlc(signal) : resolve(given.jar)
  const isPinned = isPinnedJar(jar)
  const main = await mended({
    jar,
    program: "checker",
    directory: join(directory, "classes"),
    classes: isResident ? ["Memo", "Resident"] : isPinned && importsMemo(directory) ? ["Memo"] : [],
    main: `tlc2.tool.impl.${isResident ? "ResidentOracle" : "Oracle"}`,
    signal
  })
  signal.throwIfAborted()
  const java = spawn(
    ...javaCommand(directory, [
      ...flags,
      ...given.java,
      `-Doracle.temporary=${directory}`,
      ...isResident ? [...residentOptions, ...main, jar] : [...main, name, name, nil]
    ]),
    // In a process group of its own, the JVM does not fail on a Ctrl-C before this process has handled it.
    { cwd: directory, detached: process.platform !== "win32" }
  )

  let messages = ""
  let hasBegun = false
  java.stdout.on("data", onOutput)
  java.stderr.setEncoding("utf8").on("data", (text: string) => {
    messages = (messages + text).slice(-1_000_000)
    hasBegun ||= messages.includes("@!@!@STARTMSG")
    onMessages?.(text)
  })
  // The exit reports the cause of a failed write.
  java.stdin.on("error", () => {})
  const hold = (isHeld: boolean): void => {
    for (const handle of [java, ...[java.stdin, java.stdout, java.stderr] as Array<Socket>]) {
      if (isHeld) handle.ref()
      else handle.unref()
    }
  }
  signal.addEventListener("abort", () => {
    hold(true)
    // If `java` is a script, the signal ends only the script, and the end of the input ends the JVM.
    java.stdin.destroy()
    java.kill("SIGKILL")
  })

  const ended = new Promise<number | string>((end) => {
    java.on("error", (error) => end(error.message))
    java.on("close", (code, killer) => end(code ?? killer!))
  }).then(async (status): Promise<Exit> => {
    if (signal.aborted || status === refusedStatus) return { status, messages }
    if (!isPinned && (status === unfitStatus || /java\.lang\.(?:NoClassDefFound|Verify)Error/.test(messages))) {
      throw new ToolMissing(
        `${jar} does not fit: this tool uses internals of TLC that this build lacks. `
          + "Use another build, or unset $TLA2TOOLS_JAR and the option jar to use the pinned one"
      )
    }
    return hasBegun ? { status, messages } : failedStart(messages)
  })
  return { write: (line) => void java.stdin.write(`${line}\n`), hold, ended }
}
