/** Solutions of the starter, as edits of two differently built ones, and their grades. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { type Grade, grade, type Stage } from "../../../../../check/tools/driver/stages/grade.ts"
import { loadAdapter } from "../../../../../check/tools/driver/stages/loadAdapter.ts"
import { starterFiles } from "../../../../../check/tools/driver/stages/starter.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

export type Files = Readonly<Record<string, string>>

const read = (name: string): string => readFileSync(join(import.meta.dirname, name), "utf8")

/** The example's handlers. */
export const example: Files = starterFiles(4)

/** Other methods, a timer that counts up, and one record for each peer, with the adapter of version 0.3.0. */
export const other: Files = {
  ...example,
  "raft.ts": example["raft.ts"]!.replace(/export class Raft[^]*/, () => read("other-raft.txt")),
  "adapter.ts": read("released-adapter.txt")
}

/** Each pair of texts is an edit of `raft.ts`. */
const edited = (files: Files, edits: ReadonlyArray<string>): string => {
  let raft = files["raft.ts"]!
  for (let n = 0; n < edits.length; n += 2) {
    if (!raft.includes(edits[n]!)) throw new Error(`raft.ts lacks ${edits[n]}`)
    raft = raft.replace(edits[n]!, () => edits[n + 1]!)
  }
  return raft
}

/** Writes a directory with the edited solution. */
export const written = (files: Files, edits: ReadonlyArray<string> = []): string => {
  const raft = edited(files, edits)
  const directory = temporaryDirectory()
  for (const [name, text] of Object.entries({ ...files, "raft.ts": raft })) writeFileSync(join(directory, name), text)
  return directory
}

/** The edited solution, in which each private method has a meaningless name. The map leads back to the old names. */
export const renamed = (files: Files, edits: ReadonlyArray<string>): readonly [Files, ReadonlyMap<string, string>] => {
  let raft = edited(files, edits)
  const names = new Map([...raft.matchAll(/^ {2}private (\w+)\(/gm)].map(([, name], n) => [`method${n}`, name!]))
  for (const [fresh, old] of names) raft = raft.replaceAll(new RegExp(`(?<=this\\.|private )${old}(?=\\()`, "g"), fresh)
  return [{ ...files, "raft.ts": raft }, names]
}

export const graded = async (files: Files, edits: ReadonlyArray<string>, stage: Stage, runs?: number): Promise<Grade> =>
  grade(await loadAdapter(written(files, edits), stage), stage, { runs })
