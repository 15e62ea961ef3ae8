/**
 * Generates the numbers of branches in the README and the manual: `node test/docs/branches.ts` writes them.
 * `lockstep check branches-of-the-rules` confirms that the models compare every branch but the exceptions.
 */
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { exceptions } from "../../check/runs/coverage/BranchCoverage.ts"
import { twinsOf } from "../../check/runs/coverage/twins.ts"
import { grouped } from "../../check/tools/support/figures.ts"

const root = join(import.meta.dirname, "../..")
const read = (file: string): string => readFileSync(join(root, file), "utf8")

const modules = new Map(globSync("spec/*.tla", { cwd: root }).map((file) => [basename(file, ".tla"), read(file)]))
const all = twinsOf(modules, read).branches.length
const excepted = exceptions.flatMap(({ branches }) => branches).length

export const files: ReadonlyArray<string> = ["README.md", "docs/check/what-is-checked.md"]

const figures = /[\d,]+( of the (?:rules' )?)[\d,]+ branches/

/** The page with the current numbers. Throws if it states none. */
export const withBranchCounts = (page: string): string => {
  if (!figures.test(page)) throw new Error(`the page has no text that matches ${figures}`)
  return page.replace(figures, (_, words: string) => `${grouped(all - excepted)}${words}${grouped(all)} branches`)
}

if (import.meta.main) { for (const file of files) writeFileSync(join(root, file), withBranchCounts(read(file))) }
