// TLC's simulation mode: random walks from the initial states, which can find a violation but cannot exclude one.
import { amount } from "../../pages/text.ts"
import type { TlcReport } from "../../tlc/Report.ts"
import { stepOf, withNotes } from "../finding/index.ts"
import type { Finding, Method, Watch } from "../finding/index.ts"
import type { Spec } from "../spec/index.ts"
import { names } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"
import { ProtocolError, valueOf } from "../values/index.ts"
import { countsOf, findingOf, violatedProperty } from "./finding.ts"

export interface WalkOptions {
  /** Takes so many random walks, instead of visiting every state. Without a violation, the verdict is "undecided". */
  readonly walks?: number | undefined
  /** The maximum number of steps of a walk (default 100). */
  readonly maxDepth?: number | undefined
  /** The same seed gives the same walks with the same version of TLC (default 1). */
  readonly seed?: number | undefined
}

export function simulationArguments(walks: number, { maxDepth, seed }: Method): ReadonlyArray<string> {
  return ["-simulate", `num=${walks}`, "-depth", String(maxDepth), "-seed", String(seed)]
}

/** The finding of a simulation that came to its end without a violation. */
export async function findingOfWalks(
  report: TlcReport,
  model: Model,
  walks: number,
  open: () => Spec,
  watch: Watch
): Promise<Finding> {
  const title = `no violation was found in ${amount(walks, "random walk")}, which proves nothing about other behaviours`
  const finding = {
    ...findingOf({ ...report, outcome: "stopped" }, model),
    title,
    counts: { walks, ...countsOf(report) }
  }
  if (names(model, /^PROPERT/).length === 0) return finding
  // The simulation skips the initial conditions of a PROPERTY, such as the Init of a refined specification.
  try {
    const ended = await watch.race(open().init({ properties: true }), () => finding.counts)
    if ("stopped" in ended) return ended.stopped
    const start = ended.value.find(({ violates }) => violates !== undefined)
    if (start === undefined) return finding
    return {
      ...finding,
      verdict: "violated",
      ...violatedProperty({ ...report, outcome: "property" }, model, true),
      behaviour: [stepOf(-1, valueOf(start.to) as object)],
      detail: [`false in this initial state: ${start.violates}`, ...finding.detail ?? []]
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return withNotes(finding, [`The initial conditions of the properties were not checked: ${error.message}`])
  }
}
