/** Builds the sample lab of examples/adapters/lab as docs/how-to/drive-your-lab.md describes, with injected bugs. */
import { cpSync } from "node:fs"
import { join } from "node:path"
import { applyEdits, compile } from "../../../support/compile.ts"
import type { Edit } from "../../../support/compile.ts"

export const labBugs = {
  "unsaved vote": [["raft/handlers.go", "rf.persist() // the vote", ""]],
  "Figure 8": [["raft/raft.go", " && rf.at(n).Term == rf.currentTerm", ""]]
} as const satisfies Record<string, ReadonlyArray<Edit>>

const example = join(import.meta.dirname, "../../../../examples/adapters/lab")

/** Returns the adapter's path. Another build in the same directory replaces the adapter, and compiles less. */
export const buildSampleLab = (directory: string, edits: ReadonlyArray<Edit> = []): string => {
  cpSync(join(example, "sample"), directory, { recursive: true })
  cpSync(join(example, "lockstep.go"), join(directory, "lockstep/lockstep.go"))
  applyEdits(directory, edits)
  compile("go", join(directory, "raft"), ["test", "-c", "-vet=off", "-tags", "lockstep", "-o", "adapter"])
  return join(directory, "raft/adapter")
}
