// Further runs of TLC on a counterexample to a temporal property. They name the false property, which the pinned TLC
// does not, and they look for the counterexample without VIEW and SYMMETRY, under which it may not exist.
import type { TlcReport } from "../../tlc/Report.ts"
import { Merging, names } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"
import type { Rerun } from "./reruns.ts"

export interface Examined {
  readonly report: TlcReport
  /** Whether the counterexample is a behaviour of the specification that violates a property. */
  readonly isReal: boolean
}

/** Without VIEW and SYMMETRY, a loop may need so many rounds to close. */
const rounds = 10

const lengthOf = ({ counterexample }: TlcReport): number => counterexample!.states.length

const isLasso = (report: TlcReport | undefined): boolean =>
  report?.outcome === "property" && report.counterexample?.loop !== undefined

/** The first report, with the counterexample of a further run. */
function withLassoOf(report: TlcReport, { counterexample, violated }: TlcReport): TlcReport {
  const { violated: _, ...unnamed } = report
  return { ...unnamed, counterexample: counterexample!, ...(violated === undefined ? {} : { violated }) }
}

/** `first` has a counterexample with a loop. */
export async function examineLasso(first: TlcReport, model: Model, run: Rerun): Promise<Examined> {
  const properties = [...new Set(names(model, /^PROPERT/))]
  let report = first
  if (names(model, Merging).length > 0) {
    const deep = await run(properties, rounds * lengthOf(first))
    const whole = isLasso(deep) || deep?.outcome === "ok" ? deep : await run(properties, lengthOf(first))
    if (!whole || !isLasso(whole)) return { report, isReal: false }
    report = withLassoOf(first, whole)
  }
  let othersHold = true
  for (const property of report.violated === undefined ? properties : []) {
    const isLast: boolean = othersHold && property === properties.at(-1)
    const alone: TlcReport | undefined = isLast ? report : await run([property], lengthOf(report))
    if (alone && isLasso(alone)) return { report: { ...withLassoOf(report, alone), violated: property }, isReal: true }
    othersHold &&= alone?.outcome === "ok"
  }
  return { report, isReal: true }
}
