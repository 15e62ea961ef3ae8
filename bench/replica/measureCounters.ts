/** Runs the two counters in turns, with 64 submitters and with one. */
import { buildGo } from "../cluster/buildGo.ts"
import { Cluster } from "../cluster/Cluster.ts"
import { progress } from "../cluster/commandLine.ts"
import { hashicorpCounter, lockstepCounter } from "./kinds.ts"
import { turn } from "./turn.ts"
import type { Figures } from "./turn.ts"

export type Round = readonly [theirs: Figures, ours: Figures]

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
