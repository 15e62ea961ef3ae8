/** A nemesis target, which describes a database: `lockstep nemesis --target ./example.ts --faults stop-one`. */
import { fileURLToPath } from "node:url"

/** One server of the cluster. The others must reach it at `dialPort`, where the nemesis can cut it off. */
interface Place {
  readonly id: string
  readonly clientPort: number
  readonly peerPort: number
  readonly dialPort: number
}

const server = fileURLToPath(new URL("exampleServer.ts", import.meta.url))

export const target = {
  name: "example",
  command: ({ clientPort, id, peerPort }: Place, servers: ReadonlyArray<Place>) => {
    const [first, ...rest] = servers
    const others = id === first!.id ? rest : [first!]
    return [
      process.execPath,
      server,
      ...[clientPort, peerPort, id === first!.id, ...others.map(({ dialPort }) => dialPort)].map(String)
    ]
  },
  status: async ({ clientPort, id }: Place, signal: AbortSignal) => {
    const writes = await (await fetch(`http://127.0.0.1:${clientPort}/status`, { signal })).text()
    return { role: id === "s1" ? "leader" : "follower", term: 1, leader: "s1", commitIndex: Number(writes) } as const
  },
  connect: ({ clientPort }: Place) => {
    const url = (...path: ReadonlyArray<string>) => `http://127.0.0.1:${clientPort}/${path.join("/")}`
    return {
      get: async (key: string) => await (await fetch(url(key))).json() as string | null,
      put: async (key: string, value: string) => {
        const { ok } = await fetch(url(key, value), { method: "POST" })
        if (!ok) throw new Error("nobody takes writes")
      }
    }
  }
}
