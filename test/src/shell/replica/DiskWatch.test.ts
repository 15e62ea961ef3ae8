// Goal: a disk that hangs stops only its own server, and no caller waits for it. Method: replicas on virtual time.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { DiskWatch } from "../../../../src/shell/replica/DiskWatch.ts"
import { counter } from "./Counter.ts"
import { budgetBytes, electionTimeout, onVirtualCluster } from "./virtualCluster.ts"

const stalled = { type: "notLeader", reason: expect.stringMatching(/^the disk of s\d is stalled$/) }

test.each([false, true])(
  "a leader whose disk hangs is replaced in four election timeouts, says so, and rejoins (sendWhileSaving: %s)",
  (sendWhileSaving) =>
    onVirtualCluster(counter, { sendWhileSaving }, function*({ leader, members, now }) {
      const old = yield* leader()
      yield* Effect.sleep(500)
      old.disk.closeUnsafe()
      const since = now()
      const pending = yield* Effect.forkChild(old.replica.ask(100))
      const next = yield* leader(members.filter((one) => one !== old))
      expect(now() - since).toBeLessThan(4 * electionTimeout.max)
      // The followers commit an entry that was sent. An unsent entry is in the log, so its reply must not say "not taken".
      expect(yield* Fiber.join(pending)).toEqual(
        sendWhileSaving ? { type: "replied", reply: 100 } : { type: "notLeader", leader: null }
      )
      expect(yield* old.replica.ask(1)).toMatchObject(stalled)
      expect(yield* old.replica.transfer()).toMatchObject({ type: "notLeader" })
      expect((yield* old.replica.status).stalledMs).toBeGreaterThan(2 * electionTimeout.max)
      expect(old.lines.filter((line) => line.startsWith("the disk is stalled"))).toHaveLength(1)

      yield* next.replica.ask(5)
      old.disk.openUnsafe()
      yield* Effect.sleep(1000)
      expect(yield* old.replica.status).not.toHaveProperty("stalledMs")
      expect(old.lines.filter((line) => line.startsWith("the disk responds again"))).toHaveLength(1)
      expect(yield* old.replica.read("follower", (sum) => sum)).toEqual({
        type: "replied",
        reply: sendWhileSaving ? 105 : 5
      })
    })
)

test.each(["follower", "stale"] as const)(
  "a %s read at a follower whose disk hangs is sent to the leader",
  (mode) =>
    onVirtualCluster(counter, {}, function*({ leader, members }) {
      const first = yield* leader()
      const follower = members.find((one) => one !== first)!
      yield* Effect.sleep(500)
      follower.disk.closeUnsafe()
      yield* first.replica.ask(7)
      yield* Effect.sleep(200)
      // The first read waits for the disk when the stall is noticed. The others come later.
      expect(yield* follower.replica.read(mode, (sum) => sum)).toMatchObject({ type: "notLeader", leader: first.id })
      expect(yield* follower.replica.read(mode, (sum) => sum)).toMatchObject({ ...stalled, leader: first.id })
    })
)

test("a read that was refused for a stall gets no second reply when the disk responds", () =>
  onVirtualCluster(counter, {}, function*({ leader, members }) {
    const first = yield* leader()
    const follower = members.find((one) => one !== first)!
    follower.disk.closeUnsafe()
    yield* first.replica.ask(7)
    yield* Effect.sleep(200)
    const told: Array<unknown> = []
    follower.replica.readThen("stale", (sum) => sum, ({ type }) => told.push(type))
    yield* Effect.sleep(5000)
    follower.disk.openUnsafe()
    yield* Effect.sleep(100)
    expect(told).toEqual(["notLeader"])
  }))

test("a snapshot that hangs on an idle leader is a stall, and the leader is replaced", () =>
  onVirtualCluster(counter, {}, function*({ leader, members }) {
    const { disk, id, replica } = yield* leader()
    yield* Effect.sleep(500)
    disk.closeUnsafe()
    yield* Effect.forkChild(replica.snapshot)
    yield* Effect.sleep(3 * electionTimeout.max)
    expect(yield* replica.status).toHaveProperty("stalledMs")
    expect(yield* leader(members.filter((one) => one.id !== id))).toBeDefined()
  }))

test.each([
  ["a save that hangs while snapshots are staged", { saveMs: 20_000, stageMs: 1 }],
  ["a snapshot that hangs while saves complete", { saveMs: 1, stageMs: 20_000 }]
])("%s is a stall", (_, times) =>
  onVirtualCluster(counter, { maxRaftStateBytes: 50 }, function*({ leader, members }) {
    const first = yield* leader()
    const follower = members.find((one) => one !== first)!
    yield* Effect.sleep(500)
    Object.assign(follower, times)
    for (let n = 0; n < 30; n++) {
      yield* Effect.delay(first.replica.ask(1), 100)
      yield* Effect.forkChild(follower.replica.snapshot)
    }
    expect(yield* follower.replica.status).toHaveProperty("stalledMs")
    expect(follower.lines.filter((line) => line.includes("the disk"))).toHaveLength(1)
  }))

test("a follower whose disk hangs keeps half of its budget at most, also from a leader without a window", () => {
  const value = "1".padStart(400_000)
  const settings = { ...servedSettings, maxInflightBytes: 0 }
  onVirtualCluster({ ...counter, encode: () => value }, { settings }, function*({ leader, members }) {
    const first = yield* leader()
    const { budget, disk, replica } = members.find((one) => one !== first)!
    yield* Effect.sleep(500)
    const before = yield* replica.status
    disk.closeUnsafe()
    for (let n = 0; n < 100; n++) yield* first.replica.ask(1)
    const bytes = (yield* replica.status).logBytes - before.logBytes
    expect(bytes).toBeLessThan(budgetBytes / 2 + value.length)
    expect(budget.held).toBe(budgetBytes / 4)
    disk.openUnsafe()
    yield* Effect.sleep(2000)
    expect([(yield* replica.status).lastApplied, budget.held]).toEqual([before.lastApplied + 100, 0])
  })
})

test("a leader keeps its term through a slow fsync, and through a longer one of a large entry", () =>
  onVirtualCluster({ ...counter, encode: (n) => String(n).padStart(n) }, {}, function*({ leader }) {
    const first = yield* leader()
    yield* Effect.sleep(500)
    const { term } = yield* first.replica.status
    first.saveMs = 1.9 * electionTimeout.max
    expect(yield* first.replica.ask(1)).toMatchObject({ type: "replied" })
    first.saveMs = 4000
    expect(yield* first.replica.ask(8_000_000)).toMatchObject({ type: "replied" })
    expect(yield* first.replica.status).toMatchObject({ role: "leader", term })
    expect(first.lines.filter((line) => line.includes("disk"))).toEqual([])
  }))

test.each([[false, 1], [true, 0]])(
  "a late write, with a process that was paused meanwhile: %s, gives %i stalls",
  (isPaused, expected) => {
    const simulator = new Simulator(new Choices([]))
    const host = new Host(simulator, new Chance(1))
    let stalls = 0
    if (isPaused) simulator.clock.after(100, () => host.pause())
    simulator.clock.after(5000, () => host.resume())
    const ending = simulator.run(
      Effect.gen(function*() {
        const disk = new DiskWatch({
          clock: yield* Clock.Clock,
          timeoutMs: 1000,
          onStall: () => stalls++,
          log: () => {}
        })
        yield* Effect.forkChild(disk.run)
        // As in Node, the timer runs before the process sees the completion.
        yield* disk.watch(0, Effect.andThen(host.takes(1100), host.takes(1)))
      }),
      host.context
    )
    expect([ending.type, stalls]).toEqual(["done", expected])
  }
)
