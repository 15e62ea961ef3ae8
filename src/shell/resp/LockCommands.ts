/** Commands for a lock with a fencing token, for clients in any language. src/kv/Locks.ts has the locking rules. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { notDone } from "../../client/Gateway.ts"
import type { Refusal } from "../../client/Gateway.ts"
import { drawAfter, newTicket, noTokenText } from "../../client/Lock.ts"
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

/** The reply of an attempt; `undefined` if another client has changed the lock meanwhile. */
type Attempt = Effect.Effect<RespValue | undefined, Refusal>

/** The milliseconds until the command's deadline. */
type TimeLeft = () => number

/** The share of the remaining time that a draw may take. The rest is for the release of a ticket. */
const shareOfDraw = 3 / 4

const noToken = (name: string): RespValue => error(`ERR ${noTokenText(name)}`)

/** Draws a token for a lock that is free, or that has the owner's value `held`. */
const acquire = Effect.fnUntraced(function*(
  { gateway }: Surroundings,
  { ephemeral, name, owner, ttlMs }: LockRequest,
  held: string | null,
  greatest: string | null,
  left: TimeLeft
): Effect.fn.Return<RespValue | undefined, Refusal> {
  const draw = Effect.suspend(() => gateway.draw(epochKey(name), shareOfDraw * left()))
  const take = Effect.fnUntraced(function*(value: string | null) {
    const session = yield* drawAfter(greatest, draw)
    if (isForeign(greatest, session)) return noToken(name)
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

/**
 * Acquisitions of one free lock would only conflict, so a server runs one at a time. The other owners wait for it, and
 * get null if it succeeds.
 */
const oneAtATime = (
  { acquisitions }: Surroundings,
  { name, owner }: LockRequest,
  left: TimeLeft,
  acquisition: Attempt
): Attempt =>
  Effect.uninterruptibleMask((restore) => {
    const running = acquisitions.get(name)
    if (running !== undefined) {
      const reply = Effect.map(Deferred.await(running), (winner) => (winner ?? owner) === owner ? undefined : nil)
      return restore(Effect.timeoutOrElse(reply, { duration: left(), orElse: () => Effect.undefined }))
    }
    const winner = Deferred.makeUnsafe<string | undefined>()
    acquisitions.set(name, winner)
    return Effect.onExit(restore(acquisition), (exit) => {
      acquisitions.delete(name)
      return Deferred.succeed(winner, Exit.isSuccess(exit) && exit.value?.type === "integer" ? owner : undefined)
    })
  })

/** Renews or acquires the lock. A ticket has an owner too, so a retry finishes an acquisition that has broken off. */
const attempt = Effect.fnUntraced(function*(
  server: Surroundings,
  request: LockRequest,
  left: TimeLeft
): Effect.fn.Return<RespValue | undefined, Refusal> {
  const [{ gateway }, { ephemeral, name, owner, ttlMs }] = [server, request]
  const [held = null, greatest = null, record] = yield* gateway.read([name, tokenKey(name), ownerKey(name)], left())
  if (!isToken(greatest)) return noToken(name)
  if (held === null) return yield* oneAtATime(server, request, left, acquire(server, request, null, greatest, left))
  if (record !== ownerRecord(owner, held)) return nil
  if (isValid(name, held, ephemeral, greatest)) {
    const [epoch = null] = yield* gateway.read([epochKey(name)], left())
    if (isCurrent(Number(held), epochFrom(epoch)))
      return (yield* gateway.execute(Keep(name, owner, held, ttlMs), left())) ? integer(Number(held)) : undefined
  }
  return yield* acquire(server, request, held, greatest, left)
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
