// Goal: the ghost state has one form for one history, and the actions keep to a model's bounds. Method: by example.
import { expect, test } from "vitest"
import { TimeoutNow } from "../../../src/raft/Message.ts"
import { Configuration, replaceAfter } from "../../../src/raft/Server.ts"
import { Actions, Batches, BeginRead, InitGhost, receiveAction, Remember, Settle } from "../../../src/raft/World.ts"
import { elected, established, follower, ids, logWith } from "./servers.ts"

const bounds = { maxTerm: 2, values: ["x", "y"], together: 1, applyAlone: false }
const leading = (id: string, currentTerm = 1) => follower(id, { role: "leader", currentTerm })
const stepsOf = (action: string, s, more = {}) =>
  Actions.find(({ name }) => name === action)!.steps({ ...bounds, ...more }, s)

test("Remember sorts two leaders of one term by id, in whichever order they appear", () => {
  for (const order of [["s1", "s2"], ["s2", "s1"]]) {
    expect(order.map((id) => leading(id)).reduce(Remember, InitGhost).leaders).toEqual([
      { term: 1, leader: "s1" },
      { term: 1, leader: "s2" }
    ])
  }
})

test("Remember records each leader and each committed entry once", () => {
  const ghost = [leading("s1", 2), elected(), established()].reduce(Remember, InitGhost)
  expect(ghost.leaders.map(({ term }) => term)).toEqual([1, 2])
  expect(ghost.committed).toEqual([{
    entry: { term: 1, type: "noop", value: "" },
    term: 1,
    configuration: { voters: [ids], learners: [] }
  }])
  expect(Remember(ghost, established())).toBe(ghost)
})

const twoCommitted = Remember(InitGhost, follower("s1", { log: logWith(1, 1), commitIndex: 2 }))
const read = (term: number, index: number, round: number) => ({ leader: "s1", term, index, round })

test("BeginRead sorts reads by term, then index, then round", () => {
  const reads = [read(1, 0, 1), read(1, 0, 2), read(1, 1, 0), read(2, 0, 0)]
  for (const order of [reads, reads.toReversed()]) expect(order.reduce(BeginRead, twoCommitted).reads).toEqual(reads)
})

test("BeginRead ignores a duplicate read", () => {
  expect([read(1, 0, 1), read(1, 0, 1)].reduce(BeginRead, twoCommitted).reads).toEqual([read(1, 0, 1)])
})

test("BeginRead ignores a read that includes every committed entry", () => {
  expect(BeginRead(twoCommitted, read(1, 2, 0))).toBe(twoCommitted)
})

test("a model's snapshot holds the applied values, with an empty one for a configuration", () => {
  const value = JSON.stringify(Configuration([ids], []))
  const log = replaceAfter(logWith(1), 1, [{ term: 1, type: "configuration", value }])
  expect(stepsOf("SnapshotAction", follower("s1", { log, commitIndex: 2, lastApplied: 2 }))).toMatchObject([{
    server: { snapshot: { data: ["x", ""] } }
  }])
})

test("a committed entry is applied either by Settle or by an action of its own", () => {
  const s = established()
  expect([Settle(bounds, s).lastApplied, stepsOf("ApplyAction", s)]).toEqual([1, []])
  expect(Settle({ ...bounds, applyAlone: true }, s)).toBe(s)
  expect(stepsOf("ApplyAction", s, { applyAlone: true })).toMatchObject([{ server: { lastApplied: 1 } }])
})

test("the bounds limit terms, batches, rounds and membership changes", () => {
  const s = established()
  expect([1, 2].map((maxTerm) => stepsOf("TimeoutAction", follower("s2"), { maxTerm }).length)).toEqual([0, 1])
  expect(Batches({ ...bounds, together: 2 }).map((batch) => batch.join(""))).toEqual(["x", "y", "xx", "xy", "yx", "yy"])
  expect([false, true].map((rounds) => stepsOf("HeartbeatTimeoutAction", s, { rounds })[0].server.round)).toEqual([
    0,
    1
  ])
  expect(stepsOf("ChangeAction", s, { change: [{ voters: ids, learners: ["s4"] }] })).toMatchObject([{
    server: { members: [...ids, "s4"] }
  }])
})

test("a leader and a follower each have only the actions of their role", () => {
  const enabled = (s) => Actions.filter(({ steps }) => steps(bounds, s).length > 0).map(({ name }) => name)
  expect(enabled(established())).toEqual([
    "ClientRequestAction",
    "HeartbeatTimeoutAction",
    "RestartAction",
    "TransferAction",
    "ReadAction"
  ])
  expect(enabled(follower("s2", { leaderContact: true }))).toEqual([
    "TimeoutAction",
    "RestartAction",
    "LeaderContactLostAction"
  ])
})

test("the action that receives a message is named after the message's type", () => {
  expect(receiveAction(TimeoutNow(established(), "s2"))).toBe("ReceiveTimeoutNowRequest")
})
