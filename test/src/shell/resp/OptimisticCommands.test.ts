// Goal: concurrent commands on one key are serialized, and take few log entries. Method: many commands at once over a
// slow store, with other writers of the same keys, commands that throw, and clients that disconnect.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import { describe, expect, test } from "vitest"
import { notDone } from "../../../../src/client/Gateway.ts"
import { OptimisticCommands } from "../../../../src/shell/resp/OptimisticCommands.ts"
import type { View } from "../../../../src/shell/resp/TransactionView.ts"
import { bulk, integer } from "../../../../src/wire/Resp.ts"
import { MemoryGateway } from "./fakes.ts"

const add = (...keys: ReadonlyArray<string>) => ({
  keys,
  weight: 1,
  run: (view: View) => {
    for (const key of keys) view.set(key, `${Number(view.get(key) ?? "0") + 1}`)
    return integer(Number(view.get(keys[0]!)))
  }
})

const turnsOver = (gateway: MemoryGateway) =>
  new OptimisticCommands({ gateway: gateway.service, now: () => performance.now(), commandTimeout: 60_000 })
const slowly = () => Effect.sleep(1)

test("64 concurrent increments of one key take two writes", async () => {
  const gateway = new MemoryGateway(slowly)
  const turns = turnsOver(gateway)
  const counted = await Effect.runPromise(Effect.forEach(Array(64), () => turns.take(add("k")), { concurrency: 64 }))
  expect(counted.map((answer) => answer.type === "integer" && answer.value)).toEqual(
    Array.from({ length: 64 }, (_, n) => n + 1)
  )
  expect(gateway.operations.filter(({ op }) => op === "cas")).toHaveLength(2)
})

test("increments of the same keys through three servers all finish, and none is lost", async () => {
  const gateway = new MemoryGateway(slowly)
  const servers = [turnsOver(gateway), turnsOver(gateway), turnsOver(gateway)]
  const keys = [["a"], ["b"], ["a", "b"], ["b", "c"]]
  const jobs = servers.flatMap((turns) =>
    Array.from({ length: 60 }, (_, n) => turns.take(add(...keys[n % keys.length]!)))
  )
  await Effect.runPromise(Effect.all(jobs, { concurrency: "unbounded", discard: true }))
  expect(["a", "b", "c"].map((key) => gateway.execute({ op: "get", key }))).toEqual(["90", "135", "45"])
})

test("a command on a silent shard fails alone, although it shares a key with the others of its batch", async () => {
  const { service } = new MemoryGateway(slowly)
  const refusal = notDone("any words", { kind: "silentShard" })
  const read: typeof service.read = (keys) => keys.includes("silent") ? Effect.fail(refusal) : service.read(keys)
  const turns = new OptimisticCommands({ gateway: { ...service, read }, now: () => 0, commandTimeout: 60_000 })
  const jobs = [add("k"), add("k", "silent"), add("k")].map((job) => Effect.catch(turns.take(job), Effect.succeed))
  expect(await Effect.runPromise(Effect.all(jobs, { concurrency: 3 }))).toEqual([integer(1), refusal, integer(2)])
})

test("a batch fails as a whole if its refusal only speaks of a silent shard", async () => {
  const { service } = new MemoryGateway(slowly)
  const refusal = notDone("the group of shard 2 has not replied for 5 s")
  const read: typeof service.read = (keys) => keys.includes("silent") ? Effect.fail(refusal) : service.read(keys)
  const turns = new OptimisticCommands({ gateway: { ...service, read }, now: () => 0, commandTimeout: 60_000 })
  const jobs = [add("k"), add("k", "silent"), add("k")].map((job) => Effect.catch(turns.take(job), Effect.succeed))
  expect(await Effect.runPromise(Effect.all(jobs, { concurrency: 3 }))).toEqual([integer(1), refusal, refusal])
})

describe("a command that does not finish", () => {
  test("has no effect if it is interrupted in the queue, and the other commands still run", async () => {
    const gateway = new MemoryGateway(slowly)
    const turns = turnsOver(gateway)
    const [first, gone, last] = [add("k"), add("k", "gone"), add("k")].map((job) => Effect.runFork(turns.take(job)))
    await Effect.runPromise(Fiber.interrupt(gone!))
    expect(await Effect.runPromise(Fiber.join(first!))).toEqual(integer(1))
    expect(await Effect.runPromise(Fiber.join(last!))).toEqual(integer(2))
    expect(gateway.execute({ op: "get", key: "gone" })).toBeNull()
  })

  test("fails if it throws, and the batches before and after it succeed", async () => {
    const turns = turnsOver(new MemoryGateway(slowly))
    const broken = {
      ...add("k"),
      run: () => {
        throw new Error("on purpose")
      }
    }
    const all = [add("k"), broken].map((job) => Effect.runFork(turns.take(job)))
    expect(await Effect.runPromise(Fiber.join(all[0]!))).toEqual(integer(1))
    expect((await Effect.runPromiseExit(Fiber.join(all[1]!)))._tag).toBe("Failure")
    expect(await Effect.runPromise(turns.take({ ...add("k"), run: (view) => bulk(view.get("k")!) }))).toEqual(bulk("1"))
  })
})

test.each(["finish", "are interrupted"])("the work for commands on one key that %s is linear", async (ending) => {
  const readsOfKeys = async (count) => {
    let reads = 0
    const keys = new Proxy(["k"], { get: (target, name) => (reads++, target[name]) })
    const store = Latch.makeUnsafe(false)
    const turns = turnsOver(new MemoryGateway(() => store.await))
    const fibers = Array.from({ length: count }, () => Effect.runFork(turns.take({ ...add("k"), keys })))
    if (ending !== "finish") { for (const fiber of fibers.slice(1, -1)) fiber.interruptUnsafe() }
    store.openUnsafe()
    expect(await Effect.runPromise(Fiber.join(fibers.at(-1)))).toEqual(integer(ending === "finish" ? count : 2))
    return reads
  }
  expect(await readsOfKeys(2000)).toBeLessThan(11 * await readsOfKeys(200))
})
