// Goal: a version without `previous` takes over only if all members have the same state, so a rollback stays possible.
// Method: real replicas on virtual time.
import { Effect, Schema } from "effect"
import { expect, test } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { founders, onGroup } from "./group.ts"
import type { Group } from "./group.ts"

const v1 = defineMachine({
  name: "counter",
  version: 1,
  state: Schema.Struct({ sum: Schema.Int }),
  command: Schema.Finite,
  initial: { sum: 0 },
  apply: ({ sum }, by, { version }) => [{ sum: sum + by }, version]
})

/** Version 2 fills an optional field whatever the group's version. */
const stamping = (server: string) =>
  defineMachine({
    ...v1,
    version: 2,
    oldestVersion: 1,
    state: Schema.Struct({ sum: Schema.Int, server: Schema.optionalKey(Schema.String) }),
    apply: ({ sum }, by, { version }) => [{ sum: sum + by, server }, version]
  })

const versions = (group: Group) => Effect.map(group.settled(3000), (states) => states.map(([version]) => version))

const upgradeErrors = (group: Group) =>
  Effect.forEach(group.members.values(), ({ replica }) => Effect.map(replica.status, (found) => found.upgradeError))

test("states that differ in a new field keep the old version, every server says why, and a rollback works", () =>
  onGroup(v1, function*(group) {
    yield* group.submit(1)
    for (const id of founders) yield* group.start(id, stamping(id))
    expect(yield* versions(group)).toEqual([1, 1, 1])
    const reason = "the group cannot move to version 2 of counter: the servers have different states (s1 | s2 | s3): "
      + "roll back, and name the deployed machine in previous"
    expect(yield* upgradeErrors(group)).toEqual([reason, reason, reason])
    for (const id of founders) yield* group.start(id, v1)
    expect(yield* group.submit(1)).toBe(1)
    expect(yield* group.settled(3000)).toEqual(founders.map(() => [1, { sum: 2 }]))
  }))

test("a version takes over a state that does not fit its Schema, so that it can repair that state", () =>
  onGroup(v1, function*(group) {
    yield* group.submit(0.5)
    for (const id of founders) yield* group.start(id, defineMachine({ ...v1, version: 2, oldestVersion: 1 }))
    expect(yield* group.settled(3000)).toEqual(founders.map(() => [2, { sum: 0.5 }]))
  }))

test("an idle group moves although its last entry is a new leader's no-op", () =>
  onGroup(v1, function*(group) {
    yield* group.submit(1)
    group.letterDelay = ({ text }) => text[0] === "^" ? Infinity : 1
    for (const id of founders) yield* group.start(id, stamping("any"))
    for (const id of ["s2", "s1"]) yield* Effect.andThen(group.lead(id), group.settled())
    group.letterDelay = () => 1
    expect(yield* versions(group)).toEqual([2, 2, 2])
  }))

test("a single server moves without a rehearsal", () =>
  onGroup(v1, function*(group) {
    yield* group.lead("s1")
    yield* (yield* group.leader).reconfigure({ voters: ["s1"], learners: [] })
    for (const id of ["s2", "s3"]) yield* group.stop(id)
    yield* group.submit(7)
    const checked: Array<number> = []
    const sum = Schema.Int.check(Schema.makeFilter((value) => checked.push(value) > 0))
    yield* group.start("s1", defineMachine({ ...v1, version: 2, oldestVersion: 1, state: Schema.Struct({ sum }) }))
    expect(yield* versions(group)).toEqual([2])
    expect(checked).toContain(0)
    // Only the snapshot after the move has encoded the state.
    expect(checked.filter((n) => n === 7)).toHaveLength(1)
  }))
