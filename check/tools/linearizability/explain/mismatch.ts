// Finds what the program of a `sequential` model returns for the blocked operation.
import { programOf } from "../history/programs.ts"
import type { Prefix } from "../history/Result.ts"
import { canonical } from "../history/Texts.ts"
import type { Json } from "../history/Texts.ts"
import type { Violation } from "./Violation.ts"

/** The output after the valid order `prefix`, if the model has a program and the recorded output differs. */
export const expectedOutput = (
  { blocked, history, model, operations, part }: Violation,
  prefix: Prefix | undefined
): Json | undefined => {
  const program = programOf(model)
  const x = operations[blocked]!
  if (program === undefined || prefix === undefined || x.return === null) return undefined
  // The order may already contain the blocked operation, with an output that was still unknown.
  const place = prefix.order.indexOf(part.rows[blocked]!)
  const before = place === -1 ? prefix.order : prefix.order.slice(0, place)
  const state = before.reduce<unknown>((s, row) => program.run(s, history.operation(row))[0], model.init)
  const [, output] = program.run(state, x)
  return canonical(output) === canonical(x.output) ? undefined : output
}
