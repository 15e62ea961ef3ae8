// Goal: a rollout does not switch off the comparison of states, and a harmless one raises no alarm.
// Method: three replicas on virtual time, which are restarted with another version.
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { describe, expect, it } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import type { AnyMachine } from "../../../../src/replica/machine/StateMachine.ts"
import { onGroup } from "./group.ts"
import type { Group } from "./group.ts"
import { book, v1, v2 } from "./seats.ts"

/** The rule of a booking has changed, whatever the group's version. */
const changed = (machine: AnyMachine): AnyMachine =>
  defineMachine({ ...machine, apply: (state: any, { seat }: any) => [{ ...state, seats: { [seat]: "other" } }, 1] })

const differs = expect.stringContaining("differs from that of a majority")

const comparisonsOf = (group: Group, id: string): Effect.Effect<number> =>
  Effect.map(group.members.get(id)!.replica.status, (status) => Reflect.get(status, "comparisons"))

describe.each(["s1", "s3"])("under the leader %s", (leader) => {
  it.each<[string, AnyMachine]>([
    ["with the same Schema", changed({ ...v1, version: 2, oldestVersion: 1 })],
    ["with a new field", changed(v2)],
    ["in previous", defineMachine({ ...v2, previous: changed(v1), migrate: (state) => ({ ...state, booked: 0 }) })]
  ])("a changed rule %s stops its server within two periods", (_, machine) =>
    onGroup(v1, function*(group) {
      yield* group.start("s3", machine)
      yield* group.lead(leader)
      yield* Effect.sleep(3000)
      expect(group.stopped.size).toBe(0)
      yield* group.submit(book("1A"))
      yield* Effect.sleep(1000)
      expect(Object.fromEntries(group.stopped)).toEqual({ s3: differs })
    }))

  it.each<[string, AnyMachine]>([
    ["a defaulted field, a command and a guarded rule", v2],
    ["other results", defineMachine({ ...v2, apply: (...given) => [v2.apply(...given)[0], { seat: "booked" }] })],
    [
      "an optional field that is set at once",
      defineMachine({
        ...v1,
        version: 2,
        oldestVersion: 1,
        state: Schema.Struct({
          seats: Schema.Record(Schema.String, Schema.String),
          at: Schema.optionalKey(Schema.Int)
        }),
        apply: (state, command, context) => [{ ...v1.apply(state, command, context)[0], at: context.index }, 1]
      })
    ],
    ["a migration", defineMachine({ ...v2, previous: v1, migrate: (state) => ({ ...state, booked: 7 }) })]
  ])("a rollout of %s is compared at each step, without an alarm", (_, machine) =>
    onGroup(v1, function*(group) {
      for (const id of ["s3", "s2", "s1"]) {
        yield* group.start(id, machine)
        yield* group.lead(leader)
        yield* Effect.sleep(3000)
        const before: number = yield* comparisonsOf(group, id)
        yield* group.submit(book(id))
        yield* Effect.sleep(1000)
        expect(group.stopped.size).toBe(0)
        expect(yield* comparisonsOf(group, id)).toBeGreaterThan(before)
      }
    }))
})

it("an idle group notices a server that has replayed its log with a changed rule", () =>
  onGroup(v1, function*(group) {
    yield* group.lead("s1")
    yield* group.submit(book("1A"))
    yield* Effect.sleep(3000)
    yield* group.start("s3", changed(v2))
    yield* Effect.sleep(3000)
    expect(Object.fromEntries(group.stopped)).toEqual({ s3: differs })
  }))

it("the old server stops if the new ones are the majority, and the group stays at its version", () =>
  onGroup(v1, function*(group) {
    for (const id of ["s2", "s3"]) yield* group.start(id, changed(v2))
    yield* group.submit(book("1A"))
    const states: ReadonlyArray<readonly [number, unknown]> = yield* group.settled(3000)
    expect(Object.fromEntries(group.stopped)).toEqual({ s1: differs })
    expect(states.map(([version]) => version)).toEqual([1, 1])
  }))

it("the new field is compared once all servers have it", () =>
  onGroup(v1, function*(group) {
    const miscounting = defineMachine({
      ...v2,
      apply: (...given) => [{ ...v2.apply(...given)[0], booked: 9 }, given[2].version]
    })
    for (const id of ["s1", "s2", "s3"]) yield* group.start(id, id === "s3" ? miscounting : v2)
    yield* group.submit(book("1A"))
    yield* Effect.sleep(3000)
    expect(Object.fromEntries(group.stopped)).toEqual({ s3: differs })
  }))
