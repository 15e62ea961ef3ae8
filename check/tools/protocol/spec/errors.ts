/** The failures of a `Spec`, beside `ProtocolError` itself. */
import { ProtocolError } from "../values/index.ts"

export { ToolMissing } from "../../tlc/ToolMissing.ts"

/** TLC could not evaluate an expression, or an `Assert` failed. The `Spec` remains usable. */
export class EvaluationError extends ProtocolError {
  /** The number of the state whose steps were being evaluated; undefined for an assumption or the initial states. */
  readonly state: number | undefined

  constructor(message: string, state: number | undefined) {
    super(message)
    this.state = state
  }
}
