/**
 * The twelve parts of the project, and the files that each lets the others import. A part's guide lists those files in
 * a block `text public`. `node test/correspondence/parts.ts` prints the blocks that today's imports need.
 */
import { readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { blocksIn } from "../docs/Page.ts"
import { allImports, isIn, root } from "./readImports.ts"
import type { Import } from "./readImports.ts"

/** The directories of each part. The first one has the part's guide. */
export const parts: Readonly<Record<string, ReadonlyArray<string>>> = {
  rules: ["src/raft", "src/kv", "src/shards"],
  client: ["src/client", "src/wire"],
  server: ["src/shell"],
  library: ["src/replica", "check/runs/machine", "check/runs/leaderKills"],
  histories: ["check/tools/linearizability", "check/tools/transactions", "check/tools/record", "check/runs/histories"],
  "model checkers": ["check/tools/explorer", "check/tools/tlc", "check/tools/protocol"],
  drive: ["check/tools/driver", "check/tools/conformance"],
  models: ["check/models"],
  proof: ["check/models/proof"],
  runs: ["check/runs"],
  "zoo and suite": ["check/zoo", "check/suite"],
  playground: ["check/playground"]
}

/** Helpers that belong to no part, and that every part may import. */
export const shared: ReadonlyArray<string> = ["src/node.ts", "check/tools/pages", "check/tools/support"]

export const guideOf = (part: string): string => `${parts[part]![0]}/README.md`

const longestFirst = Object.entries(parts)
  .flatMap(([part, directories]) => directories.map((directory) => ({ part, directory })))
  .sort((a, b) => b.directory.length - a.directory.length)

export const partOf = (file: string): string | undefined =>
  longestFirst.find(({ directory }) => isIn(file, directory))?.part

/** Tests may import any file. The entry points, the command line, the benchmarks and the examples are outside every part. */
export const crossesParts = ({ file, target }: Import): boolean =>
  !isIn(file, "test") && partOf(target) !== undefined && partOf(target) !== partOf(file)

/** In the block, a word that ends in a colon is a directory, and the words after it are files in that directory. */
export const publicFilesIn = (guide: string): ReadonlyArray<string> => {
  let directory = ""
  const words = blocksIn("", guide).filter(({ info }) => info === "public").flatMap(({ text }) => text.match(/\S+/g)!)
  return words.flatMap((word) => {
    if (!word.endsWith(":")) return [posix.join(directory, word)]
    directory = word.slice(0, -1)
    return []
  })
}

export const publicFilesOf = (part: string): ReadonlyArray<string> =>
  publicFilesIn(readFileSync(join(root, guideOf(part)), "utf8"))

/** The files of the part that some other part imports today. */
export const importedFrom = (part: string): ReadonlyArray<string> =>
  [...new Set(allImports.filter(crossesParts).map(({ target }) => target))].filter((f) => partOf(f) === part).sort()

const blockOf = (part: string): string => {
  const lines = Array.from(Map.groupBy(importedFrom(part), posix.dirname)).sort().map(([directory, files]) =>
    `${directory}: ${files.map((file) => posix.basename(file)).join(" ")}`.match(/\S.{0,115}(?= |$)/g)!.join("\n    ")
  )
  return ["```text public", ...lines, "```"].join("\n")
}

if (import.meta.main) { for (const part of Object.keys(parts)) console.log(`${guideOf(part)}\n${blockOf(part)}\n`) }
