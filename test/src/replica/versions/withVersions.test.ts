import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { describe, expect, it } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { maxCommandLength } from "../../../../src/replica/machine/limits.ts"
import { programOf } from "../../../../src/replica/machine/descriptions.ts"
import { roundMs } from "../../../../src/replica/versions/Surveyor.ts"
import { founders, onGroup } from "./group.ts"
import type { Group } from "./group.ts"
import { book, clear, v1, v2 } from "./seats.ts"

const refused = (text: string) => ({ type: "refused", reason: expect.stringContaining(text) })

const versions = (group: Group, pauseMs?: number) =>
  Effect.map(group.settled(pauseMs), (all) => all.map(([version]) => version))

describe("a rolling upgrade", () => {
  it("serves old commands throughout, and new ones once all members run the new version", () =>
    onGroup(v1, function*(group) {
      expect(yield* group.submit(book("1A"))).toBe(1)
      yield* group.start("s1", v2)
      yield* group.lead("s2")
      expect(yield* group.submit(clear)).toEqual(refused("upgrade s2, s3 first"))
      yield* group.start("s2", v2)
      yield* group.lead("s1")
      expect(yield* group.submit(clear)).toEqual(refused("upgrade s3 first"))
      expect(yield* group.submit({ ...book("1B"), guest: "ada" })).toEqual(refused("upgrade s3 first"))
      expect(yield* group.submit(book("1B"))).toBe(1)
      expect(yield* versions(group)).toEqual([1, 1, 1])

      yield* group.start("s3", v2)
      expect(yield* versions(group)).toEqual([2, 2, 2])
      expect(yield* group.submit(clear)).toBe(2)
      expect(yield* group.submit({ ...book("2A"), guest: "ada" })).toBe(2)
      expect(yield* group.settled()).toEqual(founders.map(() => [2, { seats: { "2A": "ada" }, booked: 1 }]))
      expect(group.stopped.size).toBe(0)
    }))

  it("passes snapshots between the versions, in both directions", () =>
    onGroup(v1, function*(group) {
      yield* group.submit(book("1A"))
      yield* (yield* group.leader).snapshot
      yield* group.start((yield* group.leader).id, v2)
      yield* group.start("s1", v2)
      yield* group.start("s2", v2)
      yield* group.stop("s3")
      yield* group.submit(book("1B"))
      yield* (yield* group.leader).snapshot
      yield* group.start("s3", v1)
      const seats = { "1A": "guest", "1B": "guest" }
      expect(yield* group.settled()).toEqual([[1, { seats, booked: 0 }], [1, { seats, booked: 0 }], [1, { seats }]])
      expect((yield* group.members.get("s3")!.replica.status).snapshotIndex).toBeGreaterThan(3)
    }))

  it("protects a changed Schema whose version was not raised", () =>
    onGroup(v1, function*(group) {
      yield* group.submit(book("1A"))
      const same = { ...v2, version: 1 }
      yield* group.start("s1", same)
      yield* group.lead("s1")
      expect(yield* group.submit(clear)).toEqual(refused("upgrade s2, s3 first"))
      yield* group.start("s2", same)
      yield* group.start("s3", same)
      expect(yield* group.submit(clear)).toBe(1)
    }))

  it("waits for a member that is down, and for a learner", () =>
    onGroup(v1, function*(group) {
      yield* group.submit(book("1A"))
      yield* group.start("s4", v1)
      yield* (yield* group.leader).reconfigure({ voters: founders, learners: ["s4"] })
      yield* group.stop("s3")
      for (const id of ["s1", "s2"]) yield* group.start(id, v2)
      expect(yield* group.submit(clear)).toEqual(refused("upgrade s3 (no answer), s4 first"))
      yield* group.start("s3", v2)
      expect(yield* versions(group)).toEqual([1, 1, 1, 1])
      yield* group.start("s4", v2)
      expect(yield* group.submit(clear)).toBe(2)
    }))

  it("refuses many concurrent commands after one survey", () =>
    onGroup(v1, function*(group) {
      yield* group.submit(book("1A"))
      yield* group.stop("s3")
      for (const id of ["s1", "s2"]) yield* group.start(id, v2)
      const [session, operation] = [yield* group.open, JSON.stringify(clear)]
      let letters = 0
      group.letterDelay = ({ text }) => {
        if (text.startsWith("^?")) letters++
        return 1
      }
      const commands = Array.from({ length: 200 }, (_, n) => ({ session, seq: n + 1, first: 1, operation }))
      const answers = yield* Effect.forEach(commands, (command) => group.ask({ type: "command", ...command }), {
        concurrency: "unbounded"
      })
      expect(answers).toEqual(commands.map(() => refused("upgrade s3 (no answer) first")))
      expect(letters).toBeLessThan(10)
    }))

  it("ignores a late report from a server that was rolled back", () =>
    onGroup(v1, function*(group) {
      yield* group.submit(book("1A"))
      yield* group.start("s1", v2)
      yield* group.lead("s1")
      group.letterDelay = ({ source }) => source === "s3" ? 2 * roundMs : 1
      yield* group.start("s3", v2)
      yield* Effect.sleep(roundMs)
      yield* group.start("s3", v1)
      yield* group.start("s2", v2)
      expect(yield* versions(group, 3 * roundMs)).toEqual([1, 1, 1])
    }))

  it("forgets the report of a server that was rolled back and does not answer", () =>
    onGroup(v1, function*(group) {
      yield* group.submit(book("1A"))
      for (const id of ["s1", "s3"]) yield* group.start(id, v2)
      yield* group.lead("s1")
      yield* Effect.sleep(1000)
      group.letterDelay = ({ source }) => source === "s3" ? Infinity : 1
      yield* group.start("s3", v1)
      yield* Effect.sleep(2 * roundMs)
      yield* group.start("s2", v2)
      expect(yield* versions(group)).toEqual([1, 1, 1])
    }))

  it("stops a server that is rolled back too late, and that server loses nothing", () =>
    onGroup({ ...v2, oldestVersion: 2 }, function*(group) {
      yield* group.submit(book("1A"))
      yield* group.start("s3", v1)
      yield* group.submit(book("1B"))
      yield* group.settled()
      const line = "the group has moved to version 2; start this server with that version"
      expect(group.stopped.get("s3")).toMatch(new RegExp(`^version 1 of seats cannot apply entry \\d+: ${line}$`))
      yield* group.start("s3", v2)
      const [first, , third] = yield* group.settled()
      expect(third).toEqual(first)
      yield* group.members.get("s3")!.replica.snapshot
      yield* group.start("s3", v1)
      expect(group.stopped.get("s3")).toBe(`version 1 of seats cannot read the snapshot: ${line}`)
    }))

  it("cannot see a custom filter, so an older server stops at a command that only the newer filter accepts", () => {
    const seat = Schema.String.check(Schema.makeFilter((text) => text !== "13A" || "no such seat"))
    onGroup({ ...v1, command: Schema.TaggedStruct("book", { seat }) }, function*(group) {
      yield* group.submit(book("1A"))
      for (const id of ["s1", "s2"]) yield* group.start(id, { ...v1, version: 2, oldestVersion: 1 })
      yield* group.lead("s1")
      expect(yield* group.submit(book("13A"))).toBe(1)
      yield* group.settled()
      expect(group.stopped.get("s3")).toContain("no such seat")
      yield* group.start("s3", { ...v1, version: 2, oldestVersion: 1 })
      expect(yield* group.settled()).toEqual(founders.map(() => [2, { seats: { "1A": "guest", "13A": "guest" } }]))
    })
  })

  it("does not refuse the retry of a command that has taken effect", () =>
    onGroup(v2, function*(group) {
      const operation = JSON.stringify(clear)
      const request = { type: "command", session: yield* group.open, seq: 1, first: 1, operation } as const
      const answer = yield* group.ask(request)
      yield* group.settled()
      yield* group.members.get("s1")!.replica.snapshot
      yield* group.start("s1", { ...v2, command: v1.command, version: 3 })
      yield* group.lead("s1")
      expect(yield* group.ask(request)).toEqual(answer)
    }))
})

describe("a group", () => {
  it("begins with the initial state of its first leader", () =>
    onGroup(
      (id) => defineMachine({ ...v1, initial: { seats: { [id]: "crew" } } }),
      function*(group) {
        yield* group.submit(book("1A"))
        const { id } = yield* group.leader
        expect(yield* group.settled()).toEqual(founders.map(() => [1, { seats: { [id]: "crew", "1A": "guest" } }]))
      }
    ))

  it("appends no command that its servers could not decode", () => {
    const never = Schema.String.check(Schema.makeFilter((seat) => seat !== "13A" || "no such seat"))
    onGroup({ ...v1, command: Schema.TaggedStruct("book", { seat: never }) }, function*(group) {
      yield* group.submit(book("1A"))
      const command = { type: "command", session: yield* group.open, seq: 1, first: 1, operation: "{" } as const
      const leader = yield* group.leader
      const { lastIndex } = yield* leader.status
      const cases = [
        [command, "does not fit its Schema"],
        [{ ...command, operation: JSON.stringify(book("13A")) }, "no such seat"],
        [{ ...command, operation: JSON.stringify({ ...book("2A"), meal: true }) }, "meal"],
        [{ ...command, operation: JSON.stringify(book("A".repeat(maxCommandLength))) }, "more than"],
        [{ ...command, seq: 1.5 }, "no valid place"],
        [{ ...command, first: 2 }, "no valid place"],
        [{ type: "open", timeout: NaN }, "whole number"],
        [{ type: "upgrade", program: programOf(v2) }, "a client may only"]
      ] as const
      for (const [request, reason] of cases) expect(yield* leader.ask(request)).toEqual(refused(reason))
      expect((yield* leader.status).lastIndex).toBe(lastIndex)
    })
  })

  it("sends no survey while all versions are current, and ignores a malformed message", () =>
    onGroup(v1, function*(group) {
      yield* group.submit(book("1A"))
      yield* group.settled()
      const letters: Array<string> = []
      group.letterDelay = ({ text }) => Math.min(1, letters.push(text))
      for (const listener of group.members.get("s1")!.listeners) {
        for (const text of ["^", "^!1:a x", "^~1:a "]) listener({ source: "s2", text })
      }
      expect(yield* versions(group, 2 * roundMs)).toEqual([1, 1, 1])
      expect(letters.filter((text) => text[0] === "^")).toEqual([])
    }))
})
