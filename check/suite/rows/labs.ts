/** Scenarios of the labs and papers, on virtual time. */
import * as Effect from "effect/Effect"
import { distribution, progress } from "../../runs/labs/Progress.ts"
import type { Lab } from "../../runs/labs/Lab.ts"
import { labs, runLabs } from "../../runs/labs/run.ts"
import type { LabResult } from "../../runs/labs/run.ts"
import { row } from "./Row.ts"
import { scaled } from "./Options.ts"
import type { SuiteOptions } from "./Options.ts"
import { grouped } from "../../tools/support/figures.ts"

/** What each kind is called, and with how many seeds it runs. */
const kinds = {
  rules: { what: "Raft core on virtual time", minutes: 3, ci: 10, hours: 1_000 },
  replicas: { what: "key-value service on real replicas", minutes: 1, ci: 1, hours: 100 },
  statistic: { what: "election times", minutes: 1, ci: 1, hours: 10 }
} as const satisfies Readonly<Record<Lab["kind"], unknown>>

/**
 * The seed that CI adds for a lab on replicas, which is too slow to run with all four combinations of PreVote and
 * CheckQuorum. The seed selects the combination, and the labs take turns. HR-6 and PF-25 need both values of PreVote.
 */
export const secondSeed = (lab: Lab, seed: number): number | undefined => {
  const offset = ["HR-6", "PF-25"].includes(lab.id) ? 1 : labs.indexOf(lab) % 4
  return lab.kind === "replicas" && offset > 0 ? seed + offset : undefined
}

export const labsRow = (kind: Lab["kind"], options: SuiteOptions) =>
  row("labs", kinds[kind].what, Effect.promise(async () => {
    const some = labs.filter((lab) => lab.kind === kind)
    const { onProgress, seed, signal } = options
    const { ci, hours, minutes } = kinds[kind]
    const runs = scaled<number>(options, minutes, ci, hours)
    const results = await runLabs(some, {
      seed,
      runs,
      signal,
      onProgress: (p) => onProgress(`labs: ${p.lab.id}, ${p.runs} of ${runs} seeds`)
    })
    const again: Array<LabResult> = []
    for (const lab of scaled(options, [], some, [])) {
      const second = secondSeed(lab, seed)
      if (second === undefined) continue
      onProgress(`labs: ${lab.id}, seed ${second}`)
      again.push(...await runLabs([lab], { seed: second, runs: 1, signal }))
      // An interrupt is noticed between two labs.
      await new Promise(setImmediate)
    }
    const failed = [...results, ...again].flatMap(({ failure, id }) => failure === undefined ? [] : [{ id, ...failure }])
    if (failed[0] !== undefined) {
      const { claim, id, seed: one } = failed[0]
      const undecided = failed.every((each) => each.claim.startsWith("LinearizabilityUndecided"))
      return { status: undecided ? "undecided" as const : "failed" as const, found: `${id}: ${claim} (seed ${one})`, detail: failed.map(({ text }) => text).join("\n") }
    }
    if (signal.aborted) return { status: "stopped" as const, found: "interrupted" }
    const what = kind === "statistic" ? "statistics" : "scenarios"
    const seeds = `${grouped(runs)} ${runs === 1 ? "seed" : "seeds"}`
    const more = again.length === 0 ? "" : `, ${again.length} with a second seed`
    return { status: "ran" as const, found: `${some.length} ${what}, ${seeds} each${more}` }
  }))

export const recoveryRow = ({ deep, onProgress, seed, signal }: SuiteOptions) =>
  row("labs", "recovery after faults", Effect.promise(async () => {
    const runs = deep ? 10_000 : 300
    const measured = await progress({ runs, seed, signal, onProgress: (done) => onProgress(`progress: ${done} of ${runs} seeds`) })
    if (measured.failures.length > 0) {
      return { status: "failed" as const, found: measured.failures[0]!, detail: measured.failures.join("\n") }
    }
    return {
      status: signal.aborted ? "stopped" as const : "ran" as const,
      found: `${grouped(measured.runs)} seeds; in election timeouts: ${distribution(measured).join("; ")}`
    }
  }))
