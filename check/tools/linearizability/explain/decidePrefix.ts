// Decides a part as it was at some moment, when the replies of the calls in flight were still unknown.
//
// With `oneOf`, each such call multiplies the states: six calls on a pool of 16 connections leave 8,008. So those calls first
// keep the replies that they got later. An order with these replies is also one without them. But if there is no order, a
// wrong reply in flight may be the cause, and a correct call would be blamed. So the replies are then left out: each alone,
// and then all.
import type { Model } from "../history/Model.ts"
import type { Budget, Found, Part, Procedure } from "../history/Procedure.ts"
import { hasChoices } from "../history/programs.ts"
import { withWork } from "../procedures/work.ts"
import { decideWeakened } from "./weakening.ts"

/** `keepsReply` says which calls in flight had their replies. */
export type FoundInPrefix = Found & { readonly keepsReply?: ((i: number) => boolean) | undefined }

/** The calls in flight at `now` that got a reply later. */
export const inFlightAt = ({ answered, calls, returns }: Part, now: number): ReadonlyArray<number> =>
  calls.keys().filter((i) => calls[i]! <= now && returns[i]! > now && answered[i] === 1).toArray()

/** The first search may take `work`, and so may all further ones together. */
export const decidePrefix = (
  model: Model,
  procedure: Procedure,
  part: Part,
  budget: Budget,
  work: number,
  now: number
): FoundInPrefix => {
  const decide = (share: number, keepsReply?: (i: number) => boolean): FoundInPrefix => ({
    ...decideWeakened(procedure, part, withWork(budget, share * work), now, { keepsReply }),
    keepsReply
  })
  const inFlight = hasChoices(model) ? inFlightAt(part, now) : []
  if (inFlight.length === 0) return decide(1)
  const withAll = decide(1, () => true)
  if (withAll.verdict !== "illegal") return withAll
  for (const left of inFlight.length > 1 ? inFlight : []) {
    const withOthers = decide(1 / 2 / inFlight.length, (i) => i !== left)
    if (withOthers.verdict === "ok") return withOthers
  }
  const withNone = decide(1 / 2)
  return withNone.verdict === "unknown" ? withAll : withNone
}
