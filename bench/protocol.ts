/**
 * Benchmark of `explore` and `equal` beside TLC, on two-phase commit. The figures are CPU times, with child processes.
 * Run `node bench/protocol.ts [managers]`.
 */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { execFileSync } from "node:child_process"
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { projectJar } from "../check/models/compare/TlcModel.ts"
import type { Finding } from "../check/tools/protocol/index.ts"
import { grouped } from "../check/tools/support/figures.ts"
import { managers } from "./protocol/twin.ts"

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url))
const module = "Commit.tla"
const smallTwin = pathOf("../examples/protocols/two-phase-commit/twin.ts")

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

const byTlc = (directory: string, jar: string): Run => {
  const { seconds, stdout } = timed(directory, "java", "-XX:+UseParallelGC", "-cp", jar, "tlc2.TLC", module)
  return { states: Number(/^\d+ states generated, (\d+) distinct states found/m.exec(stdout)?.[1]), seconds }
}

const byLockstep = (directory: string, ...args: ReadonlyArray<string>): Run => {
  const { seconds, stdout } = timed(directory, process.execPath, pathOf("../cli/main.ts"), ...args, "--json")
  return { states: (JSON.parse(stdout) as Finding).counts["states"]!, seconds }
}

/** The call of `explore` alone, in a new process. */
const byLibrary = (size: number): Run =>
  JSON.parse(execFileSync(process.execPath, [pathOf("protocol/explore.ts"), String(size)], { encoding: "utf8" })) as Run

const writeModel = (directory: string, size: number): void => {
  copyFileSync(pathOf(`protocol/${module}`), join(directory, module))
  writeFileSync(
    join(directory, "Commit.cfg"),
    `INIT Init\nNEXT Next\nCONSTANT Manager = {${managers(size).join(", ")}}\nINVARIANT Consistent\n`
  )
  writeFileSync(
    join(directory, "twin.mjs"),
    `import { twoPhase } from ${JSON.stringify(new URL("protocol/twin.ts", import.meta.url).href)}\n`
      + `export default twoPhase(${size})\n`
  )
}

export const protocols = async (size = 7): Promise<string> => {
  if (!Number.isInteger(size) || size < 1) throw new Error("the number of managers must be a positive integer")
  const jar = await Effect.runPromise(Effect.provide(projectJar, NodeServices.layer))
  const directory = mkdtempSync(join(tmpdir(), "lockstep-bench-"))
  try {
    writeModel(directory, size)
    const tlc = byTlc(directory, jar)
    const line = (name: string, { seconds, states }: Run): string => {
      if (states !== tlc.states) throw new Error(`${name} finds ${states} states, and TLC ${tlc.states}`)
      const ratio = seconds < tlc.seconds
        ? `${(tlc.seconds / seconds).toFixed(1)}× less than TLC`
        : `${(seconds / tlc.seconds).toFixed(1)}× TLC's`
      return `  ${name.padEnd(28)}${seconds.toFixed(2)} s: ${ratio}`
    }
    // The first command fills Node's compile cache.
    timed(directory, process.execPath, pathOf("../cli/main.ts"), "explore", smallTwin)
    return [
      `Two-phase commit, ${size} managers: ${grouped(tlc.states)} states; CPU time`,
      `  ${"TLC, 1 worker".padEnd(28)}${tlc.seconds.toFixed(2)} s`,
      line("explore(), without startup", byLibrary(size)),
      line("lockstep explore", byLockstep(directory, "explore", "twin.mjs")),
      line("lockstep equal", byLockstep(directory, "equal", module, "twin.mjs"))
    ].join("\n")
  } finally {
    rmSync(directory, { recursive: true })
  }
}

if (import.meta.main) console.log(await protocols(process.argv[2] === undefined ? undefined : Number(process.argv[2])))
