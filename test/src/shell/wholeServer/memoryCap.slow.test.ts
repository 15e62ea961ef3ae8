// Goal: no load ends a server with a small heap, or loses an acknowledged write. Method: real processes, clients that
// retry at the next server, and the kernel's figure for the peak of resident memory.
import * as Effect from "effect/Effect"
import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { lockstep, ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { ShardAdmin } from "../../../../check/runs/nemesis/ShardAdmin.ts"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { encodeCommand, ProtocolError, ReplyParser } from "../../../../src/wire/Resp.ts"
import type { RespValue } from "../../../../src/wire/Resp.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { prepared } from "../../../support/prepared.ts"
import { dial } from "./sharded.ts"

const mebibyte = 2 ** 20

/** Resident memory beside the old generation, in MiB: the young generation, Node itself, and uncollected buffers. */
const besideHeap = 450

const times = <A>(count: number, make: (n: number) => A): Array<A> => Array.from({ length: count }, (_, n) => make(n))
const bytesOf = (...words: ReadonlyArray<string>): Buffer => Buffer.from(encodeCommand(words), "latin1")

/** `heaps`: of each server, in MiB. */
const start = async (heaps: ReadonlyArray<number>, fields: object = {}) => {
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  const { ids, ports, processes } = cluster
  for (const [n, id] of ids.entries()) {
    const data = cluster.folderOf(id)
    const [node, ...serve] = lockstep("serve", "--cluster", `${data}.json`, "--id", id, "--data", prepared(data))
    const flags = [`--max-old-space-size=${heaps[n]}`, "--import", join(import.meta.dirname, "hangingFsync.mjs")]
    processes[n] = new ServerProcess(
      id,
      ["env", `HANGING_FSYNC=${data}.pipe`, node!, ...flags, ...serve],
      `${data}.log`
    )
  }
  cluster.start()
  const expectAlive = (): void => expect(processes.flatMap(({ ended }) => ended ?? [])).toEqual([])

  /** `undefined`: the connection was lost. */
  const send = async (id: string, command: Buffer): Promise<RespValue | undefined> => {
    const [socket, parser] = [await dial(cluster, id), new ReplyParser()]
    return new Promise<RespValue | undefined>((resolve, reject) => {
      socket.on("close", () => resolve(undefined)).on("data", (chunk: Buffer) => {
        parser.push(chunk)
        const reply = parser.next()
        if (reply instanceof ProtocolError) reject(reply)
        else if (reply !== undefined) resolve(reply)
      }).write(command)
    }).finally(() => socket.destroy())
  }

  const insist = async (command: Buffer, servers: ReadonlyArray<string> = ids): Promise<RespValue> => {
    for (let turn = 0;; turn++) {
      expectAlive()
      const reply = await send(servers[turn % servers.length]!, command)
      if (reply !== undefined && (reply.type !== "error" || !/^(BUSY|UNKNOWN)/.test(reply.text))) return reply
      await sleep(100)
    }
  }

  const acknowledged: Array<string> = []
  /** Overwrites one key, and in the same command sets a key that shows this write later. */
  const write = async (value: string, servers?: ReadonlyArray<string>): Promise<void> => {
    const mark = `mark ${acknowledged.length}`
    acknowledged.push(mark)
    expect(await insist(bytesOf("MSET", "key", value, mark, "1"), servers)).toMatchObject({ text: "OK" })
  }

  const peakOf = (n: number): number =>
    Math.round(Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${processes[n]!.pid}/status`, "utf8"))![1]) / 1024)

  const expectWithinCap = (): void => {
    expectAlive()
    console.log(`peaks of resident memory, in MiB: ${times(3, peakOf).join(", ")}`)
    for (const [n, heap] of heaps.entries()) expect(peakOf(n)).toBeLessThan(heap + besideHeap)
  }

  const audit = async (): Promise<void> => {
    for (const id of ids) {
      expect(await insist(bytesOf("EXISTS", ...acknowledged), [id])).toMatchObject({ value: acknowledged.length })
      await until(
        `an empty budget at ${id}`,
        async () => /^lockstep_transit_bytes 0$/m.test(await (await fetch(`http://${ports[id]!.http}/metrics`)).text())
      )
    }
    expectWithinCap()
  }

  const followers = async (): Promise<ReadonlyArray<ServerProcess>> => {
    const leader = await cluster.leader()
    return processes.filter(({ id }) => id !== leader)
  }
  const allBut = (server: ServerProcess): ReadonlyArray<string> => ids.filter((id) => id !== server.id)
  return { allBut, audit, cluster, expectWithinCap, followers, insist, peakOf, write }
}

test.each([[400, 512], [64, 8192]])(
  "servers stay within their memory while %i clients write %i KiB to one key",
  async (clients, kibibytes) => {
    const { audit, cluster, insist, write } = await start([256, 256, 256])
    await cluster.leader()
    const value = "v".repeat(1024 * kibibytes)
    const set = bytesOf("SET", "key", value)
    await Promise.all(times(clients, async (n) => {
      const servers = times(3, (turn) => cluster.ids[(n + turn) % 3]!)
      if (n % 8 === 0) await write(value, servers)
      else expect(await insist(set, servers)).toMatchObject({ text: "OK" })
    }))
    await audit()
  }
)

test("a follower that is 100 MB behind catches up in a rolling restart", async () => {
  const { allBut, audit, followers, write } = await start([256, 256, 256], { maxRaftStateBytes: 300_000_000 })
  const [late, other] = await followers() as [ServerProcess, ServerProcess]
  await late.end()
  for (let n = 0; n < 200; n++) await write("v".repeat(500_000), allBut(late))
  late.start()
  await other.end()
  await write("after", allBut(other))
  other.start()
  await audit()
})

test("servers stay within their memory while a follower's fsync hangs and one key is overwritten", async () => {
  const { allBut, audit, cluster, expectWithinCap, followers, write } = await start([128, 128, 128])
  const [hung] = await followers() as [ServerProcess]
  const pipe = `${cluster.folderOf(hung.id)}.pipe`
  execFileSync("mkfifo", [pipe])
  for (let n = 0; n < 450; n++) await write("v".repeat(400_000), allBut(hung))
  expectWithinCap()
  await hung.kill()
  rmSync(pipe)
  hung.start()
  await audit()
})

test("a server stays within its memory when 80 watchers stop reading and a value of 8 MiB is written", async () => {
  const { audit, cluster, peakOf, write } = await start([256, 256, 256])
  await write("small")
  const watchers = await Promise.all(times(80, async () => {
    const socket = await dial(cluster, "s1")
    let heard = ""
    socket.on("data", (chunk: Buffer) => heard += chunk.toString("latin1")).write("LOCKSTEP.WATCH 1 key\r\n")
    await until("the listing", () => heard.includes("small"))
    return socket.removeAllListeners("data").pause()
  }))
  const before = peakOf(0)
  const reached = watchers.map((socket) =>
    until("the change", () => socket.readableLength > 10_000 || socket.destroyed)
  )
  await write("v".repeat(8 * mebibyte))
  await Promise.all(reached)
  expect(peakOf(0) - before).toBeLessThan(150)
  for (const socket of watchers) socket.destroy()
  await audit()
})

test("an MGET from another group is served if it fits the heap, and refused otherwise", async () => {
  const layout = { shards: 16, groups: { 1: ["s1", "s2"], 2: ["s3"] }, commandTimeout: 60_000 }
  const { audit, cluster, insist, write } = await start([2048, 2048, 128], layout)
  const administrator = new ShardAdmin(new Map(cluster.ids.map((id) => [id, cluster.ports[id]!.http])), layout.shards)
  await Effect.runPromise(Effect.andThen(administrator.change({ type: "join", groups: [1] }), administrator.settled))
  const [keys, value] = [times(480, (n) => `large ${n}`), "v".repeat(mebibyte / 4)]
  for (const key of keys) expect(await insist(bytesOf("SET", key, value))).toMatchObject({ text: "OK" })
  const read = async (count: number): Promise<unknown> => {
    const reply = await insist(bytesOf("MGET", ...keys.slice(0, count)), ["s3"])
    return reply.type === "array" ? reply.items.filter((item) => "value" in item && item.value === value).length : reply
  }
  expect(await read(480)).toMatchObject({ text: expect.stringMatching(/^ERR a read of more than/) })
  expect(await read(240)).toBe(240)
  expect(await Promise.all(times(6, () => read(120)))).toEqual(times(6, () => 120))
  await write("after")
  await audit()
})
