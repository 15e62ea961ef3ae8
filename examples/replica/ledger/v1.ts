/** The first deployment of a ledger. A transfer returns its receipt, or `null` if the balance does not cover it. */
import * as HashMap from "effect/HashMap"
import * as Schema from "effect/Schema"
import { defineMachine } from "lockstep/replica"
import { Receipt, Transfer } from "./transfers.ts"

export const balanceOf = (name: string) => ({ accounts }: { readonly accounts: Record<string, number> }): number =>
  Object.hasOwn(accounts, name) ? accounts[name]! : 0

export const ledger = defineMachine({
  name: "ledger",
  version: 1,
  state: Schema.Struct({
    accounts: Schema.Record(Schema.String, Schema.Int),
    receipts: Schema.HashMap(Schema.Int, Receipt)
  }),
  command: Transfer,
  initial: { accounts: { ada: 1_000_000, grace: 1_000_000, alan: 1_000_000 }, receipts: HashMap.empty() },
  apply: (state, transfer, { index }) => {
    const { amount, from, to } = transfer
    const [sender, recipient] = [balanceOf(from)(state), balanceOf(to)(state)]
    if (from === to || sender < amount) return [state, null]
    const accounts = { ...state.accounts, [from]: sender - amount, [to]: recipient + amount }
    const receipt = { ...transfer, index, fee: 0 }
    return [{ accounts, receipts: HashMap.set(state.receipts, index, receipt) }, receipt]
  }
})
