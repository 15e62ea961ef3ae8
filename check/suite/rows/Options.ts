/** The options and the reporting callbacks of `lockstep check`. */
import type * as Effect from "effect/Effect"
import type { ProofPin } from "../../models/proof/pin.ts"
import type { Pinned } from "../../models/table/Table.ts"
import type { RowPins } from "./RowPins.ts"
import type { Row } from "./Row.ts"

export interface SuiteOptions {
  /** Hours instead of minutes. */
  readonly deep: boolean
  /** TLC runs on every model, and Z3 on the proof, though their last results are pinned. */
  readonly requireTlc: boolean
  /** Of the random executions. */
  readonly seed: number
  readonly signal: AbortSignal
  /** Called with what is being done now. */
  readonly onProgress: (line: string) => void
  /** Called with each row when it is there: so many of all are done then. */
  readonly onRow: (row: Row, done: number, of: number) => void
  /** Called with what TLC and the explorer agree on about a model, when something else is pinned for it, or nothing. */
  readonly onPinned?: (model: string, pinned: Pinned) => Effect.Effect<unknown>
  /** Called when the whole proof holds, and its pin is missing or is of other inputs. */
  readonly onProofPinned?: (pin: ProofPin) => Effect.Effect<unknown>
  /** Called at the end of a run in which slow rows held that had no current pin. */
  readonly onRowsPinned?: (pins: RowPins) => Effect.Effect<unknown>
}

export type Scale = Pick<SuiteOptions, "deep" | "requireTlc">

/** How much a check does of what can be done in any measure: in minutes, in CI, and in hours. */
export const scaled = <A>({ deep, requireTlc }: Scale, minutes: A, ci: A, hours: A): A =>
  deep ? hours : requireTlc ? ci : minutes
