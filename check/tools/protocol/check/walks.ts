// TLC's simulation mode: random walks from the initial states, which can find a violation but cannot exclude one.
import { amount } from "../../pages/text.ts"
import type { TlcReport } from "../../tlc/Report.ts"
import type { Finding, Method } from "../finding/index.ts"
import type { Model } from "../spec/Model.ts"
import { countsOf, findingOf } from "./finding.ts"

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
export function findingOfWalks(report: TlcReport, model: Model, walks: number): Finding {
  const title = `no violation was found in ${amount(walks, "random walk")}, which proves nothing about other behaviours`
  return { ...findingOf({ ...report, outcome: "stopped" }, model), title, counts: { walks, ...countsOf(report) } }
}
