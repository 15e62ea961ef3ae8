/** Random calls of the rules of locks. These rules have no state. */
import * as Locks from "../../../src/kv/Locks.ts"
import { InitKV } from "../../../src/kv/Sessions.ts"
import { unixMs } from "./Draw.ts"
import type { Draw } from "./Draw.ts"
import { anyKey, requestFor, swapFor } from "./requests.ts"
import { plain, rulesOf } from "./Rules.ts"
import type { Caller } from "./Rules.ts"

export const runLocks = (caller: Caller, draw: Draw): void => {
  const rules = rulesOf(caller, { module: "LockRules", constants: {} }, Locks, {
    tokenFor: [[plain], plain],
    isNumbered: [[plain], plain],
    Numbered: [[plain, plain], plain],
    Guarded: [[plain, plain, plain], plain],
    Renew: [[plain, plain, plain], plain],
    Release: [[plain, plain], plain]
  })
  // The operator `tokenFor` spells out numbers below 10,000.
  for (const limit of [2, 10, 100, 1000, 9990]) {
    const [name, number, request] = [anyKey(draw), draw.near(limit), requestFor(draw, InitKV, [1])]
    const token = rules.tokenFor(number)
    rules.isNumbered(request)
    rules.Numbered({ time: unixMs, request }, number)
    rules.Guarded(name, token, swapFor(draw, InitKV, () => anyKey(draw)))
    rules.Renew(name, token, draw.between(1, 60_000))
    rules.Release(name, token)
  }
}
