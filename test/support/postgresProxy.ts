/** A proxy on loopback that interferes with the requests to a PostgreSQL server of a test. */
import { once } from "node:events"
import { connect, createServer } from "node:net"
import type { AddressInfo, Socket } from "node:net"
import { onTestFinished } from "vitest"

export interface Link {
  readonly client: Socket
  readonly server: Socket
}

/** Returns the bytes to forward, as Latin-1. A replacement of the same length keeps the protocol's framing. */
export type Interference = (request: string, link: Link) => string

/** Returns the proxy's port. The proxy stops with the test. */
export const postgresProxy = async (port: number, interfere: Interference): Promise<number> => {
  const sockets: Array<Socket> = []
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: "127.0.0.1", port, noDelay: true })
    sockets.push(client.on("error", () => server.end()), server.on("error", () => client.destroy()))
    client.on("data", (bytes) => server.write(interfere(bytes.toString("latin1"), { client, server }), "latin1"))
    client.on("end", () => server.end())
    server.pipe(client)
  }).listen(0, "127.0.0.1")
  await once(proxy, "listening")
  onTestFinished(() => {
    proxy.close()
    for (const socket of sockets) socket.destroy()
  })
  return (proxy.address() as AddressInfo).port
}

/** The request is a COMMIT, and not the BEGIN of a transaction at READ COMMITTED. */
export const isCommit = (request: string): boolean => request.endsWith("COMMIT\0")
