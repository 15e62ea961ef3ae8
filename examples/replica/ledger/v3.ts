/** The third deployment charges a fee. Earlier transfers stay free, because `previous` replays them. */
import { defineMachine } from "lockstep/replica"
import { book, ledger as v2 } from "./v2.ts"

export { balanceOf, balanceOf as previousBalanceOf } from "./v2.ts"

export const ledger = defineMachine({
  ...v2,
  version: 3,
  // The state keeps its form, so this version needs no `migrate`.
  previous: v2,
  apply: (state, transfer, { index }) => book(state, { ...transfer, index, fee: 1 })
})
