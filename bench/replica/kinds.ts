/** How the two counters start. Each takes the benchmark's requests at its member's `clients` port. */
import { writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import type { Kind } from "../cluster/Cluster.ts"
import { clusterFile } from "../cluster/kinds.ts"

/** `applied` is the counter's value. Neither program counts its fsyncs. */
const control: Pick<Kind, "metrics" | "metricsPort"> = {
  metricsPort: ({ clients }) => clients,
  metrics: { leads: "leads", led: "led", syncs: "syncs", elections: "term", applied: "total" }
}

export const hashicorpCounter = (program: string): Kind => ({
  name: "hashicorp",
  command: ({ clients, id }, all, _, data) => {
    const peers = all.map((member) => `${member.id}=127.0.0.1:${member.peers}`)
    return [program, id, data, `127.0.0.1:${clients}`, ...peers]
  },
  ...control
})

/** The default settings. */
export const lockstepCounter: Kind = {
  name: "lockstep",
  command: (me, all, folder, data) => {
    const servers = Object.fromEntries(all.map(({ id, peers }) => [id, { peers: `127.0.0.1:${peers}` }]))
    if (me === all[0]) writeFileSync(clusterFile(folder), JSON.stringify({ cluster: "bench", servers }))
    const program = fileURLToPath(new URL("counter.ts", import.meta.url))
    return [process.execPath, program, me.id, data, `${me.clients}`, clusterFile(folder)]
  },
  ...control
}
