/** Builds the program that runs Porcupine. */
import { mkdirSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { execFileSync } from "../check/tools/support/childProcess.ts"

const at = (path: string): string => fileURLToPath(new URL(path, import.meta.url))

/** The program that runs Porcupine, with the folder of Porcupine's own histories; or why there is none. */
export const buildPorcupine = (): { readonly program: string; readonly histories: string } | { readonly missing: string } => {
  const folder = at("../node_modules/.cache/lockstep")
  const program = join(folder, "porcupine")
  mkdirSync(folder, { recursive: true })
  try {
    const go = (...args: ReadonlyArray<string>) =>
      execFileSync("go", args, { cwd: at("porcupine"), encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim()
    go("build", "-o", program, ".")
    return { program, histories: join(go("list", "-m", "-f", "{{.Dir}}", "github.com/anishathalye/porcupine"), "test_data") }
  } catch (error) {
    const { code, stderr } = error as { readonly code?: string; readonly stderr?: Buffer }
    return { missing: code === "ENOENT" ? "go is not installed" : `go build: ${String(stderr).trim().split("\n").at(-1)}` }
  }
}
