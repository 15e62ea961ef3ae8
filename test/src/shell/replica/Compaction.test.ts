import { describe, expect, test } from "vitest"
import { Timeout } from "../../../../src/raft/Election.ts"
import { ChangeMembers } from "../../../../src/raft/Membership.ts"
import { ClientRequest } from "../../../../src/raft/Replication.ts"
import { compact, figure2, InitServer, lastIndex, replaceAfter } from "../../../../src/raft/Server.ts"
import type { Server } from "../../../../src/raft/Server.ts"
import { logOf } from "../../../../check/models/raft/Log.ts"
import { LogMeter, logLimit, logSize, snapshotIsDue } from "../../../../src/shell/replica/Compaction.ts"
import { Snapshots } from "../../../../src/shell/replica/Snapshots.ts"

/** A log of 4-byte values: 5 each. */
const server = (entries: number, lastApplied: number, lastIncludedIndex = 0): Server => ({
  ...InitServer("s1", ["s1"], figure2),
  lastApplied,
  log: logOf(lastIncludedIndex, 1, Array.from({ length: entries }, () => ({ term: 1, type: "command", value: "four" })))
})

describe("a snapshot is due", () => {
  test("when the log measures the threshold, not a byte before", () => {
    expect(snapshotIsDue(server(10, 10), 50)).toBe(true)
    expect(snapshotIsDue(server(10, 10), 51)).toBe(false)
  })

  test("of what is applied only", () => {
    expect(snapshotIsDue(server(10, 0), 50)).toBe(false)
    expect(snapshotIsDue(server(10, 7, 7), 50)).toBe(false)
    expect(snapshotIsDue(server(10, 8, 7), 50)).toBe(true)
  })

  test("never with -1", () => {
    expect(snapshotIsDue(server(1000, 1000), -1)).toBe(false)
  })
})

describe("a snapshot is due sooner for a new server", () => {
  const configuration = { servers: ["s1"], settings: figure2, electionTimeout: { min: 1, max: 2 }, heartbeatInterval: 1, maxRaftStateBytes: 10 ** 9 }
  const { server: elected } = Timeout(InitServer("s1", ["s1"], figure2))!
  const written = ClientRequest(elected, Array.from({ length: 1000 }, () => "x".repeat(999)))!.server
  const { server: leader } = ChangeMembers({ ...written, lastApplied: 1000, commitIndex: lastIndex(written.log) }, ["s1"], ["s2"])!
  const isDue = (stateBytes: number, s = leader, maxRaftStateBytes = configuration.maxRaftStateBytes) =>
    new Snapshots({ piecesOf: () => [], size: { bytes: () => stateBytes, grows: () => true } }, { ...configuration, maxRaftStateBytes }, s).isDue(s, undefined)

  test("whose leader has a log much longer than the state", () => {
    expect([isDue(400_000), isDue(600_000)]).toEqual([true, false])
  })

  test("unless that has begun to learn, there is none, or another server leads", () => {
    const others: ReadonlyArray<Server> = [{ ...leader, matchIndex: { ...leader.matchIndex, s2: 1 } }, { ...written, lastApplied: 1000 }, { ...leader, role: "follower" }]
    expect(others.map((s) => isDue(0, s))).toEqual([false, false, false])
  })

  test("but not for a short log, nor with -1", () => {
    const short = { ...leader, log: compact(leader.log, 900) }
    expect([isDue(0, short), isDue(0, leader, -1)]).toEqual([false, false])
  })
})

describe("the limit for a log", () => {
  const members = ["s1", "s2", "s3"]
  const limits = (data: ReadonlyArray<string>, snapshotRatio?: number) =>
    members.map((id) => logLimit({ maxRaftStateBytes: 50, ...snapshotRatio === undefined ? {} : { snapshotRatio } }, { id, members, snapshot: { members, data } }))

  test("is the same for all where it is a promise", () => {
    expect(limits(["x".repeat(100)])).toEqual([50, 50, 50])
  })

  test("is reached by one member after the other where it goes by the state, and by none later than that says", () => {
    const [first, second, third] = limits(["x".repeat(70), "x".repeat(30)], 2) as [number, number, number]
    expect(first).toBe(200)
    expect(second).toBeLessThan(190)
    expect(third).toBeLessThan(second - 10)
  })
})

describe("the size of a log, step by step", () => {
  const entry = (value: string) => ({ term: 1, type: "command" as const, value })

  test("is what it measures, whatever was appended, cut, replaced or compacted", () => {
    let s = server(10, 10)
    const meter = new LogMeter(s.log)
    const become = (log: Server["log"]) => {
      s = { ...s, log }
      expect(meter.measure(s.log)).toBe(logSize(s.log))
    }
    become(replaceAfter(s.log, 10, [entry("longer"), entry("")]))
    become(replaceAfter(s.log, 4, [entry("another")]))
    become(compact(s.log, 3))
    become(replaceAfter(s.log, 5, [entry("x"), entry("yz")]))
    become(compact(replaceAfter(s.log, 7, [entry("one more")]), 8))
    // A snapshot from elsewhere, past the end.
    become(logOf(20, 2, []))
    become(replaceAfter(s.log, 20, [entry("after it")]))
  })
})
