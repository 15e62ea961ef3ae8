/** The machine that `applyOn` gets as an argument. */
import { and, eq, symbol } from "../../logic/index.ts"
import { field } from "../../symbolic/index.ts"
import type { Operator } from "../../symbolic/index.ts"
import { Contents, objectOf, toTerm, toValue } from "./data.ts"
import type { Callable } from "./data.ts"
import { fromCode } from "./states.ts"

/** Any function of a state's time, data and expiry times, and of an operation. */
export const anyMachine: Operator = (kv, operation) => {
  const args = [...["time", "data", "ends"].map((name) => toTerm(field(kv(), name))), toTerm(operation())]
  return objectOf({
    data: symbol("machine.data", args, Contents),
    ends: symbol("machine.ends", args, Contents),
    response: symbol("machine.response", args, "Id")
  })
}

/** A machine of the specification, as the code calls it. It may leave out expiry times that it does not change. */
export const machineInCode = (machine: Operator): Callable => ([state, operation], decide) => {
  const kv = fromCode(state)
  const done = machine(() => kv, () => toValue(operation))
  const keepsEnds = eq(toTerm(field(done, "ends")), toTerm(field(kv, "ends")))
  const isAbsent = and(keepsEnds, symbol("machine.omitsEnds", [], "Bool"))
  return decide(isAbsent) ? objectOf({ data: field(done, "data"), response: field(done, "response") }) : done
}
