/** Judges calm phases. A cluster is stuck only if the same servers do apply a value in a run without faults. */
import type { Run } from "../run/Run.ts"
import { type Calm, limitOf, Phase } from "./phase.ts"
import { type Stuck, stuckOf } from "./Stuck.ts"

/** A cluster gets so many times its limit before it is reported. */
export const grace = 4

interface Counts {
  recovered: number
  unjudged: number
  slowestMs: number
  flooded?: number
}

export class Recovery {
  readonly counts: Counts = { recovered: 0, unjudged: 0, slowestMs: 0 }
  /** The choices of servers that apply nothing even without faults, such as a majority without the only candidate. */
  readonly #unable = new Set<string>()
  readonly #isSetAside: (stuck: Stuck, run: Run) => boolean

  /** A finding that will not be reported gets no grace, which saves most of its steps. */
  constructor(isSetAside: (stuck: Stuck, run: Run) => boolean = () => false) {
    this.#isSetAside = isSetAside
  }

  /** Ends a run. `again` begins a run with the same setup, so the run can take no further step. */
  async judge(run: Run, calm: Calm, again: () => Promise<Run>, deadline?: number): Promise<void> {
    if (run.violation) return
    const choice = JSON.stringify([run.servers.length, calm.servers, run.traits])
    if (this.#unable.has(choice)) return void this.counts.unjudged++
    const limit = limitOf(run.traits)
    const phase = new Phase(run, calm, deadline)
    let ending = await phase.play(limit)
    // A server that has reported an error may well have stopped.
    const seemsStuck = (): boolean => ending.result === "stuck" && !run.violations.has("Error")
    if (seemsStuck() && !this.#isSetAside(stuckOf(run, calm, ending), run)) ending = await phase.play(grace * limit)
    if (ending.result === "violated") return
    if (ending.result === "recovered") {
      this.counts.recovered++
      this.counts.slowestMs = Math.max(this.counts.slowestMs, ending.ms)
      return
    }
    let isFlooded = ending.result === "flooded"
    if (seemsStuck()) {
      const control = new Phase(await again(), { servers: calm.servers, losesAll: false }, deadline)
      const { result } = await control.play(grace * limit)
      if (result === "recovered") return run.report(stuckOf(run, calm, ending))
      isFlooded = result === "flooded" || control.isSpent
      this.#unable.add(choice)
    }
    if (isFlooded || phase.isSpent) this.counts.flooded = (this.counts.flooded ?? 0) + 1
    this.counts.unjudged++
  }
}
