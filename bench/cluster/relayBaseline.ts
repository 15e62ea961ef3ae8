/**
 * A baseline for the latency of a read that involves a second server. A client's message passes through one process to
 * another, and returns the same way. Both are Node processes that do nothing else. They run beside the servers, for the
 * same client.
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { connect, createServer } from "node:net"
import type { Socket } from "node:net"
import { fileURLToPath } from "node:url"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { endWithUs } from "./leftovers.ts"
import { buildLoad, runLoad } from "./load.ts"
import type { LoadResult } from "./load.ts"

const host = "127.0.0.1"
/** As a server answers a read. */
const answer = `$256\r\n${"v".repeat(256)}\r\n`

const serve = (port: number, hear: (client: Socket) => void): void => {
  createServer({ noDelay: true }, (client) => {
    client.on("error", () => client.destroy())
    hear(client)
  }).listen({ host, port }, () => console.log("listens"))
}

/** Answers each message with as little. */
const other = (port: number): void => serve(port, (client) => client.on("data", () => client.write("y")))

/** Asks the other one before each answer. */
const asked = (port: number, otherPort: number): void =>
  serve(port, (client) => {
    const peer = connect({ host, port: otherPort, noDelay: true })
    client.on("data", () => peer.write("x"))
    peer.on("data", () => client.write(answer))
    client.on("close", () => peer.destroy())
  })

/** One client, for so many seconds. */
export const relayBaseline = async (seconds: number): Promise<LoadResult> => {
  const [port, otherPort] = await freePorts(2) as [number, number]
  const processes = []
  try {
    for (const ports of [[otherPort], [port, otherPort]]) {
      const child = spawn(process.execPath, [fileURLToPath(import.meta.url), ...ports.map(String)], {
        stdio: ["ignore", "pipe", "inherit"]
      })
      endWithUs(child)
      processes.push(child)
      await once(child.stdout, "data")
    }
    return await runLoad(await buildLoad(), {
      protocol: "resp",
      servers: [`${host}:${port}`],
      clients: 1,
      connections: 1,
      seconds,
      reads: 100
    })
  } finally {
    for (const child of processes) child.kill()
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [port, otherPort] = process.argv.slice(2).map(Number) as [number, number?]
  if (otherPort === undefined) other(port)
  else asked(port, otherPort)
}
