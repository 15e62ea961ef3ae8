// What the wording of a violation starts from. Operations are numbered as in their part.
import type { History, Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Part } from "../history/Procedure.ts"

/** A part that stopped being linearizable with the return of operation `blocked`. */
export interface Violation {
  readonly history: History
  readonly model: Model
  readonly part: Part
  readonly operations: ReadonlyArray<Operation>
  readonly isRead: ReadonlyArray<boolean>
  readonly blocked: number
}
