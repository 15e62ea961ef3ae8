// Goal: the groups of a process share their turns, and no group can hold up another. Method: three processes with two
// groups each, on virtual time.
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import { expect, test } from "vitest"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { makeLoop, SharedLoop } from "../../../../src/shell/replica/Loop.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import { counter } from "./Counter.ts"

const servers = ["s1", "s2", "s3"]

/** The scenario gets the replicas of s1, which leads both groups, and what s1 does. A write takes 3 ms. */
const onTwoGroups = (scenario) => {
  const simulator = new Simulator(new Choices([]))
  const listeners = new Map()
  const events = []
  const disks = { a: Latch.makeUnsafe(true), b: Latch.makeUnsafe(true) }

  const start = Effect.fnUntraced(function*(id) {
    const record = (event) => id === "s1" && events.push(event)
    const queued = []
    const flush = () => {
      if (queued.length > 0) record(`write ${queued.length}`)
      for (const deliver of queued.splice(0)) simulator.clock.after(1, deliver)
    }
    const min = id === "s1" ? 300 : 900
    const timing = { electionTimeout: { min, max: 2 * min }, heartbeatInterval: 100 }
    const configuration = { servers, maxRaftStateBytes: -1, settings: servedSettings, ...timing }
    const group = Effect.fnUntraced(function*(name) {
      const storage = Context.get(yield* Layer.build(layerMemory([])), Storage)
      const save = (saved) => {
        record(`save ${name}`)
        return Effect.andThen(disks[name].await, Effect.delay(storage.save(saved), 1))
      }
      const send = (parcels) =>
        queued.push(...parcels.map((parcel) => () => listeners.get(name + parcel.message.dest)(parcel)))
      return yield* replicate(counter, id, configuration).pipe(
        Effect.provideService(Storage, { ...storage, save }),
        Effect.provideService(Transport, { send, flush, listen: (listener) => listeners.set(name + id, listener) })
      )
    })
    return yield* Effect.provideService(Effect.all({ a: group("a"), b: group("b") }), SharedLoop, yield* makeLoop)
  })

  const program = Effect.gen(function*() {
    const [groups] = yield* Effect.forEach(servers, start)
    yield* Effect.sleep(800)
    events.length = 0
    yield* Effect.ensuring(
      Effect.gen(() => scenario({ ...groups, disks, events, now: () => simulator.now })),
      disks.a.open
    )
  })
  const ending = simulator.run(Effect.scoped(program), new Host(simulator, new Chance(1)).context, 60_000)
  expect(ending.type).toBe("done")
  Effect.runSync(ending.exit)
}

const together = (effects) => Effect.all(effects, { concurrency: "unbounded" })

test("a turn starts the saves of all groups, and then writes their messages at once", () =>
  onTwoGroups(function*({ a, b, events }) {
    yield* together([a.ask(1), b.ask(1)])
    expect(events).toEqual(["save a", "save b", "write 4"])
  }))

test("a group that cannot commit delays no write of another", () =>
  onTwoGroups(function*({ a, b, disks, now }) {
    disks.a.closeUnsafe()
    yield* Effect.forkChild(together(Array.from({ length: 50 }, () => a.ask(1))))
    yield* Effect.sleep(1)
    const start = now()
    expect(yield* b.ask(1)).toEqual({ type: "replied", reply: 1 })
    expect(now() - start).toBeCloseTo(3)
  }))

test.each([[0, 1], [5, 0]])(
  "beside %i entries of another group, a busy group sends %i more batches",
  (others, more) =>
    onTwoGroups(function*({ a, b }) {
      yield* Effect.forkChild(together([b.ask(1), ...Array.from({ length: others }, () => a.ask(1))]))
      const before = yield* Effect.delay(b.status, 1)
      yield* Effect.forkChild(b.ask(1))
      expect((yield* Effect.delay(b.status, 1)).lastIndex - before.lastIndex).toBe(more)
    })
)

test("an error in a turn stops its own group, and no other", () =>
  onTwoGroups(function*({ a, b }) {
    a.onApplied(() => {
      throw new Error("a defect")
    })
    const [first, second] = yield* together([a.ask(1), b.ask(1)])
    expect([first.type, second.type]).toEqual(["notLeader", "replied"])
    expect(String(yield* Effect.exit(a.failed))).toContain("a defect")
    expect(yield* b.ask(1)).toEqual({ type: "replied", reply: 2 })
  }))
