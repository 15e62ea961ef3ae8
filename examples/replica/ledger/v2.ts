/** Version 2 replaces the Record `accounts` with the HashMap `balances`. `v2FromV1.ts` deploys it. */
import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { defineMachine } from "lockstep/replica"
import { Receipt, Transfer } from "./transfers.ts"

const State = Schema.Struct({
  balances: Schema.HashMap(Schema.String, Schema.Int),
  receipts: Schema.HashMap(Schema.Int, Receipt)
})
type State = typeof State.Type

export const balanceOf = (name: string) => ({ balances }: State): number =>
  Option.getOrElse(HashMap.get(balances, name), () => 0)

/** Moves the amount, and takes the fee from the sender. */
export const book = (state: State, receipt: Receipt): readonly [State, Receipt | null] => {
  const { amount, fee, from, index, to } = receipt
  const [sender, recipient] = [balanceOf(from)(state), balanceOf(to)(state)]
  if (from === to || sender < amount + fee) return [state, null]
  const balances = HashMap.set(HashMap.set(state.balances, from, sender - amount - fee), to, recipient + amount)
  return [{ balances, receipts: HashMap.set(state.receipts, index, receipt) }, receipt]
}

export const ledger = defineMachine({
  name: "ledger",
  version: 2,
  state: State,
  command: Transfer,
  initial: {
    balances: HashMap.make(["ada", 1_000_000], ["grace", 1_000_000], ["alan", 1_000_000]),
    receipts: HashMap.empty()
  },
  apply: (state, transfer, { index }) => book(state, { ...transfer, index, fee: 0 })
})
