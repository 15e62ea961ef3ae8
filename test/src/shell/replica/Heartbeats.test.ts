// Goal: a leader's heartbeats continue while a large batch is in flight. Method: a sequence of leader states.
import { expect, test } from "vitest"
import { figure2, InitServer } from "../../../../src/raft/Server.ts"
import type { Server } from "../../../../src/raft/Server.ts"
import { AppendEntries } from "../../../../src/raft/Message.ts"
import { Heartbeats } from "../../../../src/shell/replica/Heartbeats.ts"
import { logOf } from "../../../../check/models/raft/Log.ts"

const entry = { term: 1, type: "command", value: "x" } as const
const noop = { term: 1, type: "noop", value: "" } as const
/** s1 leads, has so many entries, has sent them all, and knows that s2 has the first `match`. */
const leader = (entries: number, match: number, currentTerm = 1): Server => ({
  ...InitServer("s1", ["s1", "s2"], figure2),
  role: "leader",
  currentTerm,
  log: logOf(0, 0, Array.from({ length: entries }, () => entry)),
  matchIndex: { s1: entries, s2: match },
  nextIndex: { s1: 1, s2: entries + 1 },
  pipelined: ["s2"]
})
const beat = (s: Server, number: number) => {
  const last = s.matchIndex["s1"]!
  return { number, position: 1, message: AppendEntries(s, "s2", last + 1, last) }
}

test("the latest heartbeat that matches the follower's log is repeated while later entries are in flight", () => {
  const heartbeats = new Heartbeats()
  const first = beat(leader(2, 0), 7)
  heartbeats.leave([first])
  // Not known to agree yet: it would be refused, and all be sent again.
  expect(heartbeats.again(leader(3, 0), true)).toEqual([])
  expect(heartbeats.again(leader(3, 2), false)).toEqual([{ ...first, again: true }])
  heartbeats.leave([beat(leader(3, 2), 8)])
  expect(heartbeats.again(leader(4, 2), true)).toEqual([{ ...first, again: true }])
})

test("a term's first AppendEntries is repeated once it was rejected, while the leader probes earlier indexes", () => {
  const heartbeats = new Heartbeats()
  const elected = leader(3, 0)
  const first = { number: 7, position: 1, message: { ...AppendEntries(elected, "s2", 3, 2), entries: [noop] } }
  heartbeats.leave([first])
  const probing = { ...elected, pipelined: [] }
  expect(heartbeats.again({ ...probing, nextIndex: { s1: 1, s2: 3 } }, false)).toEqual([])
  expect(heartbeats.again({ ...probing, nextIndex: { s1: 1, s2: 2 } }, false)).toEqual([{ ...first, again: true }])
  // Once more entries are on their way, a refusal would have all sent again.
  expect(heartbeats.again(leader(3, 1), false)).toEqual([])
})

test("no heartbeat is repeated if nothing is blocked, in a later term, or by a follower", () => {
  const heartbeats = new Heartbeats()
  heartbeats.leave([beat(leader(2, 2), 7)])
  expect(heartbeats.again(leader(2, 2), false)).toEqual([])
  expect(heartbeats.again(leader(2, 2), true)).toHaveLength(1)
  expect(heartbeats.again({ ...leader(2, 2), role: "follower" }, true)).toEqual([])
  expect(heartbeats.again(leader(3, 2, 2), true)).toEqual([])
})
