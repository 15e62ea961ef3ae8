/** Small runs for tests: lines, and temporary files of them. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { judge } from "../../../../check/tools/conformance/judge.ts"
import type { Options } from "../../../../check/tools/conformance/judge.ts"
import type { Fields } from "../../../../check/tools/conformance/parseLine.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

export type Lines = ReadonlyArray<Fields | string>

export const see = (node: string, term: number, last: readonly [number, number], rest: Fields = {}): Fields => ({
  node,
  term,
  last,
  ...rest
})

export const start = ["s1", "s2", "s3"].map((node) => see(node, 0, [0, 0]))

/** s1 leads in term 1, and has committed an entry that s2 has. */
export const begun = [
  ...start,
  see("s1", 1, [0, 0], { vote: "s1" }),
  see("s2", 1, [0, 0], { vote: "s1" }),
  see("s1", 1, [1, 1], { vote: "s1", leader: true }),
  see("s2", 1, [1, 1], { vote: "s1" }),
  see("s1", 1, [1, 1], { vote: "s1", leader: true, commit: 1 })
]

/** Call it once in a test file: the folder is removed after that file's tests. */
export const temporaryRuns = () => {
  const folder = temporaryDirectory()
  let files = 0

  /** Texts are written as they are, without a line break. */
  const fileOf = (lines: Lines): string => {
    const path = join(folder, `${++files}.ndjson`)
    writeFileSync(path, lines.map((line) => typeof line === "string" ? line : `${JSON.stringify(line)}\n`).join(""))
    return path
  }

  /** The status; or the rule that is broken, the line, and the one against it. */
  const found = async (lines: Lines, options: Options = {}): Promise<ReadonlyArray<string | number>> => {
    const { broken, status } = await judge([fileOf(lines)], options)
    if (broken === undefined) return [status]
    return [broken.rule, broken.look.line, ...broken.against === undefined ? [] : [broken.against.line]]
  }
  return { fileOf, folder, found }
}
