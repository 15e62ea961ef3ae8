/** Runs the selected rows of `lockstep check`. */
import type { NodeServices } from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { projectJar } from "../models/compare/TlcModel.ts"
import { lanesOf, thisMachine } from "../tools/support/lanes.ts"
import { findJava } from "../tools/tlc/Jar.ts"
import { inLanes } from "./inLanes.ts"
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
 * The rows that `names` select, and the effect that runs them. Its result has every row in the order of the plan, but
 * those that did not run come last. `onLayer` gets the rows of each finished layer, in the order of the layers' last
 * rows. Neither order depends on `lanes`.
 */
export const suiteOf = Effect.fnUntraced(function*(
  names: ReadonlyArray<string>,
  options: SuiteOptions,
  onLayer: (rows: ReadonlyArray<Row>) => void,
  lanes: number = lanesOf(thisMachine(), options.deep || options.requireTlc)
) {
  const noTlc = yield* Effect.match(tlcAvailable, { onSuccess: () => undefined, onFailure: ({ message }) => message })
  const results = new Map<Planned, Row>()
  const onProgress = (line: string): void => {
    const failed = [...results.values()].filter(({ status }) => status === "failed").length
    options.onProgress(
      `${results.size} of ${checks.length} checks done${failed > 0 ? `, ${failed} violated` : ""}; running ${line}`
    )
  }
  const threads = new Threads()
  const stages = planOf({ ...options, onProgress }, threads, noTlc, lanes)
  const planned = stages.flat()
  const selected = yield* Effect.fromResult(select(planned, names))
  const checks = [...selected.values()]
  const chosen = planned.filter((row) => selected.has(row))
  const pending = new Set(chosen)
  const resultsOf = (rows: ReadonlyArray<Planned>): Array<Row> => rows.flatMap((row) => results.get(row) ?? [])
  const unreported = [...Map.groupBy(chosen, ({ section }) => section).values()]
    .sort((a, b) => chosen.indexOf(a.at(-1)!) - chosen.indexOf(b.at(-1)!))

  const runRow = Effect.fnUntraced(function*(row: Planned) {
    const check = selected.get(row)!
    if (!options.signal.aborted) {
      onProgress(nameOf(check))
      results.set(row, yield* check.run)
    }
    pending.delete(row)
    while (unreported[0]?.every((each) => !pending.has(each))) {
      const layer = resultsOf(unreported.shift()!)
      if (layer.length > 0) onLayer(layer)
    }
  })

  const run: Effect.Effect<ReadonlyArray<Row>, never, NodeServices> = Effect.gen(function*() {
    for (const stage of stages) {
      yield* inLanes(lanes, stage.filter((row) => selected.has(row)), runRow)
      yield* threads.end
    }
    const rows = resultsOf(chosen)
    const ran = new Set(rows.map(nameOf))
    const omitted = planned.filter((row) => !ran.has(nameOf(row)))
      .map(({ check, section }): Row => ({ section, check, status: "omitted", found: "", seconds: 0 }))
    return [...rows, ...omitted]
  })
  return { checks, noTlc, run }
})
