/** A nemesis target, which describes a database: `lockstep nemesis --target ./example.ts --faults stop-one`. */
import { fileURLToPath } from "node:url"
import type { Target } from "../../check/runs/nemesis/targets/Target.ts"

const server = fileURLToPath(new URL("exampleServer.ts", import.meta.url))

export const target: Target = {
  name: "example",
  command: ({ clientPort, id, peerPort }, servers) => {
    const [first, ...rest] = servers
    const others = id === first!.id ? rest : [first!]
    return [
      process.execPath,
      server,
      ...[clientPort, peerPort, id === first!.id, ...others.map(({ dialPort }) => dialPort)].map(String)
    ]
  },
  status: async ({ clientPort, id }, signal) => {
    const writes = await (await fetch(`http://127.0.0.1:${clientPort}/status`, { signal })).text()
    return { role: id === "s1" ? "leader" : "follower", term: 1, leader: "s1", commitIndex: Number(writes) }
  },
  connect: ({ clientPort }) => {
    const url = (...path: ReadonlyArray<string>) => `http://127.0.0.1:${clientPort}/${path.join("/")}`
    return {
      get: async (key) => await (await fetch(url(key))).json() as string | null,
      put: async (key, value) => {
        const { ok } = await fetch(url(key, value), { method: "POST" })
        if (!ok) throw new Error("nobody takes writes")
      }
    }
  }
}
