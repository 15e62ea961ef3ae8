// Goal: a replica can be followed and stopped, and survives a state that it cannot encode. Method: three counters on
// virtual time.
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, it } from "vitest"
import type { Applied, RunningReplica } from "../../../../src/shell/replica/Replica.ts"
import { snapshotRetryMs } from "../../../../src/shell/replica/Snapshots.ts"
import { counter } from "./Counter.ts"
import { onVirtualCluster } from "./virtualCluster.ts"

const errorOf = ({ failed }: RunningReplica<number, number, number>): Effect.Effect<unknown> =>
  Effect.catchCause(failed, (cause) => Effect.succeed(Cause.squash(cause)))

it("a subscriber hears each change once it is durable, until it unsubscribes", () =>
  onVirtualCluster(counter, {}, function*({ leader, members }) {
    const { id, replica } = yield* leader()
    const follower = members.find((member) => member.id !== id)!
    yield* Effect.sleep(200)
    const heard: Array<Applied<number>> = []
    const unsubscribe = follower.replica.subscribe((applied) => heard.push(applied))
    yield* Effect.sleep(200)
    follower.disk.closeUnsafe()
    yield* replica.ask(5)
    yield* Effect.sleep(200)
    expect(heard).toEqual([])
    follower.disk.openUnsafe()
    yield* Effect.sleep(200)
    expect(heard).toMatchObject([{ state: 5, leader: id }])
    unsubscribe()
    yield* replica.ask(1)
    yield* Effect.sleep(200)
    expect(heard).toHaveLength(1)
  }))

it("a subscriber hears that its leader has lost the majority", () =>
  onVirtualCluster(counter, {}, function*({ leader }) {
    const member = yield* leader()
    const leaders: Array<string | null> = []
    member.replica.subscribe((applied) => leaders.push(applied.leader))
    member.delay = () => Infinity
    yield* Effect.sleep(2000)
    expect(leaders).toEqual([null])
  }))

it("onApplied sees every entry, and refuseWrites keeps requests out of the log", () =>
  onVirtualCluster(counter, {}, function*({ leader }) {
    const { replica } = yield* leader()
    const { index } = yield* replica.applied
    const seen: Array<[number, number, number]> = []
    replica.onApplied((at, state, { before }) => seen.push([at, before, state]))
    yield* Effect.all([replica.ask(1), replica.ask(2)], { concurrency: 2 })
    replica.refuseWrites("no majority agrees")
    expect(yield* replica.ask(4)).toEqual({ type: "refused", reason: "no majority agrees" })
    expect(yield* replica.status).toMatchObject({ writesRefused: "no majority agrees" })
    replica.refuseWrites(undefined)
    yield* replica.ask(8)
    expect(seen).toEqual([[index + 1, 0, 1], [index + 2, 1, 3], [index + 3, 3, 11]])
  }))

it("a failed replica serves nothing, and the others elect a leader", () =>
  onVirtualCluster(counter, {}, function*({ leader, members }) {
    const first = yield* leader()
    const error = new Error("the state differs")
    first.disk.closeUnsafe()
    const ask = Effect.forkChild(first.replica.ask(0), { startImmediately: true })
    const proposed = yield* ask
    yield* Effect.sleep(1)
    const late = yield* ask
    first.replica.fail(error)
    for (const fiber of [proposed, late]) expect(yield* Fiber.join(fiber)).toMatchObject({ type: "notLeader" })
    expect(yield* errorOf(first.replica)).toBe(error)
    expect(yield* first.replica.read("stale", (sum) => sum)).toMatchObject({ type: "notLeader" })
    expect(yield* first.replica.ask(1)).toMatchObject({ type: "notLeader" })
    const next = yield* leader(members.filter((member) => member !== first))
    expect(yield* next.replica.ask(1)).toEqual({ type: "replied", reply: 1 })
  }))

it("an error of apply is the replica's failure", () => {
  const error = new Error("cannot apply 13")
  const apply: typeof counter.apply = (sum, index, entry) => {
    if (entry.value === "13") throw error
    return counter.apply(sum, index, entry)
  }
  onVirtualCluster({ ...counter, apply }, {}, function*({ leader }) {
    const { replica } = yield* leader()
    expect(yield* replica.ask(13)).toEqual({ type: "notLeader", leader: null })
    expect(yield* errorOf(replica)).toBe(error)
    expect(yield* replica.read("stale", (sum) => sum)).toMatchObject({ type: "notLeader" })
  })
})

it.each(["at once", "in a late slice"])("an error in decoding a snapshot %s is the replica's failure", (when) => {
  const error = new Error("cannot decode")
  const fromPieces = (): never => {
    throw error
  }
  function* restore(): Generator<void, number> {
    for (let slice = 0; slice < 100; slice++) yield
    throw error
  }
  const machine = when === "at once" ? { ...counter, fromPieces } : { ...counter, restore }
  onVirtualCluster(machine, {}, function*({ leader, members }) {
    const { id, replica } = yield* leader()
    const follower = members.find((member) => member.id !== id)!
    follower.delay = () => Infinity
    yield* replica.ask(1)
    yield* replica.snapshot
    follower.delay = () => 1
    expect(yield* errorOf(follower.replica)).toBe(error)
  })
})

it("a snapshot that throws is given up, reported, and tried again later", () => {
  let attempts = 0
  const piecesOf = (sum: number): ReadonlyArray<string> => {
    attempts++
    if (sum < 10) throw new Error("the sum is too small")
    return [String(sum)]
  }
  onVirtualCluster({ ...counter, piecesOf }, { maxRaftStateBytes: 1 }, function*({ leader }) {
    const { lines, replica } = yield* leader()
    for (const sum of [1, 2, 3]) expect(yield* replica.ask(1)).toEqual({ type: "replied", reply: sum })
    yield* Effect.sleep(200)
    expect(attempts).toBe(3)
    expect(yield* replica.snapshot).toBe(0)
    expect(attempts).toBe(4)
    expect(yield* replica.status).toMatchObject({ snapshotIndex: 0, snapshotError: "the sum is too small" })
    expect(lines.filter((line) => line.startsWith("a snapshot failed"))).toHaveLength(1)
    yield* replica.ask(10)
    yield* Effect.sleep(snapshotRetryMs + 200)
    const status = yield* replica.status
    expect([status.snapshotIndex, status.snapshotError]).toEqual([status.lastApplied, undefined])
  })
})
