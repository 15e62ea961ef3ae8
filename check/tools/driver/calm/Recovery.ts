/** Judges calm phases. A cluster is stuck only if the same servers do apply a value in a run without faults. */
import { ignoredIn } from "../run/ignoredIn.ts"
import type { Run } from "../run/Run.ts"
import { type Calm, limitOf, playCalm } from "./phase.ts"
import { stuckOf } from "./Stuck.ts"

/** A cluster gets so many times its limit before it is reported. */
export const grace = 4

export class Recovery {
  readonly counts = { recovered: 0, unjudged: 0, slowestMs: 0 }
  /** The choices of servers that apply nothing even without faults, such as a majority without the only candidate. */
  readonly #unable = new Set<string>()

  /** Ends a run. `again` begins a run with the same setup, so the run can take no further step. */
  async judge(run: Run, calm: Calm, again: () => Promise<Run>): Promise<void> {
    if (run.violation) return
    const choice = JSON.stringify([run.servers.length, calm.servers, run.traits])
    if (this.#unable.has(choice)) return void this.counts.unjudged++
    const mostMs = grace * limitOf(run.traits)
    const ending = await playCalm(run, calm, mostMs)
    if (ending.result === "violated") return
    if (ending.result === "recovered") {
      this.counts.recovered++
      this.counts.slowestMs = Math.max(this.counts.slowestMs, ending.ms)
      return
    }
    // A server that has broken an ignored rule may well have stopped.
    if (ending.result === "stuck" && ignoredIn(run).length === 0) {
      const { result } = await playCalm(await again(), { ...calm, losesAll: false }, mostMs)
      if (result === "recovered") return run.report(stuckOf(run, calm, ending))
      this.#unable.add(choice)
    }
    this.counts.unjudged++
  }
}
