/**
 * Benchmark of `explore` and `equal` beside TLC, on the two-phase commit of the examples. Each figure is the CPU time of
 * a whole command with its child processes. Run `node bench/protocol.ts [participants]`.
 */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { execFileSync } from "node:child_process"
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { projectJar } from "../check/models/TlcModel.ts"
import type { Finding } from "../check/tools/protocol/index.ts"
import { grouped } from "../check/tools/support/figures.ts"

const example = new URL("../examples/protocols/two-phase-commit/", import.meta.url)
const main = fileURLToPath(new URL("../cli/main.ts", import.meta.url))
const module = "TwoPhaseCommit.tla"

interface Run {
  readonly states: number
  readonly seconds: number
}

/** The command must succeed. The last line that the shell's `times` prints is the CPU time of the shell's children. */
const timed = (cwd: string, ...command: ReadonlyArray<string>): { readonly stdout: string; readonly seconds: number } => {
  const output = execFileSync("sh", ["-c", `"$@" && times`, "sh", ...command], { cwd, encoding: "utf8", stdio: "pipe" })
  const lines = output.trimEnd().split("\n")
  const parts = Array.from(lines.at(-1)!.matchAll(/(\d+)m([\d.]+)s/g), ([, m, s]) => 60 * Number(m) + Number(s))
  return { stdout: lines.slice(0, -2).join("\n"), seconds: parts[0]! + parts[1]! }
}

const byTlc = (directory: string, jar: string): Run => {
  const { seconds, stdout } = timed(directory, "java", "-XX:+UseParallelGC", "-cp", jar, "tlc2.TLC", "-workers", "1", module)
  return { states: Number(/^\d+ states generated, (\d+) distinct states found/m.exec(stdout)?.[1]), seconds }
}

const byLockstep = (directory: string, ...args: ReadonlyArray<string>): Run => {
  const { seconds, stdout } = timed(directory, process.execPath, main, ...args, "--json")
  return { states: (JSON.parse(stdout) as Finding).counts["states"]!, seconds }
}

const writeModel = (directory: string, size: number): void => {
  const participants = Array.from({ length: size }, (_, k) => `p${k + 1}`)
  copyFileSync(new URL(module, example), join(directory, module))
  writeFileSync(
    join(directory, "TwoPhaseCommit.cfg"),
    `SPECIFICATION Spec\nCONSTANT Participant = {${participants.join(", ")}}\nINVARIANT Atomicity\n`
  )
  writeFileSync(
    join(directory, "twin.mjs"),
    `import { twoPhaseCommit } from ${JSON.stringify(new URL("twin.ts", example).href)}\n`
      + `export default twoPhaseCommit(${JSON.stringify(participants)})\n`
  )
}

export const protocols = async (size = 6): Promise<string> => {
  if (!Number.isInteger(size) || size < 1) throw new Error("the number of participants must be a positive integer")
  const jar = await Effect.runPromise(Effect.provide(projectJar, NodeServices.layer))
  const directory = mkdtempSync(join(tmpdir(), "lockstep-bench-"))
  try {
    writeModel(directory, size)
    const tlc = byTlc(directory, jar)
    const explore = byLockstep(directory, "explore", "twin.mjs")
    const equal = byLockstep(directory, "equal", module, "twin.mjs")
    if (explore.states !== tlc.states || equal.states !== tlc.states) {
      throw new Error(`the numbers of states differ: TLC ${tlc.states}, explore ${explore.states}, equal ${equal.states}`)
    }
    return [
      `Two-phase commit, ${size} participants: ${grouped(tlc.states)} states; CPU time, startup included`,
      `  TLC, 1 worker  ${tlc.seconds.toFixed(1)} s`,
      `  explore        ${explore.seconds.toFixed(1)} s: ${(tlc.seconds / explore.seconds).toFixed(1)}× less than TLC`,
      `  equal          ${equal.seconds.toFixed(1)} s: ${(equal.seconds / tlc.seconds).toFixed(1)}× TLC's`
    ].join("\n")
  } finally {
    rmSync(directory, { recursive: true })
  }
}

if (import.meta.main) console.log(await protocols(process.argv[2] === undefined ? undefined : Number(process.argv[2])))
