// Goal: clients that stop reading cost a server little memory, hinder nobody, and miss nothing unnoticed.
// Method: one real server with a heap of 256 MB, whose resident memory Linux reports.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { readFileSync, writeFileSync } from "node:fs"
import * as net from "node:net"
import { join } from "node:path"
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { connect } from "../../../../entries/client.ts"
import { folder } from "../../../docs/Page.ts"
import { main } from "../../../support/Program.ts"
import { prepared } from "../../../support/prepared.ts"

const mebibyte = 2 ** 20
const ports = await freePorts(2)
const [peers, clients] = ports.map((port) => `127.0.0.1:${port}`) as [string, string]
const directory = folder()
const file = join(directory.path, "cluster.json")
writeFileSync(file, JSON.stringify({ cluster: "stalled", servers: { s1: { peers, clients } } }))
const serve = ["serve", "--cluster", file, "--id", "s1", "--data", prepared(join(directory.path, "s1"))]
const server = spawn(process.execPath, ["--max-old-space-size=256", main(), ...serve])
const exited = once(server, "close")
let log = ""
for (const stream of [server.stdout, server.stderr]) stream.setEncoding("utf8").on("data", (text) => log += text)
const client = connect({ servers: [clients], patience: 120_000 })
const sockets: Array<net.Socket> = []

beforeAll(() => client.put("started", "yes"))
afterEach(() => sockets.splice(0).forEach((socket) => socket.destroy()))
afterAll(async () => {
  await client.close()
  server.kill("SIGKILL")
  await exited
  directory[Symbol.dispose]()
})

const eventually = (holds: () => boolean | Promise<boolean>): Promise<unknown> =>
  vi.waitUntil(holds, { timeout: 120_000, interval: 10 })

const peakBytes = (): number =>
  1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${server.pid}/status`, "utf8"))![1])

/** Sends the command, and stops reading after `word`. The function that it returns reads on, and gives all so far. */
const stall = async (command: string, word: string): Promise<() => string> => {
  let heard = ""
  const socket = net.connect(ports[1]!, "127.0.0.1").setEncoding("latin1").on("error", () => {})
  sockets.push(socket)
  socket.on("data", (text) => heard += text).write(`${command}\r\n`)
  await eventually(() => heard.includes(word))
  socket.pause()
  return () => {
    socket.resume()
    return heard
  }
}

test.skipIf(process.platform !== "linux")("eighty stalled watchers share one value of 8 MiB", async () => {
  await client.put("unwatched", "u".repeat(8 * mebibyte))
  const watchers = await Promise.all(Array.from({ length: 80 }, () => stall("LOCKSTEP.WATCH 1 large", "view")))
  const before = peakBytes()
  await client.put("large", "v".repeat(8 * mebibyte))
  await eventually(() => watchers.at(-1)!().length > 8 * mebibyte)
  expect(peakBytes() - before).toBeLessThan(128 * mebibyte)
  await client.delete("unwatched")
})

test("watchers that stall at different values are dropped, and the writer goes on", async () => {
  for (let n = 0; n < 40; n++) {
    await client.delete("large")
    await stall("LOCKSTEP.WATCH 1 large", "view")
    await client.put("large", `${n}`.padEnd(8 * mebibyte, "v"))
  }
  expect(log).toContain("dropped a slow watcher")
  await client.delete("large")
})

test("a subscriber that is 16 MB behind is notified of every expiry", async () => {
  const read = await stall("SUBSCRIBE __keyevent@0__:expired __keyevent@0__:evicted", "evicted")
  for (let n = 0; n < 400; n++) await client.put(`burst${n}`.padEnd(40_000, "x"), "1", { ttl: 1 })
  for (let n = 0; n < 20; n++) await client.put(`timer${n}`, "1", { ttl: 1 })
  await eventually(async () => await client.get("timer19") === null)
  await eventually(() => read().match(/burst|timer/g)?.length === 420)
})
