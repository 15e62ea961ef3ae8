/** Timed runs of TLC and of the command line on the models. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { copyFileSync, mkdtempDisposableSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { projectJar } from "../../check/models/compare/TlcModel.ts"
import type { Finding } from "../../entries/protocol.ts"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { withoutStatistics } from "../../check/tools/tlc/withoutStatistics.ts"
import { modelsOf } from "./models.ts"

const thisClone = join(import.meta.dirname, "../..")

interface Times {
  /** CPU time, with child processes. */
  readonly seconds: number
  readonly wallSeconds: number
}

export interface Run extends Times {
  readonly states: number
}

/** The command must succeed. The last line that the shell's `times` prints is the CPU time of the shell's children. */
const timed = (cwd: string, ...command: ReadonlyArray<string>): Times & { readonly stdout: string } => {
  const start = performance.now()
  const output = execFileSync("sh", ["-c", `"$@" && times`, "sh", ...command], { cwd, encoding: "utf8", stdio: "pipe" })
  const wallSeconds = (performance.now() - start) / 1000
  const lines = output.trimEnd().split("\n")
  const parts = Array.from(lines.at(-1)!.matchAll(/(\d+)m([\d.]+)s/g), ([, m, s]) => 60 * Number(m) + Number(s))
  return { stdout: lines.slice(0, -2).join("\n"), seconds: parts[0]! + parts[1]!, wallSeconds }
}

export const byTlc = (directory: string, jar: string, module: string): Run => {
  const options = ["-XX:+UseParallelGC", withoutStatistics(directory)]
  const args = [...options, "-cp", jar, "tlc2.TLC", "-workers", "1", module]
  const { stdout, ...times } = timed(directory, "java", ...args)
  return { states: Number(/^\d+ states generated, (\d+) distinct states found/m.exec(stdout)?.[1]), ...times }
}

export const byLockstep = (directory: string, args: ReadonlyArray<string>, clone = thisClone): Run => {
  const { stdout, ...times } = timed(directory, process.execPath, join(clone, "cli/main.ts"), ...args, "--json")
  return { states: (JSON.parse(stdout) as Finding).counts["states"]!, ...times }
}

/** The source of an expression for the models of a clone. */
const modelsIn = (clone: string, quick: boolean): string =>
  `(await import(${JSON.stringify(pathToFileURL(join(clone, "bench/protocol/models.ts")).href)})).modelsOf(${quick})`

/** A clone that lacks the model gets it from this clone. */
export const writeTwin = (file: string, module: string, quick: boolean, clone = thisClone): void =>
  writeFileSync(
    file,
    `export default (${modelsIn(clone, quick)}.${module} ?? ${modelsIn(thisClone, quick)}.${module}).twin\n`
  )

/** Writes the module, its configuration, `twin.mjs`, and `spreads.mjs` if the model has that twin. */
export const writeModel = (directory: string, module: string, quick: boolean): void => {
  const { config, withSpreads } = modelsOf(quick)[module]!
  copyFileSync(join(import.meta.dirname, `${module}.tla`), join(directory, `${module}.tla`))
  writeFileSync(join(directory, `${module}.cfg`), `INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n${config}\n`)
  writeTwin(join(directory, "twin.mjs"), module, quick)
  if (withSpreads === undefined) return
  writeFileSync(join(directory, "spreads.mjs"), `export default ${modelsIn(thisClone, quick)}.${module}.withSpreads\n`)
}

/** Calls `work` with a temporary directory and TLC's jar. */
export const withJar = async <R>(work: (directory: string, jar: string) => R): Promise<R> => {
  const jar = await Effect.runPromise(Effect.provide(projectJar, NodeServices.layer))
  using directory = mkdtempDisposableSync(join(tmpdir(), "lockstep-bench-"))
  return work(directory.path, jar)
}
