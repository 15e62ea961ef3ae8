// Goal: while something large is on its way, a leader can still say that it is there. Method: a leader's states, one after the other.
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

test("the latest heartbeat that the follower agrees with is repeated while it waits for more", () => {
  const heartbeats = new Heartbeats()
  const first = beat(leader(2, 0), 7)
  heartbeats.leave([first])
  // Not known to agree yet: it would be refused, and all be sent again.
  expect(heartbeats.again(leader(3, 0), true)).toEqual([])
  expect(heartbeats.again(leader(3, 2), false)).toEqual([{ ...first, again: true }])
  heartbeats.leave([beat(leader(3, 2), 8)])
  expect(heartbeats.again(leader(4, 2), true)).toEqual([{ ...first, again: true }])
})

test("the first word of a term is repeated while the leader looks further back, for the follower has refused it", () => {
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

test("nothing is repeated where nothing is in the way, nor in another term, nor by who doesn't lead", () => {
  const heartbeats = new Heartbeats()
  heartbeats.leave([beat(leader(2, 2), 7)])
  expect(heartbeats.again(leader(2, 2), false)).toEqual([])
  expect(heartbeats.again(leader(2, 2), true)).toHaveLength(1)
  expect(heartbeats.again({ ...leader(2, 2), role: "follower" }, true)).toEqual([])
  expect(heartbeats.again(leader(3, 2, 2), true)).toEqual([])
})
