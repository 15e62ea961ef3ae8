/**
 * What a page takes from the sources. docs/learn/1-elections.md has an example of both kinds.
 *
 * - A block `typescript PATH#NAME` or `tla PATH#NAME` holds that definition without its comments.
 *   `node test/docs/chapters.ts` fills these blocks. With `PATH` alone, a block is an excerpt that its author copies.
 * - A block `diff PATH` breaks a rule: its `+` lines replace its `-` lines, which may be part of a source line. The next
 *   block is `sh broken violates=VoteOnce`, and its header names the property that each of its commands reports.
 *   A block `text output` after that is an excerpt of what the first command prints.
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import type { Edit } from "../../check/zoo/mutants/Mutant.ts"
import { source } from "../../check/zoo/mutants/Workshop.ts"
import { blocksOf, guides, root } from "./Page.ts"

/** The text without its comments, and without the lines that hold nothing else. */
export const uncommented = (text: string): string =>
  text.replace(/\n? *(\/\/.*|\\\*.*|\/\*[^]*?\*\/|\(\*[^]*?\*\))/g, "")

/** A top-level definition continues while its lines are indented, or begin with a closing bracket. */
const definition = (path: string, name: string): string => {
  const head = path.endsWith(".tla") ? `${name}(\\(.*\\))? +==` : `(export )?const ${name}\\b`
  const found = new RegExp(`^${head}.*(\\n+[ )}\\]].*)*`, "m").exec(uncommented(source(path)))
  if (found === null) throw new Error(`${path} does not define ${name}`)
  return found[0]
}

/** The page's text with the current definitions in its blocks. */
export const withRules = (text: string): string =>
  text.replace(
    /^(```\w+ (\S+)#(\w+))\n[^]*?^```$/gm,
    (_, fence: string, path: string, name: string) => `${fence}\n${definition(path, name)}\n\`\`\``
  )

export interface Breakage {
  readonly page: string
  readonly edit: Edit
  /** The arguments of `lockstep`. */
  readonly command: string
  readonly violated: string
  /** Empty if the page quotes no output. */
  readonly excerpt: string
}

/** Each command that the page runs on a broken rule. */
export const breakagesOf = (page: string): ReadonlyArray<Breakage> =>
  blocksOf(page).flatMap(({ info, language, line, text }, index, blocks) => {
    if (language !== "diff") return []
    const without = (sign: string): string =>
      text.trimEnd().split("\n").filter((row) => !row.startsWith(sign)).map((row) => row.slice(1)).join("\n")
    const edit = { file: info, from: without("+"), to: without("-") }
    const [next, quote] = [blocks[index + 1], blocks[index + 2]]
    return (next?.text ?? "").trimEnd().split("\n").map((row, n) => {
      const [command, violated] = [/^lockstep (.+)$/.exec(row)?.[1], next?.lists["violates"]?.[n]]
      if (command === undefined || violated === undefined)
        throw new Error(`${page}:${line}: expected a block "sh broken violates=NAME" after the edit`)
      return { page, edit, command, violated, excerpt: n === 0 && quote?.info === "output" ? quote.text.trimEnd() : "" }
    })
  })

if (import.meta.main) { for (const page of guides) writeFileSync(join(root, page), withRules(source(page))) }
