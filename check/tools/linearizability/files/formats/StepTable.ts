// The steps of transactions from a file that has one step on each line and no events.
import type { Texts } from "../../history/Texts.ts"

/** The fields of a row. WRITES is 1 for a write and 0 for a read. */
export const KEY = 0
export const VALUE = 1
export const SESSION = 2
export const TRANSACTION = 3
export const WRITES = 4
export const LINE = 5
export const WIDTH = 6

export interface StepTable {
  /** One row of WIDTH integers for each step. A negative field `n` stands for value `~n` of `texts`. */
  readonly rows: Int32Array
  readonly texts: Texts
}
