// Goal: the draft finds the state under the names and shapes that students use, and marks what it cannot find.
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { draftsOf } from "../../../../../check/tools/driver/lab/draft.ts"
import { codeOf } from "../../../../../check/tools/driver/lab/Lab.ts"

const draftOf = (fields: string): string => {
  const text = `package raft
type Role int
type Item struct { Idx, Epoch_Term uint64; Op any }
type Store struct { items []*Item }
type Raft struct {
  // commitIndex int }
  done chan struct{}
  ${fields}
}
func (rf *Raft) win() { rf.status = RoleLeader }`
  return draftsOf({ code: codeOf(text), prefix: "6.5840/" })[0]!
}

it.for([
  ["cur_term atomic.Int64", "Term = int(rf.cur_term.Load())"],
  ["me, voteFor int32", "VotedFor = int(rf.voteFor)"],
  ["status Role", "Leader = rf.status == RoleLeader"],
  ["commitCh chan int\nhighestCommitted int", "CommitIndex = int(rf.highestCommitted)"],
  ["*Store", "range rf.Store.items"],
  ["log []Item", "SnapshotIndex = int(rf.log[0].Idx)"],
  ["log []Item", "{Term: int(entry.Epoch_Term), Value: entry.Op}"],
  ["log map[int]Item", "range TODO"],
  ["me int", "CommitIndex = TODO"]
])("the fields %j give %s", ([fields, expected]) => {
  expect(draftOf(fields!)).toContain(expected)
})

const sample = ["raft.go", "handlers.go", "skeleton.go"]
  .map((name) =>
    readFileSync(new URL(`../../../../../examples/adapters/lab/sample/raft/${name}`, import.meta.url), "utf8")
  )
  .join("\n")

const draftsFor = (text: string): ReadonlyArray<string> => draftsOf({ code: codeOf(text), prefix: "sample/" })

it.for([
  "pending *ApplyMsg",
  "pending ApplyMsg",
  "pending []ApplyMsg",
  "*ApplyMsg",
  "pending *Incoming",
  "pending Incoming",
  "*Incoming",
  "pendingSnapshotIndex, pendingSnapshotTerm int"
])("the further field %j does not change the first draft of the sample", (field) => {
  const incoming = "type Incoming struct { LastIncludedIndex, LastIncludedTerm int }"
  const text = sample.replace("type Raft struct {", `${incoming}\n$&\n${field}`)
  expect(draftsFor(text)[0]).toBe(draftsFor(sample)[0])
})

it("a buffer of entries is not taken for the log", () => {
  const text = sample.replaceAll(/\blog\b/g, "entries").replace("type Raft struct {", "$&\nlogQueue []Entry")
  expect(draftsFor(text)[0]).toContain("range rf.entries")
})

it("a pending ApplyMsg is not read in a lab that saves nothing", () => {
  const text = sample.replace(".Encode(", ".Skip(").replace("type Raft struct {", "$&\npending *ApplyMsg")
  expect(draftsFor(text)).toEqual(draftsFor(sample))
})

it("a later draft reads a snapshot's index that the lab forgets to save", () => {
  const text = sample.replace("rf.votedFor, rf.snapshotIndex, rf.log}", "rf.votedFor, 0, rf.log}")
  expect(draftsFor(text).indexOf(draftsFor(sample)[0]!)).toBeGreaterThan(0)
})
