/** The check of a transaction's requests before they are encoded. A part may be longer than any string. */
import * as Effect from "effect/Effect"
import { operationProblem } from "../kv/Limits.ts"
import type { Limits } from "../kv/Limits.ts"
import type { Leader } from "./Leader.ts"

/** The same leader, except that a part of a transaction that no log entry can hold is refused without being sent. */
export const withinLimits = (leader: Leader, limits: Limits): Leader => ({
  ...leader,
  transact: (request, deadline) => {
    const trouble = "swap" in request ? operationProblem(request.swap, limits) : undefined
    return trouble === undefined
      ? leader.transact(request, deadline)
      : Effect.succeed({ reply: undefined, puts: 0, trouble, errorReply: trouble })
  }
})
