/** Inputs and timing for the benchmarks of whole `verify` commands. */
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import type { Settings } from "../check/runs/histories/objects/simulate.ts"
import { execFileSync, spawnSync } from "../check/tools/support/childProcess.ts"

const root = fileURLToPath(new URL("..", import.meta.url))

/** The user and system time of a command, as the shell counts it. Throws unless the command exits with `expected`. */
export const cpuSeconds = (command: ReadonlyArray<string>, expected = 0): number => {
  const script = "TIMEFORMAT='%U %S'; time \"$@\" >/dev/null 2>&1"
  const env = { ...process.env, LC_ALL: "C" }
  const { status, stderr } = spawnSync("bash", ["-c", script, "bash", ...command], { encoding: "utf8", env })
  if (status !== expected) throw new Error(`${command.join(" ")}: exit code ${status}`)
  return stderr.trim().split(" ").reduce((sum, time) => sum + Number(time), 0)
}

/** A history whose reading takes longer than its check. */
export const easyHistory: Partial<Settings> = { model: "cas", ops: 53_000, keys: 500, clients: 10, values: 5 }

/** The output of a command that generates transactions. */
export const generated = (script: string, ...args: ReadonlyArray<string>): string =>
  execFileSync(process.execPath, [join(root, "test/check/tools/transactions", script), ...args], {
    encoding: "utf8",
    maxBuffer: Infinity
  })
