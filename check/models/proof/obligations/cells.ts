/** The constants of spec/proof/Swaps.tla and OneStore.tla that both sources share, and the trusted `executeAt`. */
import { anyFunction, asOpaque, isOverdue, lasting, noRow, objectOf, Opaque } from "../code/kv/index.ts"
import { and, described, eq, forall, not, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asFormula, asNumber, asTerm, field, fingerprint, nil } from "../symbolic/index.ts"
import type { Evaluator, Operator, Scope, Value } from "../symbolic/index.ts"
import { everything } from "./unknowns.ts"

export const nullCell: Term = asOpaque(nil)

/** No expiry time is never overdue. */
export const cellFacts: Term = and(not(eq(noRow, nullCell)), forall("Int", (time) => not(isOverdue(noRow, time))))

const partsOf = (cell: Operator): [Value, Value] => [field(cell(), "value"), field(cell(), "end")]

/** The swap of `Commit`. `none` is the source's empty list. */
export const writesOf = (none: Value, to: Value, lives: Value): Value =>
  objectOf({ op: word("swap"), from: none, to, lives })

/** Any result of `executeAt` that satisfies `IsExecuted`. `resultOf` gives an arbitrary result for each call. */
export const executedAt =
  (evaluator: Evaluator, resultOf: (call: Term, op: Value) => Value) =>
  (time: Value, ends: Value, data: Value, op: Value): Value => {
    const key = [asNumber(time), fingerprint(ends), fingerprint(data), asOpaque(op)]
    const isExecuted = (call: Term): Term =>
      asFormula(evaluator.call("IsExecuted", objectOf({ data, ends }), time, op, resultOf(call, op)))
    return resultOf(described("call", "Int", key, isExecuted), op)
  }

export const cellConstants: Scope = {
  Cells: () => everything(Opaque),
  Absent: () => noRow,
  Null: () => nullCell,
  AsCell: (end) => asOpaque(end!()),
  IsOverdue: (end, time) => isOverdue(asTerm(end!()), asNumber(time!())),
  Accepts: (op, key, cell) => anyFunction("Accepts", "Bool")([op!(), key!(), ...partsOf(cell!)]),
  Written: (op, key, value) => anyFunction("Written")([op!(), key!(), value!()]),
  EndAfter: (op, key, cell, time) => anyFunction("EndAfter")([op!(), key!(), ...partsOf(cell!), time!()]),
  Answers: (op, value, response) => anyFunction("Answers", "Bool")([op!(), value!(), response!()]),
  Lasting: (cell, time) => lasting(...partsOf(cell!), time!()),
  livesOf: (swap) => field(swap!(), "lives")
}
