/** The second deployment. Delete this file and `v1.ts` once `node.canDeletePrevious()` is true. */
import * as HashMap from "effect/HashMap"
import { defineMachine } from "lockstep/replica"
import { ledger as v1 } from "./v1.ts"
import { ledger as v2 } from "./v2.ts"

export { balanceOf as previousBalanceOf } from "./v1.ts"
export { balanceOf } from "./v2.ts"

export const ledger = defineMachine({
  ...v2,
  previous: v1,
  migrate: ({ accounts, receipts }) => ({ balances: HashMap.fromIterable(Object.entries(accounts)), receipts })
})
