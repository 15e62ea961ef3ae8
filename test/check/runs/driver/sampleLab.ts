/** Copies the sample lab of examples/adapters/lab, with injected bugs. */
import { cpSync, rmSync } from "node:fs"
import { join } from "node:path"
import { applyEdits } from "../../../support/compile.ts"
import type { Edit } from "../../../support/compile.ts"

export const labBugs = {
  "unsaved vote": [["raft/handlers.go", "rf.persist() // the vote", ""]],
  "Figure 8": [["raft/raft.go", " && rf.at(n).Term == rf.currentTerm", ""]],
  "overtaking snapshot": [
    ["raft/raft.go", "deadline  time.Time", "deadline time.Time\napplied int\napplyCh chan ApplyMsg"],
    [
      "raft/raft.go",
      "go rf.applier(applyCh, rf.snapshotIndex)",
      `rf.applied, rf.applyCh = rf.snapshotIndex, applyCh
go func() {
  for {
    rf.mu.Lock()
    for rf.applied >= rf.commitIndex { rf.committed.Wait() }
    var batch []ApplyMsg
    for rf.applied < rf.commitIndex {
      rf.applied++
      batch = append(batch, ApplyMsg{CommandValid: true, Command: rf.at(rf.applied).Command, CommandIndex: rf.applied})
    }
    rf.mu.Unlock()
    for _, message := range batch { applyCh <- message }
  }
}()`
    ],
    [
      "raft/handlers.go",
      "rf.commit(args.LastIndex)",
      `rf.commitIndex, rf.applied = args.LastIndex, args.LastIndex
go func() { rf.applyCh <- ApplyMsg{SnapshotValid: true, Snapshot: args.Data, SnapshotIndex: args.LastIndex} }()`
    ]
  ]
} as const satisfies Record<string, ReadonlyArray<Edit>>

const example = join(import.meta.dirname, "../../../../examples/adapters/lab")

/** Returns the Raft's directory. Another copy in the same place replaces this one, and compiles faster. */
export const copySampleLab = (directory: string, edits: ReadonlyArray<Edit> = []): string => {
  rmSync(directory, { recursive: true, force: true })
  cpSync(join(example, "sample"), directory, { recursive: true })
  applyEdits(directory, edits)
  return join(directory, "raft")
}
