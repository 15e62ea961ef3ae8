/** One measurement of one counter. */
import type { Cluster } from "../cluster/Cluster.ts"
import type { Submitted } from "./counter.ts"

export interface Figures {
  readonly perSecond: number
  readonly p99Ms: number
  /** For one command, of all three processes. */
  readonly cpuUs: number
}

/** Submits at the leader for `ms`. Throws unless every server's counters have grown by the number of commands. */
export const turn = async (cluster: Cluster, submitters: number, ms: number): Promise<Figures> => {
  const leader = await cluster.leader()
  const [before, cpuMs] = [Math.max(...await cluster.each("applied")), cluster.cpuMs()]
  const response = await fetch(`http://127.0.0.1:${leader.clients}/submit?submitters=${submitters}&ms=${ms}`)
    .catch(async (error: unknown) => {
      // A process that has ended is reported with the end of its log.
      await cluster.leader()
      throw error
    })
  const { commands, p99, seconds } = await response.json() as Submitted
  await cluster.caughtUp()
  const cpuUs = 1000 * (cluster.cpuMs() - cpuMs) / commands
  const grown = (await cluster.each("applied")).map((total) => total - before)
  if (grown.some((by) => by !== commands)) {
    throw new Error(`${cluster.kind.name}: ${commands} commands, but the counters grew by ${grown.join(", ")}`)
  }
  return { perSecond: commands / seconds, p99Ms: p99, cpuUs }
}
