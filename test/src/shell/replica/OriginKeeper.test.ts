// Goal: a log records its origin before its first entry, and takes nothing from a log that began elsewhere. Method:
// replicas on virtual time, some of which start with another list of voters.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

const three = ["s1", "s2", "s3"]
const addLearner = (id: string, voters: ReadonlyArray<string>) => ({
  voters,
  learners: [id],
  places: { [id]: "there" }
})

test("each server has recorded the origin when it saves its first entry", () =>
  onVirtualCluster(counter, { origin: [] }, function*({ leader, members }) {
    const atSaves = members.map((member) => {
      const seen: Array<ReadonlyArray<string>> = []
      member.onSave = () => void seen.push(member.origin!)
      return seen
    })
    yield* leader()
    yield* Effect.sleep(200)
    for (const [n, { records }] of members.entries()) {
      expect(atSaves[n]![records.findIndex(({ log }) => log.append.length > 0)]).toEqual(three)
    }
  }))

test("servers that elect no leader record nothing", () =>
  onVirtualCluster(counter, { origin: [] }, function*({ members }) {
    for (const member of members) member.delay = () => Infinity
    yield* Effect.sleep(5000)
    expect(members.map(({ origin }) => origin)).toEqual([[], [], []])
  }))

test("a log that began alone takes no entry from a leader that adds it, and warns once", () =>
  onVirtualCluster(counter, (id) => ({ origin: [], servers: [id] }), function*({ leader, members: [s1, s2] }) {
    for (const member of [s1!, s2!]) yield* leader([member])
    const before = yield* s2!.replica.status
    yield* s1!.replica.reconfigure(addLearner("s2", ["s1"]))
    yield* s1!.replica.ask(5)
    yield* Effect.sleep(5000)
    expect(yield* s2!.replica.status).toMatchObject({ role: "leader", lastIndex: before.lastIndex, origin: ["s2"] })
    expect((yield* s1!.replica.status).matchIndex["s2"]).toBe(0)
    expect(s2!.lines.filter((line) => line.includes("another log"))).toEqual([
      expect.stringContaining("s2 ignores s1, which has another log: that log began with s1, and this one with s2")
    ])
  }))

test("an added server inherits the leader's origin, and does not campaign under its own list meanwhile", () => {
  const settings = { ...servedSettings, maxBatchBytes: 1 }
  const changes = (id: string) => ({ origin: [], settings, servers: id === "s1" ? ["s1"] : ["s2", "s3"] })
  onVirtualCluster(counter, changes, function*({ leader, members: [s1, s2, s3] }) {
    // s2 gets the first entry, and not the configuration.
    s3!.delay = () => Infinity
    s2!.delay = ({ message }) => message.source === "s1" && message.prevLogIndex === 0 ? 1 : Infinity
    yield* leader([s1!])
    yield* s1!.replica.reconfigure(addLearner("s2", ["s1"]))
    yield* Effect.sleep(20)
    expect(yield* s2!.replica.status).toMatchObject({ origin: ["s1"], lastIndex: 1 })
    const asked: Array<string> = []
    s2!.delay = () => Infinity
    s3!.delay = ({ message }) => (asked.push(message.type), Infinity)
    yield* Effect.sleep(5000)
    const { term } = yield* s1!.replica.status
    s2!.receive({ number: 1, position: 1, message: { type: "TimeoutNowRequest", source: "s1", dest: "s2", term } })
    yield* Effect.sleep(100)
    expect(asked).toEqual([])

    s2!.delay = ({ message }) => message.source === "s1" ? 1 : Infinity
    yield* Effect.sleep(500)
    expect(yield* s2!.replica.status).toMatchObject({ leader: "s1", lastIndex: (yield* s1!.replica.status).lastIndex })
    expect(s2!.origin).toEqual(["s1"])
  })
})

test("a follower of a leader without an origin takes none, and erases a record that no entry followed", () => {
  const patient = { electionTimeout: { min: 60_000, max: 61_000 } }
  const changes = (id: string) => id === "s1" ? {} : { ...patient, origin: id === "s2" ? [] : ["s3", "s9"] }
  onVirtualCluster(counter, changes, function*({ leader, members }) {
    expect((yield* leader()).id).toBe("s1")
    yield* Effect.sleep(200)
    for (const { origin, replica } of members.slice(1)) {
      expect(origin).toEqual([])
      expect((yield* replica.status).lastIndex).toBeGreaterThan(0)
    }
  })
})
