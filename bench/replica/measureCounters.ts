/** Runs the two counters in turns, with 64 submitters and with one. */
import { writeFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { buildGo } from "../cluster/buildGo.ts"
import { Cluster } from "../cluster/Cluster.ts"
import type { Kind } from "../cluster/Cluster.ts"
import { progress } from "../cluster/commandLine.ts"
import { clusterFile } from "../cluster/kinds.ts"
import { turn } from "./turn.ts"
import type { Figures } from "./turn.ts"

export type Round = readonly [theirs: Figures, ours: Figures]

/** `applied` is the sum of the counters. Neither program counts its fsyncs. */
const control: Pick<Kind, "metrics" | "metricsPort"> = {
  metricsPort: ({ clients }) => clients,
  metrics: { leads: "leads", led: "led", syncs: "syncs", applied: "total" }
}

const hashicorpCounter = (program: string): Kind => ({
  name: "hashicorp",
  command: ({ clients, id }, all, _, data) => {
    const peers = all.map((member) => `${member.id}=127.0.0.1:${member.peers}`)
    return [program, id, data, `127.0.0.1:${clients}`, ...peers]
  },
  ...control
})

/** The default settings. */
const lockstepCounter: Kind = {
  name: "lockstep",
  command: (me, all, folder, data) => {
    const servers = Object.fromEntries(all.map(({ id, peers }) => [id, { peers: `127.0.0.1:${peers}` }]))
    if (me === all[0]) writeFileSync(clusterFile(folder), JSON.stringify({ cluster: "bench", servers }))
    const program = fileURLToPath(new URL("counter.ts", import.meta.url))
    return [process.execPath, program, me.id, data, `${me.clients}`, clusterFile(folder)]
  },
  ...control
}

export const measureCounters = async (
  count: number,
  ms: number,
  warmUpMs: number
): Promise<Record<"many" | "one", ReadonlyArray<Round>>> => {
  const built = await buildGo(new URL("hashicorp", import.meta.url), "The counter on hashicorp/raft")
  await using theirs = await Cluster.start(hashicorpCounter(built))
  await using ours = await Cluster.start(lockstepCounter)
  const measure = async (submitters: number): Promise<ReadonlyArray<Round>> => {
    progress(`${submitters} submitters: warm-up`)
    // Go compiles nothing while it runs.
    await turn(theirs, submitters, warmUpMs / 5)
    await turn(ours, submitters, warmUpMs)
    const rounds: Array<Round> = []
    while (rounds.length < count) {
      progress(`${submitters} submitters: round ${rounds.length + 1} of ${count}`)
      rounds.push([await turn(theirs, submitters, ms), await turn(ours, submitters, ms)])
    }
    return rounds
  }
  // Many submitters come first, because they make V8 compile the hot code soonest.
  return { many: await measure(64), one: await measure(1) }
}
