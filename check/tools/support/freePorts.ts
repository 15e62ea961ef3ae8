/** Ports for the servers of tests, demonstrations and benchmarks. */
import { createServer } from "node:net"
import type { Server } from "node:net"

/** Below those that systems give to connections: else one might have a server's port while that is down. */
const [lowest, highest] = [20_000, 25_000]

/** Whoever listens on a port's twin has the port, also while its server isn't up yet, or down: until the process ends. */
const twin = (port: number): number => port + (highest - lowest)

/** Where to look next. Other processes look at the same time: each begins elsewhere. */
let next = process.pid * 64

/** So many ports of loopback that nobody listens on, each given to nobody else. */
export const freePorts = async (count: number): Promise<ReadonlyArray<number>> => {
  const found: Array<number> = []
  for (let n = 0; n < highest - lowest && found.length < count; n++) {
    const port = lowest + next++ % (highest - lowest)
    const own = await listen(twin(port))
    if (own === undefined) continue
    const server = await listen(port)
    await new Promise((resolve) => (server ?? own).close(resolve))
    if (server !== undefined) found.push(port)
  }
  if (found.length < count) throw new Error(`no ${count} free ports from ${lowest} to ${highest}`)
  return found
}

/** Keeps no process from ending; `undefined` when somebody else listens there. */
const listen = (port: number): Promise<Server | undefined> =>
  new Promise((resolve) => {
    const server = createServer().unref()
    server.once("error", () => resolve(undefined))
    server.listen(port, "127.0.0.1", () => resolve(server))
  })
