// Further runs of TLC on a counterexample to a temporal property. They name the false property, which the pinned TLC
// does not, and they look for the counterexample without VIEW and SYMMETRY, under which it may not exist.
// Each run is bounded by the counterexample's length. A constraint can hide a violation, but cannot create one.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import type { TlcReport } from "../../tlc/Report.ts"
import { sectionsOf } from "../spec/config.ts"
import { sourceOf } from "../spec/readable.ts"
import { tokensOfModule } from "../spec/tokens.ts"
import { Merging, names } from "./Model.ts"
import type { Model } from "./Model.ts"

/** Runs TLC with another configuration in the same directory. The result is undefined if TLC fails. */
export type Rerun = (config: string, maxStates: number) => Promise<TlcReport | undefined>

export interface Examined {
  readonly report: TlcReport
  /** Whether the counterexample is a behaviour of the specification that violates a property. */
  readonly isReal: boolean
}

const config = "Lockstep_Bounded.cfg"
/** A further run ends after so many states, or after `growth` times those of the first run if that is more. */
const enoughStates = 100_000
const growth = 3
/** Without VIEW and SYMMETRY, a loop may need so many rounds to close. */
const rounds = 10

/** The module with a bound on the depth. The bound goes before the closing line, so that no other line moves. */
function withBound(module: string, depth: number): string {
  const end = tokensOfModule(module).at(-1)!.at
  const bound = "Lockstep_TLC == INSTANCE TLC\nLockstep_Naturals == INSTANCE Naturals\n" +
    `Lockstep_Bound == Lockstep_Naturals!\\leq(Lockstep_TLC!TLCGet("level"), ${depth + 1})`
  return `${module.slice(0, end)}\n${bound}\n${module.slice(end)}`
}

/** The configuration with that bound and with these properties alone. */
function bounded(original: string, properties: ReadonlyArray<string>): string {
  const kept = sectionsOf(original).flatMap(({ keyword }, k, sections) =>
    /^(?:CONSTANT|INIT|NEXT|SPECIFICATION)|CONSTRAINT/.test(keyword.text)
      ? [original.slice(keyword.at, sections[k + 1]?.keyword.at)]
      : [])
  return [...kept, "CONSTRAINT Lockstep_Bound", "CHECK_DEADLOCK FALSE", `PROPERTIES ${properties.join(" ")}`].join("\n")
}

const lengthOf = ({ counterexample }: TlcReport): number => counterexample!.states.length

const isLasso = (report: TlcReport | undefined): boolean =>
  report?.outcome === "property" && report.counterexample?.loop !== undefined

/** The first report, with the counterexample of a further run. */
function withLassoOf(report: TlcReport, { counterexample, violated }: TlcReport): TlcReport {
  const { violated: _, ...unnamed } = report
  return { ...unnamed, counterexample: counterexample!, ...(violated === undefined ? {} : { violated }) }
}

/** `first` has a counterexample with a loop, and `dir` has the copy on which TLC found it. */
export async function examineLasso(first: TlcReport, model: Model, dir: string, rerun: Rerun): Promise<Examined> {
  const [root] = model.readable.files.keys()
  const [module, original] = [sourceOf(join(dir, `${root}.tla`)), sourceOf(join(dir, `${root}.cfg`))]
  const properties = [...new Set(names(model, /^PROPERT/))]
  const run = (checked: ReadonlyArray<string>, depth: number) => {
    writeFileSync(join(dir, `${root}.tla`), withBound(module, depth), "latin1")
    writeFileSync(join(dir, config), bounded(original, checked), "latin1")
    return rerun(config, Math.max(enoughStates, growth * first.distinct))
  }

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
