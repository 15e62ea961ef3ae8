/** Runs as plain lines, which can pass between threads and between versions of the rules. */
import type { Moment } from "../../models/scenarios/runner/Stepper.ts"
import type { Run } from "./Search.ts"

/** The run that ends at `moment`. */
export const runTo = (moment: Moment): Run => {
  const commands: Array<string> = []
  for (let at = moment; at.parent !== undefined; at = at.parent) commands.push(at.line)
  return { setup: moment.setup, commands: commands.reverse() }
}
