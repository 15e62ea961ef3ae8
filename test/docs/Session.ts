/**
 * A tutorial that the reader follows in a project of their own. A block with a file's name is that file; a block `diff` with a
 * file's name changes it; a block `sh project` is a command, and the block `text output` after it is what the command prints.
 * A command without that block prints nothing.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { blocksOf, commandLines } from "./Page.ts"
import type { Ended } from "./Page.ts"

export interface Result {
  readonly command: string
  readonly status: number | null
  readonly stdout: string
}

const patched = (text: string, diff: string): string => {
  const without = (sign: string) =>
    diff.split("\n").filter((line) => !line.startsWith(sign)).map((line) => line.slice(1)).join("\n")
  const parts = text.split(without("+"))
  if (parts.length !== 2) throw new Error(`this change matches ${parts.length - 1} times:\n${diff}`)
  return parts.join(without("-"))
}

/** Follows the page in the directory. For each command, the result has what the page shows and what happened. */
export const session = (page: string, directory: string, run: (command: string) => Ended) => {
  const blocks = blocksOf(page)
  const shown: Array<Result> = []
  const actual: Array<Result> = []
  for (const [index, block] of blocks.entries()) {
    const { info, language, text } = block
    const file = join(directory, info)
    if (language === "diff") writeFileSync(file, patched(readFileSync(file, "utf8"), text))
    else if (/^\w+\.\w+$/.test(info)) writeFileSync(file, text)
    else if (info === "project") {
      const { command, status } = commandLines(block)[0]!
      const [ended, next] = [run(command), blocks[index + 1]]
      shown.push({ command, status, stdout: next?.info === "output" ? next.text : "" })
      actual.push({ command, status: ended.status, stdout: ended.stdout })
    }
  }
  return { shown, actual }
}
