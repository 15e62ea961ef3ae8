// Goal: no call of either client sends half of a surrogate pair, which UTF-8 would turn into U+FFFD. Method: real
// connections, and keys in all shards.
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { expect, onTestFinished, test } from "vitest"
import { layer, lock, makeClerk } from "../../../../entries/clerk.ts"
import { connect, Unavailable } from "../../../../entries/client.ts"
import { runningCluster } from "./EditableCluster.ts"
import { RespCluster } from "../../client/RespCluster.ts"

const [high, low] = ["\ud83d", "\ude00"]
const keys = ["a", "b", "c", "d", "e", "f"]

const clusters = {
  unsharded: async () => {
    const cluster = await RespCluster.start()
    onTestFinished(() => cluster.stop())
    return cluster.servers[0].port
  },
  sharded: async () => {
    const cluster = await runningCluster(["s1"], { groups: { 1: ["s1"] } })
    return Number(cluster.addressesOf("s1").clients.split(":")[1])
  }
}

const callsOf = (client, half) => [
  () => client.get(half),
  () => client.get(half, { read: "lease" }),
  () => client.put(half, "v"),
  () => client.put("a", half),
  () => client.put("a", half, { ttl: 60_000 }),
  () => client.append("a", half),
  () => client.cas("a", half, "v"),
  () => client.cas("a", "\ufffd", half),
  () => client.delete(half),
  () => client.swap([[half, null]], []),
  () => client.swap([], [[half, null]]),
  ...keys.map((bad) => () => client.swap([], keys.map((key) => [key, key === bad ? half : "v"]))),
  () => client.list(half)
]

const expectRefusal = (error) => {
  expect(error).toBeInstanceOf(Unavailable)
  expect(error.reason).toContain("half of a surrogate pair")
}

test.each(Object.keys(clusters))("lockstep/client refuses the text, and changes nothing: %s", async (kind) => {
  const client = connect({ servers: [`127.0.0.1:${await clusters[kind]()}`] })
  onTestFinished(client.close)
  for (const key of [...keys, "\ufffd"]) await client.put(key, "\ufffd")
  for (const half of [high, low]) {
    const calls = [...callsOf(client, half), () => client.lock(half)]
    for (const call of calls) expectRefusal(await call().catch((error) => error))
  }
  for (const key of [...keys, "\ufffd"]) expect(await client.get(key)).toBe("\ufffd")
  await client.put(high + low, high + low)
  expect(await client.get("😀")).toBe("😀")
})

test("a lock refuses to write the text, and stays held", async () => {
  const client = connect({ servers: [`127.0.0.1:${await clusters.unsharded()}`] })
  onTestFinished(client.close)
  const held = await client.lock("door")
  expectRefusal(await held.put("a", high).catch((error) => error))
  expectRefusal(await held.swap([[low, null]], []).catch((error) => error))
  await held.put("a", "v")
  expect(await client.get("a")).toBe("v")
})

test.each(Object.keys(clusters))("lockstep/clerk refuses the text: %s", async (kind) => {
  const servers = new Map([["s1", { host: "127.0.0.1", port: await clusters[kind]() }]])
  await Effect.runPromise(
    Effect.gen(function*() {
      const clerk = yield* makeClerk()
      const more = [() => lock(clerk, high), () => Stream.runDrain(clerk.watch(high))]
      for (const call of [...callsOf(clerk, high), ...more]) expectRefusal(yield* Effect.flip(call()))
      expect([yield* clerk.get("a"), yield* clerk.get("\ufffd")]).toEqual([null, null])
    }).pipe(Effect.scoped, Effect.provide(layer({ servers })))
  )
})
