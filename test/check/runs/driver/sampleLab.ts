/** Builds the sample lab of examples/adapters/lab as docs/how-to/drive-your-lab.md describes, with injected bugs. */
import { execFileSync } from "node:child_process"
import { cpSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"

export type Edit = readonly [file: string, from: string, to: string]

export const labBugs = {
  "unsaved vote": [["raft/handlers.go", "rf.persist() // the vote", ""]],
  "Figure 8": [["raft/raft.go", " && rf.at(n).Term == rf.currentTerm", ""]]
} as const satisfies Record<string, ReadonlyArray<Edit>>

const example = join(import.meta.dirname, "../../../../examples/adapters/lab")

/** Returns the adapter's path. Another build in the same directory replaces the adapter, and compiles less. */
export const buildSampleLab = (directory: string, edits: ReadonlyArray<Edit> = []): string => {
  cpSync(join(example, "sample"), directory, { recursive: true })
  cpSync(join(example, "lockstep.go"), join(directory, "lockstep/lockstep.go"))
  for (const [file, from, to] of edits) {
    const text = readFileSync(join(directory, file), "utf8")
    if (text.split(from).length !== 2) throw new Error(`${file} must contain this text exactly once: ${from}`)
    writeFileSync(join(directory, file), text.replace(from, () => to))
  }
  const args = ["test", "-c", "-vet=off", "-tags", "lockstep", "-o", "adapter"]
  execFileSync("go", args, { cwd: join(directory, "raft"), stdio: ["ignore", "pipe", "pipe"] })
  return join(directory, "raft/adapter")
}
