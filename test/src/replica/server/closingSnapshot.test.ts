// Goal: a closing server takes a snapshot unless its state is in doubt, and always ends. Method: a fake replica.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import { expect, it } from "vitest"
import type { AnyMachine } from "../../../../src/replica/machine/StateMachine.ts"
import { closingSnapshotMs, snapshotOnClose } from "../../../../src/replica/server/closingSnapshot.ts"
import { v1, v2 } from "../versions/seats.ts"

interface Case {
  readonly machine?: AnyMachine
  readonly status?: object
  readonly maxRaftStateBytes?: number
  readonly snapshot?: Effect.Effect<number>
}

it.each<[string, Case, number]>([
  ["one snapshot", {}, 1],
  ["one snapshot while previous applies the entries", { machine: { ...v2, previous: v1 } }, 1],
  ["a second snapshot after one that covers too little", { snapshot: Effect.succeed(3) }, 2],
  ["a snapshot that never ends", { snapshot: Effect.never }, 1],
  ["no snapshot of a version that stands in for the group's", { machine: v2 }, 0],
  ["no snapshot while states differ", { status: { writesRefused: "DIVERGED" } }, 0],
  ["no snapshot on a stalled disk", { status: { stalledMs: 1 } }, 0],
  ["no snapshot if snapshots are off", { maxRaftStateBytes: -1 }, 0]
])("a server closes in time, with %s", async (_, given, expected) => {
  const { machine = v1, maxRaftStateBytes = 1, snapshot = Effect.succeed(7), status = {} } = given
  let snapshots = 0
  const replica = {
    status: Effect.succeed(status),
    applied: Effect.succeed({ index: 7, state: { program: { version: 1 } } }),
    failed: Effect.never,
    snapshot: Effect.suspend(() => (snapshots++, snapshot))
  } as unknown as Parameters<typeof snapshotOnClose>[2]
  await Effect.runPromise(Effect.provide(
    Effect.gen(function*() {
      const closing = yield* Effect.forkChild(Effect.scoped(snapshotOnClose(machine, { maxRaftStateBytes }, replica)))
      yield* TestClock.adjust(closingSnapshotMs)
      yield* Fiber.join(closing)
    }),
    TestClock.layer()
  ))
  expect(snapshots).toBe(expected)
})
