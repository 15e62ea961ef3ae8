// Goal: the Raft core meets the membership requirements of the dissertation and hashicorp/raft.
// Method: all configurations of up to five servers, and single messages.
import { expect, test } from "vitest"
import { BecomeLeader } from "../../../../src/raft/Election.ts"
import { ChangeMembers } from "../../../../src/raft/Membership.ts"
import type { Message, RequestVoteRequest } from "../../../../src/raft/Message.ts"
import { Handle } from "../../../../src/raft/Raft.ts"
import { Configuration, figure2, InitServer, IsQuorum, lastIndex } from "../../../../src/raft/Server.ts"
import type { Entry, Server, ServerId } from "../../../../src/raft/Server.ts"
import { serverIds } from "../../../../check/models/scenarios/cluster/Cluster.ts"
import { logOf } from "../../../../check/models/raft/Log.ts"

test("D-1 P-11: a joint quorum intersects every old and every new majority, with up to five servers", () => {
  const ids = serverIds(5)
  const subsets = Array.from({ length: 32 }, (_, bits) => ids.filter((_, n) => (bits >> n & 1) === 1))
  const isMajority = (some: ReadonlyArray<ServerId>, group: ReadonlyArray<ServerId>) =>
    group.filter((id) => some.includes(id)).length > group.length / 2
  const groups = subsets.filter(({ length }) => length > 0)
  let quorums = 0
  const apart = groups.flatMap((old) =>
    groups.flatMap((next) => {
      const s = InitServer("s1", Configuration([old, next], []), figure2)
      return subsets.filter((some) => {
        if (!IsQuorum(s, some)) return false
        quorums++
        const others = ids.filter((id) => !some.includes(id))
        return isMajority(others, old) || isMajority(others, next)
      }).map((some) => ({ old, next, some }))
    })
  )
  expect(apart).toEqual([])
  expect(quorums).toBeGreaterThan(5000)
})

const question = (change: Partial<RequestVoteRequest> = {}): RequestVoteRequest => ({
  type: "RequestVoteRequest",
  source: "s2",
  dest: "s1",
  term: 2,
  lastLogIndex: 0,
  lastLogTerm: 0,
  ...change
})

test("D-3: a candidate that the voter has never heard of gets its vote", () => {
  const voter = { ...InitServer("s1", serverIds(3), figure2), currentTerm: 1 }
  expect(Handle(voter, question({ source: "s9" }))!.sends).toMatchObject([{ dest: "s9", voteGranted: true }])
})

test("HC-9: a server in contact with a leader votes only in a leadership transfer", () => {
  const settings = { ...figure2, checkQuorum: true }
  const voter: Server = { ...InitServer("s1", serverIds(3), settings), currentTerm: 1, leaderContact: true }
  expect(Handle(voter, question())?.sends ?? []).toEqual([])
  expect(Handle(voter, question({ transfer: true }))!.sends).toMatchObject([{ dest: "s2", voteGranted: true }])
})

test("D-8: a new, empty server gets the log from its first entry, and rejects no AppendEntries", () => {
  const entries = Array.from(
    { length: 100 },
    (_, n): Entry => ({ term: 1 + Math.floor(n / 10), type: "command", value: `${n}` })
  )
  const candidate: Server = {
    ...InitServer("s1", ["s1"], figure2),
    role: "candidate",
    currentTerm: 11,
    votedFor: "s1",
    log: logOf(0, 0, entries)
  }
  const led = BecomeLeader(candidate).server
  const step = ChangeMembers({ ...led, commitIndex: lastIndex(led.log) }, ["s1"], ["s2"])!
  const servers = new Map<ServerId, Server>([
    ["s1", step.server],
    ["s2", InitServer("s2", Configuration([[]], []), figure2)]
  ])
  const sent: Array<Message> = [...step.sends]
  for (const m of sent) {
    const next = Handle(servers.get(m.dest)!, m)
    if (next === undefined) continue
    servers.set(m.dest, next.server)
    sent.push(...next.sends)
  }
  expect(sent.filter((m) => m.type === "AppendEntriesResponse" && !m.success).length).toBe(0)
  expect(lastIndex(servers.get("s2")!.log)).toBe(lastIndex(step.server.log))
})
