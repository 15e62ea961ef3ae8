/** Runs a script in a process that has loaded a mutant. */
import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import type { Edit } from "../../../../check/zoo/mutants/Mutant.ts"
import { makeMutant } from "../../../../check/zoo/mutants/Workshop.ts"

const hooks = new URL("../../../../check/zoo/hooks.ts", import.meta.url).href

/** The script's argument and its output are JSON. */
export const runMutated = (name: string, edits: ReadonlyArray<Edit>, script: URL, argument: unknown): unknown => {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-system-"))
  try {
    const env = { ...process.env, LOCKSTEP_MUTANT: makeMutant(join(folder, name), name, edits) }
    const words = ["--import", hooks, fileURLToPath(script), JSON.stringify(argument)]
    return JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8", env }))
  } finally {
    rmSync(folder, { recursive: true })
  }
}
