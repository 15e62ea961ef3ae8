/** Runs the selected rows of `lockstep check`. */
import type { NodeServices } from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { projectJar } from "../models/compare/TlcModel.ts"
import { findJava } from "../tools/tlc/Jar.ts"
import { planOf } from "./plan.ts"
import type { Planned } from "./plan.ts"
import type { SuiteOptions } from "./rows/Options.ts"
import { nameOf } from "./rows/Row.ts"
import type { Row } from "./rows/Row.ts"
import { select } from "./select.ts"
import { Threads } from "./Thread.ts"

/** Fails with the reason if Java or TLC's jar is missing. */
export const tlcAvailable = Effect.andThen(findJava(), projectJar)

/**
 * The rows that `names` select, and the effect that runs them. Its result has every row of the plan: those that did not
 * run come last. `onLayer` gets the rows of a layer once none of them is left to run.
 */
export const suiteOf = Effect.fnUntraced(function*(
  names: ReadonlyArray<string>,
  options: SuiteOptions,
  onLayer: (rows: ReadonlyArray<Row>) => void
) {
  const noTlc = yield* Effect.match(tlcAvailable, { onSuccess: () => undefined, onFailure: ({ message }) => message })
  const rows: Array<Row> = []
  const onProgress = (line: string): void => {
    const failed = rows.filter(({ status }) => status === "failed").length
    options.onProgress(
      `${rows.length} of ${checks.length} done${failed > 0 ? `, ${failed} violated` : ""}; now ${line}`
    )
  }
  const threads = new Threads()
  const stages = planOf({ ...options, onProgress }, threads, noTlc)
  const planned = stages.flatMap(({ parallel, serial }) => [...serial, ...parallel])
  const selected = yield* Effect.fromResult(select(planned, names))
  const checks = [...selected.values()]
  const pending = new Set(checks)

  /** Runs the rows of a queue, which another fiber may share. */
  const drain = Effect.fnUntraced(function*(queue: Array<Planned>) {
    while (queue.length > 0) {
      const check = selected.get(queue.shift()!)
      if (check === undefined) continue
      if (!options.signal.aborted) {
        onProgress(nameOf(check))
        const found = yield* check.run
        rows.push(found)
      }
      pending.delete(check)
      const layer = rows.filter(({ section }) => section === check.section)
      if (layer.length > 0 && ![...pending].some(({ section }) => section === check.section)) onLayer(layer)
    }
  })

  const run: Effect.Effect<ReadonlyArray<Row>, never, NodeServices> = Effect.gen(function*() {
    for (const { parallel, serial } of stages) {
      const shared = [...parallel]
      yield* Effect.all([drain(shared), Effect.andThen(drain([...serial]), drain(shared))], { concurrency: 2 })
      yield* threads.end
    }
    const ran = new Set(rows.map(nameOf))
    const omitted = planned.filter((row) => !ran.has(nameOf(row)))
      .map(({ check, section }): Row => ({ section, check, status: "omitted", found: "", seconds: 0 }))
    return [...rows, ...omitted]
  })
  return { checks, run }
})
