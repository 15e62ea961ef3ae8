/** Starts the JVM that runs the oracle (java/Oracle.java). The JVM ends when its input does, hence with this process. */
import { spawn } from "node:child_process"
import { mkdirSync, writeFileSync } from "node:fs"
import type { Socket } from "node:net"
import { delimiter, join, resolve } from "node:path"
import { javaCommand, quickly, residentOptions, serialCollector } from "../../tlc/javaOptions.ts"
import { memoClass } from "../../tlc/memoClass.ts"
import { mended } from "../../tlc/mended.ts"
import { residentClass } from "../../tlc/residentClass.ts"
import { ToolMissing } from "./errors.ts"
import { findTlc, isPinnedJar, sharingFor } from "./findTlc.ts"
import { oracleClasses } from "./oracleClasses.ts"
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

const oracle = "tlc2.tool.impl.Oracle"

/** Oracle.java's exit codes for a module that TLC refuses, and for a jar without the internals that it uses. */
export const refusedStatus = 2
const unfitStatus = 4

/** Memo.class overrides the operators of any module with its name, so a user's own module Memo must not get it. */
export const importsMemo = (directory: string): boolean => {
  const file = join(directory, "Memo.tla")
  return isFile(file) && sourceOf(file).includes("Memo.java")
}

const writeClasses = (classes: string, withMemo: boolean): void => {
  const tlcPackage = join(classes, "tlc2", "tool", "impl")
  mkdirSync(tlcPackage, { recursive: true })
  for (const [name, bytes] of Object.entries(oracleClasses)) {
    writeFileSync(join(tlcPackage, `${name}.class`), bytes, "base64")
  }
  if (withMemo) writeFileSync(join(classes, "Memo.class"), memoClass)
}

/** A resident JVM takes its modules from its input (residentJvm.ts). */
export const startJvm = async (launch: Launch, isResident = false): Promise<Jvm> => {
  const { directory, name, nil, onMessages, onOutput, signal, ...given } = launch
  const jar = given.jar === undefined ? await findTlc(signal) : resolve(given.jar)
  const sharing = await sharingFor(jar, signal)
  const isPinned = isPinnedJar(jar)
  signal.throwIfAborted()
  const classes = join(directory, "classes")
  writeClasses(classes, isResident || (isPinned && importsMemo(directory)))
  if (isResident) writeFileSync(join(classes, "Resident.class"), residentClass)
  const main = isResident
    ? [...residentOptions, ...mended(jar, classes, "tlc2.tool.impl.ResidentOracle"), jar]
    : [...mended(jar, classes, oracle), name, name, nil]
  const java = spawn(
    ...javaCommand(directory, [
      ...sharing,
      ...flags,
      ...given.java,
      `-Doracle.temporary=${directory}`,
      "-cp",
      `${jar}${delimiter}${classes}`,
      ...main
    ]),
    // In a process group of its own, the JVM does not fail on a Ctrl-C before this process has handled it.
    { cwd: directory, detached: process.platform !== "win32" }
  )

  let messages = ""
  java.stdout.on("data", onOutput)
  java.stderr.setEncoding("utf8").on("data", (text: string) => {
    messages = (messages + text).slice(-1_000_000)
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
    await (await import("./setUpTlc.ts")).checkJava()
    if (isPinned || (status !== unfitStatus && !/java\.lang\.(?:NoClassDefFound|Verify)Error/.test(messages))) {
      return { status, messages }
    }
    throw new ToolMissing(
      `${jar} does not fit: this tool uses internals of TLC that this build lacks. `
        + "Use another build, or unset $TLA2TOOLS_JAR and the option jar to use the pinned one"
    )
  })
  return { write: (line) => void java.stdin.write(`${line}\n`), hold, ended }
}
