// Goal: a planned stop leaves no Redis command in doubt, and takes a bounded time. Method: real processes get SIGTERM
// under clients that never stop sending.
import { createInterface } from "node:readline"
import { expect, onTestFinished, test } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { dial, joinGroups, layout, redisAt, valuesIn } from "./sharded.ts"

interface Incrementer {
  readonly key: string
  readonly replies: Array<string>
  readonly closed: Promise<unknown>
}

/** Keeps 1,000 increments of a key in flight, until the server closes the connection. */
const increment = async (cluster: ServedCluster, id: string, key: string): Promise<Incrementer> => {
  const socket = await dial(cluster, id)
  const [command, replies] = [`INCR ${key}\r\n`, [] as Array<string>]
  socket.write(command.repeat(1000))
  createInterface(socket).on("error", () => {}).on("line", (reply) => {
    if (replies.push(reply) % 100 === 0) socket.write(command.repeat(100))
  })
  return { key, replies, closed: new Promise((resolve) => socket.on("close", resolve)) }
}

test.each([
  ["an unsharded", { commandTimeout: 600_000 }],
  ["a sharded", layout]
])(
  "in a rolling restart of %s cluster, each pipelined write succeeds, or has no reply and no effect",
  async (_, fields) => {
    const cluster = await ServedCluster.make(fields)
    onTestFinished(() => cluster.remove())
    cluster.start()
    await until(
      "all servers",
      async () => (await Promise.all(cluster.ids.map((id) => cluster.statusOf(id)))).every(Boolean)
    )
    if (fields === layout)
      await joinGroups(cluster)
    const clients: Array<Incrementer> = []
    const connect = async (id: string): Promise<void> => {
      const client = await increment(cluster, id, `n${clients.length}`)
      clients.push(client)
      await until(`a reply from ${id}`, () => client.replies.length > 0)
    }
    for (const id of cluster.ids) await connect(id)
    for (const server of cluster.processes) {
      await server.end()
      server.start()
      await connect(server.id)
    }
    const ask = await redisAt(cluster, "s1")
    for (const { closed, key, replies } of clients.slice(0, 3)) {
      await closed
      expect(valuesIn(await ask(["GET", key]))).toEqual([`${replies.length}`])
    }
    for (const { replies } of clients) expect(replies.filter((reply, n) => reply !== `:${n + 1}`)).toEqual([])
  }
)

test("a server without a quorum stops long before the deadline of its command, which gets UNKNOWN", async () => {
  const cluster = await ServedCluster.make({ commandTimeout: 3_600_000 })
  onTestFinished(() => cluster.remove())
  cluster.start()
  await cluster.leader()
  const [socket, replies] = [await dial(cluster, "s1"), [] as Array<string>]
  createInterface(socket).on("line", (reply) => replies.push(reply))
  await Promise.all(cluster.processes.slice(1).map((server) => server.kill()))
  socket.write("PING\r\nSET k v\r\n")
  await until("the first reply", () => replies.length > 0)
  await cluster.processes[0]!.end()
  await expect.poll(() => replies, { timeout: 60_000 }).toEqual([
    "+PONG",
    "-UNKNOWN outcome unknown: this server stops"
  ])
  expect(cluster.logOf("s1")).not.toContain("without closing its storage")
})
