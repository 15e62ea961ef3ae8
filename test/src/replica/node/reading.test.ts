// Goal: reads are linearizable at any server, and the streams follow a node. Method: three servers on virtual time.
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Stream from "effect/Stream"
import { expect, it } from "vitest"
import { leadersAcrossRestores, tokenOfIsolatedLeader, tokensGrow } from "./tokens.ts"
import { adder, onVirtualNodes } from "./virtualNodes.ts"

const collected = <A, E>(stream: Stream.Stream<A, E>) => Effect.forkScoped(Stream.runCollect(stream))

it("a read waits for the first election, and sees the latest command at every server", () =>
  onVirtualNodes(adder, function*(group) {
    expect(yield* group.members.get("s2")!.node.read((sum) => sum)).toBe(0)
    for (const writer of group.members.values()) {
      for (const reader of group.members.values())
        expect(yield* writer.node.submit(1)).toBe(yield* reader.node.read((sum) => sum))
    }
  }))

it("a deposed leader serves no stale read, and its read succeeds once it is connected again", () =>
  onVirtualNodes(adder, function*(group) {
    const [old, follower] = yield* group.elected
    group.isolated.add(old.id)
    yield* follower!.node.submit(5)
    const error = yield* Effect.flip(old.node.read((sum) => sum))
    expect(error).toMatchObject({ _tag: "Unavailable", message: expect.stringContaining("timed out after 10000 ms") })
    const read = yield* Effect.forkScoped(old.node.read((sum) => sum))
    yield* Effect.sleep(3000)
    group.isolated.clear()
    expect(yield* Fiber.join(read)).toBe(5)
  }))

it("a query that throws fails only its own call", () =>
  onVirtualNodes(adder, function*(group) {
    const [{ node }] = yield* group.elected
    const error = new Error("a bad query")
    const read = node.read(() => {
      throw error
    })
    expect(yield* Effect.catchCause(read, (cause) => Effect.succeed(Cause.squash(cause)))).toBe(error)
    expect(yield* node.submit(1)).toBe(1)
  }))

it("closing ends a read in flight", () =>
  onVirtualNodes(adder, function*(group) {
    const [, follower] = yield* group.elected
    group.isolated.add(follower!.id)
    const read = yield* Effect.forkScoped(Effect.flip(follower!.node.read((sum) => sum)))
    yield* Effect.sleep(100)
    yield* follower!.close
    expect((yield* Fiber.join(read))._tag).toBe("Stopped")
  }))

it("states() begins with a linearizable state at a lagging server, yields each change, and ends with the node", () =>
  onVirtualNodes(adder, function*(group) {
    const [leader, follower] = yield* group.elected
    group.isolated.add(follower!.id)
    yield* leader.node.submit(1)
    const states = yield* collected(follower!.node.states)
    // Longer than the timeout of a read.
    yield* Effect.sleep(11_000)
    group.isolated.clear()
    for (const command of ["no change", 1, "no change", 1]) {
      yield* Effect.sleep(1000)
      yield* leader.node.submit(command)
    }
    yield* Effect.sleep(1000)
    yield* follower!.close
    expect((yield* Fiber.join(states)).map(({ state }) => state)).toEqual([1, 2, 3])
    expect(yield* Stream.runCollect(follower!.node.states)).toEqual([])
  }))

it("a slow consumer of states() skips to the latest state", () =>
  onVirtualNodes(adder, function*(group) {
    const [{ close, node }] = yield* group.elected
    const states = yield* collected(Stream.tap(node.states, () => Effect.sleep(5000)))
    yield* Effect.sleep(100)
    for (let n = 0; n < 50; n++) yield* node.submit(1)
    yield* Effect.sleep(6000)
    yield* close
    expect((yield* Fiber.join(states)).map(({ state }) => state)).toEqual([0, 50])
  }))

it("the streams fail with the cause of a failed replica", () =>
  onVirtualNodes(adder, function*(group) {
    const [{ node, replica }] = yield* group.elected
    const streams = [yield* collected(node.states), yield* collected(node.leadership)] as const
    yield* Effect.sleep(100)
    const cause = new Error("broken")
    replica.fail(cause)
    for (const stream of streams)
      expect(yield* Effect.flip(Fiber.join(stream))).toMatchObject({ _tag: "Stopped", cause })
  }))

it("leadership() tells a leader that it is deposed or closed, and gives its successor a higher token", () =>
  onVirtualNodes(adder, function*(group) {
    const [old] = yield* group.elected
    const ofOld = yield* collected(old.node.leadership)
    yield* Effect.sleep(100)
    group.isolated.add(old.id)
    const [next] = yield* group.elected
    const ofNext = yield* collected(next.node.leadership)
    yield* Effect.sleep(2000)
    group.isolated.clear()
    yield* Effect.sleep(1000)
    yield* old.close
    yield* next.close
    const [first, second] = [yield* Fiber.join(ofOld), yield* Fiber.join(ofNext)]
    expect(second.map(({ isLeader }) => isLeader)).toEqual([true, false])
    expect(first.slice(0, 2)).toMatchObject([{ isLeader: true, leader: old.id }, { isLeader: false, leader: null }])
    expect(first.at(-1)).toEqual({ isLeader: false, leader: next.id, term: second[0]!.term, token: null })
    expect(second[0]!.token).toBeGreaterThan(first[0]!.token!)
  }))

it("the token of leadership() grows across restores, which repeat terms", () => {
  const leaders = leadersAcrossRestores()
  expect(leaders.at(-1)!.term).toBeLessThan(leaders.at(-2)!.term)
  expect(tokensGrow(leaders)).toBe(true)
})

it("leadership() gives no token to a leader that no majority confirms", () => {
  expect(tokenOfIsolatedLeader()).toBeNull()
})

it("leadership() stops naming a silent leader within its term, and names it again when it is heard", () =>
  onVirtualNodes(adder, function*(group) {
    const [leader, follower] = yield* group.elected
    const views = yield* collected(follower!.node.leadership)
    group.isolated.add(follower!.id)
    yield* Effect.sleep(1400)
    group.isolated.clear()
    yield* Effect.sleep(5000)
    yield* follower!.close
    expect((yield* Fiber.join(views)).map((view) => view.leader)).toEqual([leader.id, null, leader.id])
  }))

it("a stale read needs no other server, is marked, and never shows a state on which the group has not agreed", () =>
  onVirtualNodes(adder, function*(group) {
    const [leader, follower] = yield* group.elected
    yield* follower!.node.read(() => {})
    group.isolated.add(follower!.id)
    yield* leader.node.submit(1)
    expect(yield* follower!.node.readStale((sum, { mayBeStale }) => [sum, mayBeStale])).toEqual([0, true])
    const { node } = yield* group.start("s4")
    expect((yield* Effect.flip(node.readStale((sum) => sum)))._tag).toBe("Unavailable")
  }))

it("a read's context has the index and time of the last command, and an advancing estimate of the log time", () =>
  onVirtualNodes({ ...adder, apply: (sum, _, { index, time }) => [sum, { index, time }] } as never, function*(group) {
    const members = yield* group.elected
    const last = (yield* members[0].node.submit(1)) as { index: number; time: number }
    yield* Effect.sleep(3000)
    for (const { node } of members) {
      const { now, ...context } = yield* node.readWithContext((_, found) => found)
      expect(context).toEqual({ ...last, mayBeStale: false })
      expect(Math.abs(now - last.time - 3000)).toBeLessThan(100)
      expect(yield* node.read((...all) => all.length)).toBe(1)
    }
  }))
