// Goal: the library does what its documentation says. Method: its examples, and what a user may do wrong, against servers
// without Raft (RespCluster.ts).
import { spawn } from "node:child_process"
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterEach, beforeEach, describe, expect, test } from "vitest"
import { connect, LockLost, OutcomeUnknown, Unavailable } from "../../../entries/client.ts"
import { tableOf, walk } from "../../../src/kv/Table.ts"
import { until } from "../../../check/tools/support/until.ts"
import { temporaryDirectory } from "../../support/temporary.ts"
import { RespCluster } from "./RespCluster.ts"

const root = new URL("../../../", import.meta.url)
const folder = temporaryDirectory()

let cluster: RespCluster
const addresses = () => cluster.servers.map(({ address }) => address)
beforeEach(async () => {
  cluster = await RespCluster.start()
})
afterEach(() => cluster.stop())

/** Runs a program to its end, while the servers of this process answer it. */
const run = (file: string): Promise<{ readonly status: number | null; readonly stdout: string; readonly stderr: string }> =>
  new Promise((resolve) => {
    const child = spawn(process.execPath, [file])
    let stdout = ""
    let stderr = ""
    child.stdout.setEncoding("utf8").on("data", (text: string) => stdout += text)
    child.stderr.setEncoding("utf8").on("data", (text: string) => stderr += text)
    child.on("close", (status) => resolve({ status, stdout, stderr }))
  })

describe("lockstep/client and lockstep/clerk", () => {
  test.each(["client", "clerk"])("the example in entries/%s.ts", async (name) => {
    const source = readFileSync(new URL(`entries/${name}.ts`, root), "utf8")
    const example = /```ts\n([^]*?)```/.exec(source)![1]!.replaceAll(/^ \* ?/gm, "")
    const outputs = Array.from(example.matchAll(/ \/\/ => (.*)$/gm), ([, output]) => output!)
    expect(outputs.length).toBeGreaterThan(0)
    const file = join(folder, `${name}.ts`)
    writeFileSync(
      file,
      cluster.servers.reduce((text, { port }, n) => text.replaceAll(`700${n + 1}`, `${port}`), example)
        .replaceAll(/"(lockstep|effect)\/(\w+)"/g, (_, from, module) =>
          `"${from === "effect" ? import.meta.resolve(`effect/${module}`) : new URL(`entries/${module}.ts`, root).href}"`)
    )
    expect(await run(file)).toEqual({ status: 0, stdout: outputs.map((line) => `${line}\n`).join(""), stderr: "" })
  })

  test("promises are rejected with errors that can be told apart", async () => {
    const client = connect({ servers: addresses(), patience: 2_000 })
    await client.put("k", "a")
    cluster.servers[0]!.next = "silence"
    await expect(client.append("k", "b")).rejects.toThrow(OutcomeUnknown)
    await cluster.stop()
    // The connection was there when the command was put to it, or it wasn't.
    await expect(client.get("k")).rejects.toThrow(/^(outcome unknown|not done): /)
    await expect(client.get("k")).rejects.toThrow(/^not done: .*connection refused$/)
    await client.close()
    expect(() => connect({ servers: ["localhost"] })).toThrow(`"localhost" is not an address: expected HOST:PORT`)
    expect(() => connect({ servers: [] })).toThrow("no servers")
  })

  test("what can't be meant is said at once, not by servers or in the end", async () => {
    const [servers, text] = [addresses(), "no certificate"]
    expect(() => connect({ servers, patience: NaN })).toThrow("patience NaN: expected milliseconds")
    expect(() => connect({ servers, sessionTimeout: 0.5 })).toThrow("sessionTimeout 0.5: expected milliseconds, 1 or more")
    expect(() => connect({ servers, certificates: { ca: text, cert: text, key: text } })).toThrow(/^certificates: .*PEM/)
    const client = connect({ servers })
    const none = undefined as unknown as string
    await expect(client.put("k", none)).rejects.toThrow("put: a key or value is undefined")
    await expect(client.get(none)).rejects.toThrow("get: a key or value is undefined")
    await expect(client.swap([["k", none]], [])).rejects.toThrow("swap: a key or value is undefined")
    const [five, nothing] = [5, null] as unknown as [string, string]
    await expect(client.put("k", five)).rejects.toThrow(new TypeError("put: a key or value is of type number: expected a string"))
    await expect(client.put("k", five, { ttl: 1 })).rejects.toThrow("put: a key or value is of type number")
    await expect(client.put("k", nothing)).rejects.toThrow("put: a key or value is null: expected a string")
    await expect(client.cas("k", five, "v")).rejects.toThrow("cas: a key or value is of type number")
    await expect(client.swap([[nothing, "v"]], [])).rejects.toThrow("swap: a key or value is null")
    await expect(client.lock(five)).rejects.toThrow("lock: a key or value is of type number")
    expect(cluster.asked).toEqual([])
    const lock = await client.lock("report")
    await expect(lock.put("k", five)).rejects.toThrow("swap: a key or value is of type number")
    await client.put("k", Buffer.from("bytes") as unknown as string)
    expect(await client.get("k")).toBe("bytes")
    await client.close()
  })

  test("a signal ends the wait for a lock, and has no effect on a lock that is held", async () => {
    const client = connect({ servers: addresses() })
    const [first, second] = [new AbortController(), new AbortController()]
    const held = await client.lock("report", { signal: first.signal, lease: 600_000 })
    const before = cluster.asked.length
    const waiting = client.lock("report", { signal: second.signal, patience: 1e9 })
    await until("the second caller to poll", () => cluster.asked.length > before)
    first.abort()
    second.abort()
    await expect(waiting).rejects.toThrow("given up by its caller")
    await held.put("k", "v")
    expect([held.lost.aborted, await client.get("report")]).toEqual([false, `${held.token}`])
    await client.close()
  })

  test("close tells the holder that its lock is lost, unless the holder has released it", async () => {
    const client = connect({ servers: addresses() })
    const [held, released] = [await client.lock("a", { lease: 600_000 }), await client.lock("b", { lease: 600_000 })]
    await released.release()
    const closed = client.close()
    expect([held.lost.aborted, released.lost.aborted]).toEqual([true, false])
    await closed
  })

  test("close releases all locks together during an outage", async () => {
    const client = connect({ servers: addresses() })
    const names = ["mail", "report", "billing"]
    for (const name of names) await client.lock(name, { lease: 6_000_000 })
    cluster.leader = undefined
    cluster.asked.length = 0
    const closed = client.close()
    await expect.poll(() => names.filter((name) => JSON.stringify(cluster.asked).includes(name)), { timeout: 60_000 }).toEqual(names)
    cluster.leader = "s1"
    await closed
    expect(Array.from(walk(cluster.kv.data), ([key]) => key).filter((key) => names.includes(key))).toEqual([])
  })

  test("LockLost has the name of its class, and the lock's name in lock", () => {
    const error = new LockLost({ name: "report", token: 7 })
    expect([error.name, error.lock, error.token]).toEqual(["LockLost", "report", 7])
    expect(String(error)).toBe("LockLost: not done: the lock report is no longer held with token 7")
  })

  test("put, cas and swap clear the TTL of a key that they write, and append keeps it", async () => {
    const client = connect({ servers: addresses() })
    for (const key of ["put", "cas", "failed", "swap", "append"]) await client.put(key, "a", { ttl: 600_000 })
    await client.put("put", "b")
    await client.cas("cas", "a", "b")
    await client.cas("failed", "other", "b")
    await client.swap([], [["swap", "b"]])
    await client.append("append", "b")
    expect(Array.from(walk(cluster.kv.ends!), ([key]) => key).sort()).toEqual(["append", "failed"])
    await client.close()
  })

  test("a caller can give a command up, and the client goes on", async () => {
    const client = connect({ servers: addresses() })
    await client.put("k", "a")
    cluster.servers[0]!.next = "silence"
    const caller = new AbortController()
    const underWay = client.append("k", "b", { signal: caller.signal })
    await expect.poll(() => cluster.servers[0]!.next).toBeUndefined()
    caller.abort()
    await expect(underWay).rejects.toThrow(new OutcomeUnknown({ operation: { op: "append", key: "k", value: "b" }, reason: "given up by its caller" }))
    await expect(client.get("k", { signal: caller.signal })).rejects.toThrow(Unavailable)
    await client.close()
  })

  test("reads without the log: a lease is the leader's, and the rest stays with one server", async () => {
    const client = connect({ servers: addresses() })
    await client.put("ключ", "é")
    const before = cluster.asked.length
    cluster.reads = []
    for (const read of ["linearizable", "lease", "follower", "stale"] as const) {
      expect([read, await client.get("ключ", { read }), await client.get("none", { read })]).toEqual([read, "é", null])
    }
    const by = (mode: string) => cluster.reads!.filter((read) => read[1] === mode).map(([id]) => id)
    expect(by("lease")).toEqual(["s1", "s1"])
    expect(new Set([...by("linearizable"), ...by("follower"), ...by("stale")]).size).toBe(1)
    expect(cluster.asked.length).toBe(before)
    await client.close()
  })

  test("a closed client reads in no mode", async () => {
    const client = connect({ servers: addresses() })
    await client.close()
    await expect(client.get("k", { read: "stale" })).rejects.toThrow("the client is closed")
  })

  test("a client that is closed rejects what is under way, and all that follows", async () => {
    const client = connect({ servers: addresses() })
    await client.put("k", "a")
    cluster.servers[0]!.next = "silence"
    const underWay = client.append("k", "b")
    await until("the server to have it", () => cluster.servers[0]!.next === undefined)
    await client.close()
    await expect(underWay).rejects.toThrow(OutcomeUnknown)
    await expect(client.get("k")).rejects.toThrow(Unavailable)
    expect(cluster.kv.data).toEqual(tableOf([["k", "ab"]]))
  })
})
