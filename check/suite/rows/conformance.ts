/** The rows that check Lockstep's servers against the conformance rules for any Raft (docs/check/adapters.md). */
import * as Effect from "effect/Effect"
import { grouped } from "../../tools/support/figures.ts"
import { firstViolationIn } from "../../runs/conformance/lockstepObservations.ts"
import { alarmOf, watched } from "../../runs/conformance/falseAlarms.ts"
import { explore } from "../../tools/explorer/Explore.ts"
import { loadModels } from "../../models/table/load.ts"
import type { RaftSpec } from "../../models/table/Table.ts"
import type { Trace } from "../../runs/trace/Format.ts"
import type { SuiteOptions } from "./Options.ts"
import { row } from "./Row.ts"

/** States of the largest model that `check` has time for. */
const most = 100_000

/** Whatever the servers of a model can do. */
export const watchRow = ({ deep, onProgress, signal }: SuiteOptions) =>
  row(
    "models",
    "conformance to Raft's rules",
    Effect.promise(async () => {
      const models = loadModels().filter((spec): spec is RaftSpec =>
        spec.layer === "raft" && (deep || (spec.pinned?.distinct ?? 0) <= most)
      )
      let states = 0
      for (const spec of models) {
        onProgress(`${spec.name}, conformance`)
        const { result } = await explore(watched(spec), { signal })
        if (signal.aborted) return { status: "stopped" as const, found: "interrupted" }
        const alarm = alarmOf(result)
        if (alarm !== undefined)
          return {
            status: "failed" as const,
            found: `${spec.name}: ${alarm}`,
            detail: `node check/runs/conformance/falseAlarms.ts ${spec.name}`
          }
        states += result.distinct
      }
      return {
        status: "ran" as const,
        found: `${grouped(states)} states of ${grouped(models.length)} models, also with events omitted`
      }
    })
  )

/** The row that checks the conformance of random executions. */
export const conformanceRow = (traces: () => ReadonlyArray<Trace>) =>
  row(
    "traces",
    "conformance to Raft's rules",
    Effect.sync(() => {
      const all = traces()
      for (const trace of all) {
        const broken = firstViolationIn(trace)
        if (broken !== undefined)
          return { status: "failed", found: `${trace.file}:${broken.look.line}: ${broken.look.node} ${broken.why}` }
      }
      const lines = all.reduce((sum, { steps }) => sum + steps.length, 0)
      return lines === 0
        ? { status: "failed", found: "there are no traces" }
        : { status: "ran", found: `${grouped(lines)} lines of ${grouped(all.length)} runs` }
    })
  )
