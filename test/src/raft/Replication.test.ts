// Goal: the rules of heartbeats, flow control, log conflicts and CheckQuorum. Method: single steps, by example.
import { expect, test } from "vitest"
import { BecomeLeader, Campaign } from "../../../src/raft/Election.ts"
import { Accept, AppendEntries, Conflict, Refuse } from "../../../src/raft/Message.ts"
import { Handle } from "../../../src/raft/Raft.ts"
import {
  Answered,
  BackUp,
  CheckQuorum,
  ClientRequest,
  ExceedsWindow,
  HeartbeatTimeout,
  Replicate
} from "../../../src/raft/Replication.ts"
import { compact, figure2, InitServer } from "../../../src/raft/Server.ts"
import { elected, established, follower, logWith, withSnapshot } from "./servers.ts"

const [s2, s3] = [follower("s2"), follower("s3")]

test("HeartbeatTimeout without a round sends heartbeats and begins no new round", () => {
  const leader = established()
  const { sends, server } = HeartbeatTimeout(leader)!
  expect(server).toEqual(leader)
  expect(sends.map((m) => [m.type, m.dest, "round" in m])).toEqual([
    ["AppendEntriesRequest", "s2", false],
    ["AppendEntriesRequest", "s3", false]
  ])
  expect(HeartbeatTimeout({ ...leader, round: 5 })!.server.round).toBe(5)
})

test("a follower takes no command and sends no heartbeat", () => {
  expect([ClientRequest(s2, ["x"]), HeartbeatTimeout(s2)]).toEqual([undefined, undefined])
})

test("Replicate throws for a server that has no row in nextIndex", () => {
  expect(() => Replicate({ ...established(), nextIndex: {} }, "s2")).toThrow("s1 has no indexes for s2")
})

test("a leader sends batches until the window in bytes is full, and always a first batch", () => {
  const batches = (maxInflightBytes: number) =>
    ClientRequest(established({ maxBatchBytes: 2, maxInflightBytes }), ["x", "y", "z"])!.sends.length
  expect([1, 4, 5, 6, 0].map(batches)).toEqual([1, 2, 2, 3, 3])
})

test("compacted entries in flight fill the window in bytes", () => {
  const leader = { ...established({ maxInflightBytes: 1000 }), log: compact(logWith(1, 1, 1), 2) }
  expect(ExceedsWindow(leader, "s2", 3, 3)).toBe(true)
})

test("a late AppendEntries does not truncate the entries that follow it", () => {
  const s = follower("s2", { log: logWith(1, 1, 1) })
  const { sends, server } = Handle(s, AppendEntries(follower("s1", { log: s.log }), "s2", 1, 2))!
  expect(server.log).toEqual(s.log)
  expect(sends).toMatchObject([{ success: true, matchIndex: 2 }])
})

test("a follower rejects a conflicting entry with its term and the first index of that term", () => {
  const request = AppendEntries(follower("s1", { currentTerm: 3, log: logWith(1, 3, 3, 3) }), "s2", 5, 4)
  expect(Handle(follower("s2", { currentTerm: 2, log: logWith(1, 2, 2, 2) }), request)!.sends)
    .toMatchObject([{ success: false, rejectedIndex: 4, conflictTerm: 2, conflictIndex: 2 }])
})

test("a leader retries after its last entry of the conflicting term, or else at the follower's first", () => {
  const leader = { ...elected(), log: logWith(1, 1, 3, 3, 3) }
  expect([BackUp(leader, Conflict(s2, "s1", 5, 1, 1)), BackUp(leader, Conflict(s2, "s1", 5, 2, 2))]).toEqual([3, 2])
})

test("a leader ignores a reply of an earlier term, and the rejection of an earlier probe", () => {
  const leader = BecomeLeader(follower("s1", { log: logWith(1, 1, 1) })).server
  expect(Handle(leader, { ...Accept(s2, "s1", 1), term: 0 })).toBeUndefined()
  expect(Handle(leader, Conflict(s2, "s1", 2, 0, 1))).toBeUndefined()
  expect(Handle(leader, Conflict(s2, "s1", 3, 0, 1))!.server.nextIndex.s2).toBe(1)
})

test("a leader steps down at an AppendEntries reply of a later term", () => {
  expect(Handle(established(), { ...Refuse(s2, "s1"), term: 2 })!.server).toMatchObject({
    role: "follower",
    currentTerm: 2
  })
})

test("a follower that matches only a compacted part of the log gets the snapshot", () => {
  const leader = { ...withSnapshot(), log: compact(logWith(1, 1, 1), 3) }
  expect(Handle(leader, Accept(s3, "s1", 1))!.sends).toMatchObject([{
    type: "InstallSnapshotRequest",
    dest: "s3",
    lastIncludedIndex: 3
  }])
})

test("CheckQuorum deposes a leader unless a majority has replied since the last check", () => {
  const { server } = CheckQuorum(Answered(established({ checkQuorum: true }), "s2"))!
  expect(server).toMatchObject({ role: "leader", recentActive: [] })
  expect(CheckQuorum(server)).toMatchObject({ server: { role: "follower" }, resetElectionTimer: true })
})

test("CheckQuorum does nothing if it is disabled, or at a sole voter", () => {
  const sole = Campaign(InitServer("s1", ["s1"], { ...figure2, checkQuorum: true })).server
  expect([CheckQuorum(established()), CheckQuorum(sole)]).toEqual([undefined, undefined])
})
