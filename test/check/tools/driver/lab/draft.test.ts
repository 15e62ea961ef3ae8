// Goal: the draft finds the state under the names and shapes that students use, and marks what it cannot find.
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
