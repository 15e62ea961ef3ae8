/**
 * Benchmark of `explore` and `equal` beside TLC, on four models. The figures are CPU times, with child processes.
 * Run `node bench/protocol.ts [--quick] [--json]`.
 */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { parseArgs } from "node:util"
import { projectJar } from "../check/models/compare/TlcModel.ts"
import type { Finding } from "../check/tools/protocol/index.ts"
import { execFileSync } from "../check/tools/support/childProcess.ts"
import { grouped } from "../check/tools/support/figures.ts"
import { withoutStatistics } from "../check/tools/tlc/withoutStatistics.ts"
import { modelsOf } from "./protocol/models.ts"

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))
const smallTwin = pathOf("../examples/protocols/two-phase-commit/twin.ts")

export interface ProtocolFigures {
  readonly model: string
  readonly shape: string
  readonly states: number
  /** TLC with one worker. */
  readonly tlcSeconds: number
  /** The call of `explore`, without startup. */
  readonly callSeconds: number
  /** The command `lockstep explore`. */
  readonly commandSeconds: number
  /** The same with `--audit quick`. */
  readonly quickSeconds: number
  readonly bytesPerState: number
  /** The command `lockstep equal`, which is measured on two-phase commit only. */
  readonly equalSeconds?: number
}

interface Run {
  readonly states: number
  readonly seconds: number
}

/** The command must succeed. The last line that the shell's `times` prints is the CPU time of the shell's children. */
const timed = (cwd: string, ...command: ReadonlyArray<string>): { stdout: string; seconds: number } => {
  const output = execFileSync("sh", ["-c", `"$@" && times`, "sh", ...command], { cwd, encoding: "utf8", stdio: "pipe" })
  const lines = output.trimEnd().split("\n")
  const parts = Array.from(lines.at(-1)!.matchAll(/(\d+)m([\d.]+)s/g), ([, m, s]) => 60 * Number(m) + Number(s))
  return { stdout: lines.slice(0, -2).join("\n"), seconds: parts[0]! + parts[1]! }
}

const byTlc = (directory: string, jar: string, module: string): Run => {
  const options = ["-XX:+UseParallelGC", withoutStatistics(directory)]
  const { seconds, stdout } = timed(directory, "java", ...options, "-cp", jar, "tlc2.TLC", module)
  return { states: Number(/^\d+ states generated, (\d+) distinct states found/m.exec(stdout)?.[1]), seconds }
}

const byLockstep = (directory: string, ...args: ReadonlyArray<string>): Run => {
  const { seconds, stdout } = timed(directory, process.execPath, pathOf("../cli/main.ts"), ...args, "--json")
  return { states: (JSON.parse(stdout) as Finding).counts["states"]!, seconds }
}

/** The result of a script in `protocol/`, from a new process. */
const byScript = <R extends Run>(script: string, module: string, quick: boolean): R => {
  const args = [pathOf(`protocol/${script}`), module, ...quick ? ["--quick"] : []]
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" })) as R
}

const writeModel = (directory: string, module: string, config: string, quick: boolean): void => {
  copyFileSync(pathOf(`protocol/${module}.tla`), join(directory, `${module}.tla`))
  writeFileSync(join(directory, `${module}.cfg`), `INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n${config}\n`)
  writeFileSync(
    join(directory, "twin.mjs"),
    `import { modelsOf } from ${JSON.stringify(new URL("protocol/models.ts", import.meta.url).href)}\n`
      + `export default modelsOf(${quick}).${module}.twin\n`
  )
}

/** Throws if Lockstep and TLC count different numbers of states. */
export const measureProtocols = async (quick: boolean): Promise<ReadonlyArray<ProtocolFigures>> => {
  const jar = await Effect.runPromise(Effect.provide(projectJar, NodeServices.layer))
  const directory = mkdtempSync(join(tmpdir(), "lockstep-bench-"))
  try {
    // The first command fills Node's compile cache.
    if (!quick) timed(directory, process.execPath, pathOf("../cli/main.ts"), "explore", smallTwin)
    return Object.entries(modelsOf(quick)).map(([module, { config, shape, title }]) => {
      console.error(`measuring ${title}`)
      writeModel(directory, module, config, quick)
      const tlc = byTlc(directory, jar, module)
      const secondsOf = ({ seconds, states }: Run): number => {
        if (states !== tlc.states) throw new Error(`${title}: Lockstep finds ${states} states, and TLC ${tlc.states}`)
        return seconds
      }
      const call = byScript<Run & { readonly bytesPerState: number }>("explore.ts", module, quick)
      return {
        model: title,
        shape,
        states: tlc.states,
        tlcSeconds: tlc.seconds,
        callSeconds: secondsOf(call),
        commandSeconds: secondsOf(byLockstep(directory, "explore", "twin.mjs")),
        quickSeconds: secondsOf(byLockstep(directory, "explore", "twin.mjs", "--audit", "quick")),
        bytesPerState: call.bytesPerState,
        ...module === "Commit" && { equalSeconds: secondsOf(byLockstep(directory, "equal", "Commit.tla", "twin.mjs")) }
      }
    })
  } finally {
    rmSync(directory, { recursive: true })
  }
}

const textOf = (figures: ProtocolFigures): string => {
  const { bytesPerState, callSeconds, commandSeconds, equalSeconds, model, shape, states, tlcSeconds } = figures
  const line = (name: string, seconds: number): string => {
    const ratio = seconds < tlcSeconds
      ? `${(tlcSeconds / seconds).toFixed(1)}× less than TLC`
      : `${(seconds / tlcSeconds).toFixed(1)}× TLC's`
    return `  ${name.padEnd(28)}${seconds.toFixed(2)} s: ${ratio}`
  }
  return [
    `${model} (${shape}): ${grouped(states)} states, ${grouped(bytesPerState)} bytes each; CPU time`,
    `  ${"TLC, 1 worker".padEnd(28)}${tlcSeconds.toFixed(2)} s`,
    line("explore(), without startup", callSeconds),
    line("lockstep explore", commandSeconds),
    line("with --audit quick", figures.quickSeconds),
    ...equalSeconds === undefined ? [] : [line("lockstep equal", equalSeconds)]
  ].join("\n")
}

export const protocols = async (quick = false): Promise<string> =>
  (await measureProtocols(quick)).map(textOf).join("\n")

if (import.meta.main) {
  const { json, quick = false } =
    parseArgs({ options: { json: { type: "boolean" }, quick: { type: "boolean" } } }).values
  console.log(json ? JSON.stringify(await measureProtocols(quick)) : await protocols(quick))
}
