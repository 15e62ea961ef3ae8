/** Runs a script in a process that has loaded a mutant. */
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import type { Edit } from "../../../../check/zoo/mutants/Mutant.ts"
import { makeMutant } from "../../../../check/zoo/mutants/Workshop.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const hooks = new URL("../../../../check/zoo/hooks.ts", import.meta.url).href

/** The script's argument and its output are JSON. */
export const runMutated = (name: string, edits: ReadonlyArray<Edit>, script: URL, argument: unknown): unknown => {
  const folder = temporaryDirectory()
  const env = { ...process.env, LOCKSTEP_MUTANT: makeMutant(join(folder, name), name, edits) }
  const words = ["--import", hooks, fileURLToPath(script), JSON.stringify(argument)]
  return JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8", env }))
}
