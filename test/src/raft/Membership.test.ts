// Goal: the parts of membership, leadership transfer and reads that the explorer does not check: the cached index of
// the configuration, server addresses, and message formats that earlier versions understand.
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { Campaign, UpdateTerm } from "../../../src/raft/Election.ts"
import { ChangeMembers, FinishChange } from "../../../src/raft/Membership.ts"
import { Accept, InstallSnapshot } from "../../../src/raft/Message.ts"
import type { Step } from "../../../src/raft/Message.ts"
import { Handle, Restart } from "../../../src/raft/Raft.ts"
import { Confirmed, HoldsLease, ReadIndex } from "../../../src/raft/Read.ts"
import { HeartbeatTimeout } from "../../../src/raft/Replication.ts"
import {
  compact,
  Configuration,
  configurationAt,
  configurationIn,
  entriesFrom,
  figure2,
  InForce,
  InitServer,
  IsQuorum,
  lastIndex,
  replaceAfter
} from "../../../src/raft/Server.ts"
import type { Entry, Server } from "../../../src/raft/Server.ts"
import { TakeSnapshot } from "../../../src/raft/Snapshot.ts"
import { TransferLeadership } from "../../../src/raft/Transfer.ts"

const settings = { ...figure2, checkQuorum: true, lease: 10 }

/** The server after the step, with all applied that is committed. */
const after = (step: Step | undefined): Server => {
  const { server } = step!
  return { ...server, lastApplied: server.commitIndex }
}

/** The leader once everybody else has answered this step's messages. */
const answered = (step: Step | undefined): Server => {
  let leader = after(step)
  for (const m of step!.sends) {
    const [answer] = Handle(InitServer(m.dest, [m.source, m.dest], leader.settings), m)!.sends
    const heard = Handle(leader, { ...answer!, success: true, matchIndex: lastIndex(leader.log) } as typeof m)
    if (heard !== undefined) leader = after(heard)
  }
  return leader
}

const alone = after(Campaign(InitServer("s1", ["s1"], settings)))

describe("The configuration in force", () => {
  const entry = fc.oneof(
    fc.constant<Entry>({ term: 1, type: "command", value: "x" }),
    fc.constantFrom("s2", "s3").map((id): Entry => ({
      term: 1,
      type: "configuration",
      value: JSON.stringify(Configuration([["s1"], ["s1", id]], []))
    }))
  )
  const change = fc.record({ entries: fc.array(entry, { maxLength: 4 }), keep: fc.nat(20), snapshots: fc.boolean() })

  test("at each index is the latest one up to that index, after any appends, truncations and snapshots", async () => {
    await fc.assert(fc.property(fc.array(change, { maxLength: 12 }), (changes) => {
      let s = alone
      for (const { entries, keep, snapshots } of changes) {
        const { lastIncludedIndex } = s.log
        const k = Math.min(lastIndex(s.log), Math.max(lastIncludedIndex, keep))
        s = snapshots && k > lastIncludedIndex
          ? { ...s, log: compact(s.log, k), snapshot: { ...s.snapshot, configuration: configurationAt(s, k) } }
          : { ...s, log: replaceAfter(s.log, k, entries) }
        for (let n = s.log.lastIncludedIndex; n <= lastIndex(s.log); n++) {
          const last = entriesFrom(s.log, s.log.lastIncludedIndex + 1, n).findLast(({ type }) =>
            type === "configuration"
          )
          const expected = last === undefined
            ? s.snapshot.configuration ?? Configuration([s.snapshot.members], [])
            : configurationIn(last)
          expect(configurationAt(s, n)).toEqual(expected)
        }
      }
    }))
  })

  test("needs a majority of both the old and the new voters, if it is joint", async () => {
    const ids = ["s1", "s2", "s3", "s4", "s5"]
    const group = fc.subarray(ids, { minLength: 1 })
    await fc.assert(fc.property(group, group, fc.subarray(ids), (old, next, voting) => {
      const s = InitServer("s1", Configuration([old, next], []), settings)
      const isMajority = (of: ReadonlyArray<string>) => of.filter((id) => voting.includes(id)).length > of.length / 2
      expect(IsQuorum(s, voting)).toBe(isMajority(old) && isMajority(next))
    }))
  })
})

describe("A membership change", () => {
  test("keeps the addresses of the remaining members, also in snapshots and InstallSnapshot messages", () => {
    const places = { s1: "one", s2: "two" }
    const joint = answered(ChangeMembers(alone, ["s2", "s1"], [], { ...places, s9: "nobody's" }))
    expect(InForce(joint)).toEqual(Configuration([["s1"], ["s1", "s2"]], [], places))
    const both = answered(FinishChange(joint))
    expect(InForce(both)).toEqual(Configuration([["s1", "s2"]], [], places))
    const back = answered(FinishChange(answered(ChangeMembers(both, ["s1"], []))))
    expect([InForce(back), back.members]).toEqual([Configuration([["s1"]], [], { s1: "one" }), ["s1"]])
    const taken = after(TakeSnapshot(back, back.lastApplied, ["x"]))
    expect(InstallSnapshot(taken, "s2")).toMatchObject({ members: ["s1"], configuration: InForce(back) })
    expect(InForce(after(Restart(taken)))).toEqual(InForce(back))
  })

  test("is refused if it leaves no voter or changes nothing", () => {
    expect([ChangeMembers(alone, [], ["s1"]), ChangeMembers(alone, ["s1"], [])]).toEqual([undefined, undefined])
  })
})

describe("Servers of earlier versions", () => {
  test("get messages without new fields while no new feature is in use", () => {
    const leader = after(HeartbeatTimeout(alone))
    expect(Object.keys(Accept(leader, "s2", 1))).not.toContain("round")
    expect(Object.keys(InstallSnapshot(leader, "s1"))).toEqual([
      "type",
      "source",
      "dest",
      "term",
      "lastIncludedIndex",
      "lastIncludedTerm",
      "members",
      "offset",
      "data",
      "done"
    ])
  })
})

describe("A leader with two responsive followers", () => {
  const ids = ["s1", "s2", "s3"]
  const elected = Handle(after(Campaign(InitServer("s1", ids, settings))), {
    type: "RequestVoteResponse",
    source: "s2",
    dest: "s1",
    term: 1,
    voteGranted: true
  })
  const leader = answered(elected)

  test("confirms a read once a later round is acknowledged, and holds its lease until expiry or a transfer", () => {
    const read = ReadIndex(leader)!
    expect([read.index, Confirmed(leader, read), HoldsLease(leader, 0)]).toEqual([1, false, false])
    const heard = answered(HeartbeatTimeout(leader, 100))
    expect(Confirmed(heard, read)).toBe(true)
    expect([100, 109, 110].map((now) => HoldsLease(heard, now))).toEqual([true, true, false])
    // A read that begins now belongs to that round, and needs the next.
    expect(Confirmed(heard, ReadIndex(heard)!)).toBe(false)
    expect(HoldsLease(after(TransferLeadership(heard, "s2")), 101)).toBe(false)
  })

  test("can rely on its lease, because a follower keeps its leader contact when it learns of a later term", () => {
    const hears = { ...InitServer("s2", ids, settings), leaderContact: true }
    expect(UpdateTerm(hears, 5).leaderContact).toBe(true)
    expect(UpdateTerm({ ...hears, settings: figure2 }, 5).leaderContact).toBe(false)
  })
})

describe("A leader that removes itself", () => {
  test("finishes each step of the change only once the previous one is committed, and then steps down", () => {
    const both = answered(FinishChange(answered(ChangeMembers(alone, ["s1", "s2"], []))))
    expect(FinishChange(both)).toBeUndefined()
    const joint = ChangeMembers(both, ["s2"], [])
    expect([FinishChange(after(joint)), ChangeMembers(after(joint), ["s1"], [])]).toEqual([undefined, undefined])
    const removed = answered(FinishChange(answered(joint)))
    expect([removed.role, FinishChange(removed)!.server.role]).toEqual(["leader", "follower"])
  })
})
