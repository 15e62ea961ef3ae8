// Goal: after `close`, a healthy server holds none of the client's locks, whatever the client was doing.
import { afterEach, beforeEach, expect, test, vi } from "vitest"
import { usualPatience } from "../../../src/client/Clerk.ts"
import { connect, OutcomeUnknown, Unavailable } from "../../../entries/client.ts"
import type { Client, Lock } from "../../../entries/client.ts"
import { valueOf } from "../../../src/kv/Map.ts"
import { RespCluster } from "./RespCluster.ts"

const lease = 6_000_000
let cluster: RespCluster
let client: Client

beforeEach(async () => {
  cluster = await RespCluster.start()
  client = connect({ servers: cluster.servers.map(({ address }) => address), patience: 600_000 })
})
afterEach(async () => {
  vi.useRealTimers()
  await cluster.stop()
})

const token = () => valueOf(cluster.kv.data, "job")

/** Calls `action` when the first `lock` has reached a server, before the server applies it. */
const atAcquiringWrite = <A>(action: () => A) =>
  new Promise<A>((resolve) => {
    const spy = vi.spyOn(cluster.asked, "push").mockImplementation(([, request]) => {
      if (request.type !== "command" || request.operation.op !== "lock") return 0
      spy.mockRestore()
      resolve(action())
      return 0
    })
  })

test.for<[string, (lock: Lock) => Promise<unknown>]>([
  ["close alone", () => client.close()],
  ["a release by the listener of lost", (lock) => {
    lock.lost.addEventListener("abort", () => void lock.release())
    return client.close()
  }],
  ["close during release", (lock) => Promise.race([lock.release(), client.close()])],
  ["release during close", (lock) => Promise.race([client.close(), lock.release()])],
  ["both twice", (lock) => Promise.race([lock.release(), lock.release(), client.close(), client.close()])],
  ["release after close", (lock) => client.close().then(lock.release)]
])("the lock is free after %s", async ([, end]) => {
  const lock = await client.lock("job", { lease })
  expect(token()).toBe(`${lock.token}`)
  await end(lock)
  expect(token()).toBeNull()
})

test("close releases a lock whose acquiring write is in flight", async () => {
  const closed = atAcquiringWrite(client.close)
  const error = client.lock("job", { lease }).catch((error) => error)
  await closed
  expect(token()).toBeNull()
  expect(await error).toBeInstanceOf(OutcomeUnknown)
})

test("an abort during the acquiring write waits for its reply and for the release", async () => {
  const controller = new AbortController()
  void atAcquiringWrite(() => controller.abort())
  await expect(client.lock("job", { lease, signal: controller.signal })).rejects.toThrow(OutcomeUnknown)
  expect(token()).toBeNull()
  await client.close()
})

test("a closed client acquires no lock", async () => {
  await client.close()
  await expect(client.lock("job", { lease })).rejects.toThrow(Unavailable)
  expect(cluster.asked).toEqual([])
})

test("in an outage, close waits 10 s for an acquiring write, however patient the client is", async () => {
  const outage = atAcquiringWrite(() => cluster.leader = undefined)
  client.lock("job", { lease }).catch(() => {})
  await outage
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
  const onClosed = vi.fn()
  const closed = client.close().then(onClosed)
  await vi.advanceTimersByTimeAsync(usualPatience - 1)
  expect(onClosed).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(1)
  await closed
})

test("the client closes once, although each lock's listener of lost calls close", async () => {
  const names = ["a", "b", "c"]
  const closings: Array<Promise<void>> = []
  for (const name of names) {
    const { lost } = await client.lock(name, { lease })
    lost.addEventListener("abort", () => void closings.push(client.close()))
  }
  const abort = vi.spyOn(AbortController.prototype, "abort")
  const closed = client.close()
  const aborts = abort.mock.calls.length
  abort.mockRestore()
  expect(closings).toHaveLength(names.length)
  await closings[0]
  expect(names.map((name) => valueOf(cluster.kv.data, name))).toEqual([null, null, null])
  await closed
  // One signal for each lock, and the client's own.
  expect(aborts).toBe(names.length + 1)
})
