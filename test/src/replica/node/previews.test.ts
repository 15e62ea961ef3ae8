// Goal: reads during an upgrade are correct, and leave the server half of its time. Method: three servers on virtual
// time, and the previewer alone on a clock that `migrate` advances.
import { Clock, Duration, Effect, Exit, Fiber, Schema, Stream } from "effect"
import { expect, test, vi } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { programOf } from "../../../../src/replica/machine/descriptions.ts"
import { previewer } from "../../../../src/replica/node/previews.ts"
import { onVirtualNodes } from "./virtualNodes.ts"

/** Version n has the sum in the field `vn`. */
const version = (n, previous, migrate = (old) => ({ [`v${n}`]: old[`v${n - 1}`] })) =>
  defineMachine({
    name: "sum",
    version: n,
    state: Schema.Struct({ [`v${n}`]: Schema.Int }),
    command: Schema.Int,
    initial: { [`v${n}`]: 0 },
    apply: (state, add) => [{ [`v${n}`]: state[`v${n}`] + add }, null],
    ...previous && { previous, migrate }
  })
const v1 = version(1)
const by = (name) => (state) => [name, state]
const broken = () => {
  throw new Error("broken")
}

const deploy = Effect.fnUntraced(function*(group, id, machine) {
  yield* group.members.get(id).close
  group.machine = machine
  return (yield* group.start(id)).node
})

test.each(["read", "readWithContext", "readStale"])(
  "%s uses previous until the group has moved",
  (call) =>
    onVirtualNodes(v1, function*(group) {
      yield* group.elected
      const migrate = vi.fn((old) => ({ v2: old.v1 }))
      const v2 = version(2, v1, migrate)
      const node = yield* deploy(group, "s3", v2)
      yield* Effect.andThen(node.submit(5), Effect.sleep(500))
      expect(yield* node[call](by("own"), { previous: by("old") })).toEqual(["old", { v1: 5 }])
      expect(yield* node[call](() => 0, { previous: (...given) => given.length })).toBe(call === "read" ? 1 : 2)
      expect(migrate).not.toHaveBeenCalled()
      expect(yield* node[call](by("own"))).toEqual(["own", { v2: 5 }])
      for (const id of ["s1", "s2"]) yield* deploy(group, id, v2)
      yield* Effect.sleep(5000)
      expect(yield* node[call](by("own"), { previous: by("old") })).toEqual(["own", { v2: 5 }])
    })
)

test("a server whose migrate throws serves the reads that have previous", () =>
  onVirtualNodes(v1, function*(group) {
    yield* group.elected
    const node = yield* deploy(group, "s3", version(2, v1, broken))
    yield* node.submit(5)
    expect(String(yield* Effect.exit(node.read(by("own"))))).toContain("migrate of version 2 threw")
    expect(yield* node.read(by("own"), { previous: by("old") })).toEqual(["old", { v1: 5 }])
  }))

test("with a chain, the state is migrated only as far as the oldest query needs", () =>
  onVirtualNodes(v1, function*(group) {
    yield* group.elected
    const node = yield* deploy(group, "s3", version(3, version(2, v1), broken))
    yield* node.submit(5)
    const read = (previous) => node.read(by("third"), { previous })
    expect(yield* read(by("second"))).toEqual(["second", { v2: 5 }])
    expect(yield* read([by("second"), by("first"), by("none")])).toEqual(["first", { v1: 5 }])
    expect(yield* read([undefined, by("first")])).toEqual(["first", { v1: 5 }])
  }))

test("a machine without previous ignores the query, but not a value that is no query", () =>
  onVirtualNodes(v1, function*(group) {
    const [{ node }] = yield* group.elected
    expect(yield* node.read(by("own"), { previous: by("old") })).toEqual(["own", { v1: 0 }])
    expect(String(yield* Effect.exit(node.read(by("own"), { previous: v1 })))).toContain("previous must be a query")
  }))

test("the stream of states has the machine's own form during an upgrade", () =>
  onVirtualNodes(v1, function*(group) {
    yield* group.elected
    const node = yield* deploy(group, "s3", version(2, v1))
    const states = yield* Effect.forkScoped(Stream.runCollect(Stream.take(node.states, 2)))
    yield* Effect.andThen(Effect.sleep(3000), node.submit(5))
    expect((yield* Fiber.join(states)).map(({ state }) => state)).toEqual([{ v2: 0 }, { v2: 5 }])
  }))

/** Reads the states 1 to 20, of which all but the first arrive at once. Each `migrate` takes 100 ms. */
const burst = async (migrate) => {
  let now = 0
  const starts = []
  const preview = previewer(version(2, v1, (old) => (starts.push(now), now += 100, migrate(old))))
  const clock = {
    monotonicTimeNanosUnsafe: () => BigInt(now * 1e6),
    sleep: (duration) => {
      const end = now + Duration.toMillis(duration)
      return Effect.map(Effect.yieldNow, () => void (now = Math.max(now, end)))
    }
  }
  const program = programOf(v1)
  const reads = Array.from(
    { length: 20 },
    (_, n) => preview({ index: n + 1, state: { program, data: { v1: n + 1 } } }, 2)
  )
  const all = Effect.all(reads, { concurrency: "unbounded" })
  return { starts, previews: await Effect.runPromise(Effect.provideService(all, Clock.Clock, clock)) }
}

test("reads that follow a migration wait as long as it took, and share one of the newest state", async () => {
  const { previews, starts } = await burst((old) => ({ v2: old.v1 }))
  expect(starts).toEqual([0, 200])
  expect(previews.map(({ data, index }) => [index, data]))
    .toEqual([1, ...Array(19).fill(20)].map((n) => [n, Exit.succeed({ v2: n })]))
})

test("reads share a migration that throws too", async () => {
  const { previews, starts } = await burst(broken)
  expect(starts).toEqual([0, 200])
  expect(previews.filter(({ data }) => Exit.isFailure(data))).toHaveLength(20)
})
