/** The command and the result that all versions of the ledger share. */
import * as Schema from "effect/Schema"

export const Transfer = Schema.Struct({
  from: Schema.String,
  to: Schema.String,
  amount: Schema.Int.check(Schema.isGreaterThan(0))
})
export type Transfer = typeof Transfer.Type

/** The index of its log entry identifies a transfer. */
export const Receipt = Schema.Struct({ ...Transfer.fields, index: Schema.Int, fee: Schema.Int })
export type Receipt = typeof Receipt.Type
