/** Builds the Go programs of the benchmarks. */
import { execFile } from "node:child_process"
import { mkdirSync } from "node:fs"
import { basename, join } from "node:path"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { hangLimitMs } from "../../check/tools/support/timeLimits.ts"
import { Missing } from "./commandLine.ts"

/** Returns the path of the program built from `source`. `what` names the program in an error. */
export const buildGo = async (source: URL, what: string): Promise<string> => {
  const folder = fileURLToPath(new URL("../../node_modules/.cache/lockstep", import.meta.url))
  const cwd = fileURLToPath(source)
  const program = join(folder, basename(cwd))
  mkdirSync(folder, { recursive: true })
  const go = (...args: ReadonlyArray<string>): Promise<unknown> =>
    promisify(execFile)("go", args, { cwd, timeout: hangLimitMs() })
  try {
    await go("mod", "download")
  } catch (error) {
    const { code, stderr } = error as { readonly code?: string; readonly stderr?: string }
    const reason = code === "ENOENT" ? "go is not installed" : String(stderr).trim().split("\n").at(-1)
    throw new Missing(`${what} can't be built: ${reason}`)
  }
  // A compiler error is not a missing tool, whose exit code would skip a test.
  await go("build", "-buildvcs=false", "-o", program, ".")
  return program
}
