/** Commands for a lock with a fencing token, for clients in any language. src/kv/Locks.ts has the locking rules. */
import * as Effect from "effect/Effect"
import { notDone } from "../../client/Gateway.ts"
import type { Refusal } from "../../client/Gateway.ts"
import { newTicket, noTokenText } from "../../client/Lock.ts"
import { drawnFrom, epochFrom, epochKey, isCurrent, isForeign } from "../../kv/Epochs.ts"
import { exceeded, limitsFor } from "../../kv/Limits.ts"
import {
  fenceKey,
  Hold,
  isToken,
  isValid,
  Keep,
  needsTicket,
  Owned,
  ownerKey,
  ownerRecord,
  Release,
  Take,
  ticketOf,
  ticketTtl,
  tokenFor,
  tokenKey
} from "../../kv/Locks.ts"
import { alone, syntaxError, wrongNumber } from "./Command.ts"
import type { Command, Surroundings } from "./Command.ts"
import { parsePositiveTtlMs, units } from "./ttlArguments.ts"
import { error, integer, nil } from "../../wire/Resp.ts"
import type { RespValue } from "../../wire/Resp.ts"

interface LockRequest {
  readonly name: string
  readonly owner: string
  readonly ttlMs: number
  readonly ephemeral: boolean
}

/** A command whose ticket may stay behind has had an effect. */
const asUnknown = ({ message, reason = message }: Refusal): Refusal => ({
  _tag: "OutcomeUnknown",
  message: `outcome unknown: ${reason}`,
  reason
})

/**
 * Renews or acquires the lock; `undefined` if another client has changed it meanwhile. A ticket has an owner too, so a
 * retry finishes an acquisition that has broken off. `left` gives the milliseconds until the command's deadline.
 */
const attempt = Effect.fnUntraced(function*(
  { gateway }: Surroundings,
  { ephemeral, name, owner, ttlMs }: LockRequest,
  left: () => number
): Effect.fn.Return<RespValue | undefined, Refusal> {
  const noToken = error(`ERR ${noTokenText(name)}`)
  const [held = null, greatest = null, record] = yield* gateway.read([name, tokenKey(name), ownerKey(name)], left())
  if (!isToken(greatest)) return noToken
  if (held !== null && record !== ownerRecord(owner, held)) return nil
  if (held !== null && isValid(name, held, ephemeral, greatest)) {
    const [epoch = null] = yield* gateway.read([epochKey(name)], left())
    if (isCurrent(Number(held), epochFrom(epoch)))
      return (yield* gateway.execute(Keep(name, owner, held, ttlMs), left())) ? integer(Number(held)) : undefined
  }
  const take = Effect.fnUntraced(function*(value: string | null) {
    const session = yield* gateway.draw(epochKey(name), left())
    if (isForeign(greatest, session)) return noToken
    const token = tokenFor(drawnFrom(session), greatest)
    const swap = Take(name, value, greatest, token, fenceKey(name, ephemeral, greatest), ttlMs)
    return (yield* gateway.execute(Owned(name, owner, token, swap), left())) ? integer(token) : undefined
  })
  if (!needsTicket(held, greatest)) return yield* take(held)
  const ticket = yield* newTicket
  const isHeld = yield* gateway.execute(Owned(name, owner, ticket, Hold(name, ticket, ticketTtl(ttlMs))), left())
  if (!isHeld) return undefined
  return yield* Effect.catch(
    take(ticket),
    (refusal) =>
      Effect.matchEffect(gateway.execute(Release(name, ticket), left()), {
        onSuccess: () => Effect.fail(refusal),
        onFailure: () => Effect.fail(asUnknown(refusal))
      })
  )
})

const lock = Effect.fnUntraced(
  function*(server: Surroundings, request: LockRequest): Effect.fn.Return<RespValue, Refusal> {
    const deadline = server.now() + server.commandTimeout
    while (server.now() < deadline) {
      const reply = yield* attempt(server, request, () => Math.max(1, deadline - server.now()))
      if (reply !== undefined) return reply
    }
    return yield* Effect.fail(notDone("other clients keep changing the lock"))
  }
)

export const lockCommands: Readonly<Record<string, Command>> = {
  "LOCKSTEP.LOCK": {
    keys: [1, 1, 1],
    arity: -4,
    writes: true,
    role: "read-write",
    summary:
      "LOCKSTEP.LOCK key owner milliseconds [EPHEMERAL]: takes a lock, or keeps it for so long; its token, or null while somebody else has it.",
    example: ["lock", "owner", "10"],
    run: ([, key, owner, word, option, ...more], _, server) => {
      if (more.length > 0) return wrongNumber("lockstep.lock")
      if (option !== undefined && option.toUpperCase() !== "EPHEMERAL") return syntaxError
      const [name, ttlMs] = [key!, parsePositiveTtlMs(units.PX, word!, "lockstep.lock")]
      if (typeof ttlMs !== "number") return ttlMs
      // The keys and values that the lock adds must be within the limits too.
      const limits = limitsFor(server.limits)
      if (tokenKey(name).length > limits.key) return error(exceeded.key(limits))
      const longestRecord = ownerRecord(owner!, ticketOf(Number.MAX_SAFE_INTEGER))
      if (longestRecord.length > limits.value) return error(exceeded.grownValue(limits))
      return alone(lock(server, { name, owner: owner!, ttlMs, ephemeral: option !== undefined }))
    }
  }
}
