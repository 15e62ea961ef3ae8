// Goal: a group migrates at one index, whatever its servers run meanwhile. Method: real replicas on virtual time.
import { Effect, Schema } from "effect"
import { expect, test } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { programOf } from "../../../../src/replica/machine/descriptions.ts"
import { encodeEntry } from "../../../../src/replica/machine/entries.ts"
import { hostedMachine } from "../../../../src/replica/machine/hostedMachine.ts"
import { long } from "../../../support/long.ts"
import { founders, onGroup } from "./group.ts"

/** The state names the version that has applied each command, and each migration. */
const version = (n, previous, more = {}) =>
  defineMachine({
    name: "journal",
    version: n,
    state: Schema.Struct({ [`v${n}`]: Schema.String }),
    command: Schema.String,
    initial: { [`v${n}`]: "" },
    apply: (state, word) => [{ [`v${n}`]: `${state[`v${n}`]}${word}${n} ` }, n],
    ...previous && { previous, migrate: (old) => ({ [`v${n}`]: `${old[`v${n - 1}`]}>${n} ` }) },
    ...more
  })
const v1 = version(1)
const v2 = version(2, v1)
const everywhere = (n, text) => founders.map(() => [n, { [`v${n}`]: text }])
const canDelete = (group, id) => group.members.get(id).replica.canDeletePrevious

test("new servers apply commands and write snapshots as the old version, until the last one is upgraded", () =>
  onGroup(v1, function*(group) {
    yield* group.submit("a")
    for (const id of ["s1", "s2"]) yield* group.start(id, v2)
    yield* group.stop("s3")
    expect(yield* group.submit("b")).toBe(1)
    yield* (yield* group.leader).snapshot
    yield* group.start("s3", v1)
    expect(yield* group.settled(3000)).toEqual(everywhere(1, "a1 b1 "))
    expect(yield* canDelete(group, "s1")).toBe(false)
    yield* group.start("s3", v2)
    yield* group.settled(3000)
    expect(yield* group.submit("c")).toBe(2)
    for (const id of founders) {
      expect(yield* canDelete(group, id)).toBe(true)
      yield* group.start(id, version(2))
      expect(yield* group.settled(3000)).toEqual(everywhere(2, "a1 b1 >2 c2 "))
    }
  }))

test("previous cannot be deleted while a member has not reported its snapshot", () =>
  onGroup(v1, function*(group) {
    yield* group.submit("a")
    group.letterDelay = ({ source, text }) => source === "s3" && text.endsWith("2 ") ? Infinity : 1
    for (const id of founders) yield* group.start(id, v2)
    expect(yield* group.settled(3000)).toEqual(everywhere(2, "a1 >2 "))
    expect(yield* canDelete(group, "s1")).toBe(false)
  }))

test("a group that skips a version runs both migrations before the next command", () =>
  onGroup(v1, function*(group) {
    yield* group.submit("a")
    for (const id of founders) yield* group.start(id, version(3, v2))
    yield* group.submit("b")
    expect(yield* group.settled()).toEqual(everywhere(3, "a1 >2 >3 b3 "))
  }))

test.each([
  ["throws", (old) => old.missing.field],
  ["does not fit the Schema", (old) => old]
])("a migration that %s leaves the group working at its version", (_, migrate) =>
  onGroup(v1, function*(group) {
    yield* group.submit("a")
    for (const id of founders) yield* group.start(id, version(2, v1, { migrate }))
    yield* group.submit("b")
    expect(yield* group.settled(15_000)).toEqual(everywhere(1, "a1 b1 "))
    yield* Effect.forEach(founders, (id) => group.start(id, v2))
    expect(yield* group.settled(3000)).toEqual(everywhere(2, "a1 b1 >2 "))
  }))

test(
  "no command is appended between the rehearsal of a migration and the migration's entry",
  long,
  () =>
    onGroup(v1, function*(group) {
      const seen = new Set()
      const watched = version(2, v1, { migrate: (old) => (seen.add(old.v1), { v2: old.v1 }) })
      group.letterDelay = () => 20
      for (const id of ["s1", "s2"]) yield* group.start(id, watched)
      yield* group.lead("s1")
      const session = yield* group.open
      for (let seq = 1; seq < 600; seq++) {
        if (seq === 200) yield* group.start("s3", watched)
        yield* group.ask({ type: "command", session, seq, first: seq, operation: '""' })
      }
      expect((yield* group.settled())[0]).toEqual([2, { v2: expect.stringMatching(/^1 .* 2 $/) }])
      expect(seen.size).toBe(1)
    })
)

test("a new command is refused with the reason why the migration fails", () =>
  onGroup(v1, function*(group) {
    yield* group.submit("a")
    const failing = version(2, v1, { command: Schema.Int, migrate: (old) => old.missing.field })
    for (const id of founders) yield* group.start(id, failing)
    expect(yield* group.submit(1)).toEqual({
      type: "refused",
      reason: expect.stringContaining("migrate of version 2 threw")
    })
  }))

const replay = (machine, ...requests) => {
  const hosted = hostedMachine(machine)
  const begin = { type: "begin", program: programOf(v1), initial: ['[["object"],"v1","",[]]'] }
  return [begin, ...requests].reduce(
    ({ state }, request, n) => hosted.apply(state, n + 1, { term: 1, type: "command", value: encodeEntry(0, request) }),
    { state: hosted.init }
  )
}

test("a server with an empty disk and without previous stops at the migration", () => {
  expect(() => replay({ ...v1, version: 2, oldestVersion: 1 }, { type: "upgrade", program: programOf(v2) })).toThrow(
    "still needs version 1"
  )
})

test("a program that lacks an intermediate version stops at that version", () => {
  expect(() => replay(version(3, v1), { type: "upgrade", program: programOf(v2) })).toThrow("still needs version 2")
})

test("a removed command that follows the migration fails, and stops no server", () => {
  const narrow = version(2, v1, { command: Schema.Int })
  const late = { type: "command", session: 3, seq: 1, first: 1, operation: '"a"' }
  expect(replay(narrow, { type: "upgrade", program: programOf(narrow) }, { type: "open", timeout: 1000 }, late))
    .toMatchObject({ state: { data: { v2: ">2 " } }, reply: { response: expect.stringMatching(/^2!.*does not fit/) } })
})
