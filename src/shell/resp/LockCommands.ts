/** Commands for a lock with a fencing token, for clients in any language. src/kv/Locks.ts has the locking rules. */
import { Claims, epochFrom, epochKey, isCurrent, tokenFloor } from "../../kv/Epochs.ts"
import { exceeded } from "../../kv/Limits.ts"
import {
  counterFloor,
  counterKey,
  countOf,
  ephemeralToken,
  isCount,
  isToken,
  Keep,
  Owned,
  TakeEphemeral,
  tokenAfter,
  tokenKey
} from "../../kv/Locks.ts"
import type { Swap } from "../../kv/Map.ts"
import { syntaxError, wrongNumber } from "./Command.ts"
import type { Command } from "./Command.ts"
import { parsePositiveTtlMs, units } from "./ttlArguments.ts"
import { onKeys } from "./defineKeyCommand.ts"
import type { View } from "./TransactionView.ts"
import { error, integer, nil } from "../../wire/Resp.ts"
import type { RespValue } from "../../wire/Resp.ts"

const maxTokenDigits = 16

/** Applies the swap if its conditions hold, and returns whether they did. */
const trySwap = (view: View, { from, lives = [], to }: Swap): boolean => {
  if (!from.map(([key, value]) => view.get(key) === value).every(Boolean)) return false
  for (const [key, value] of to) view.set(key, value)
  for (const [key, ttlMs] of lives) if (ttlMs !== null) view.last(key, ttlMs)
  return true
}

const noToken = (key: string): RespValue => error(`ERR ${key} has a value that is no token`)

const lockEphemeral = (view: View, name: string, owner: string, epoch: number, ttlMs: number): RespValue => {
  const held = view.get(name)
  if (held !== null) {
    if (!trySwap(view, Keep(name, owner, held, ttlMs))) return nil
    if (isCurrent(countOf(Number(held)), counterFloor(epoch))) return integer(Number(held))
  }
  const counter = counterKey(name)
  const count = view.get(counter)
  if (!isCount(count)) return noToken(counter)
  // An owner that has held the lock since before a restore gets a new token, as in `Claims`.
  view.set(name, null)
  const token = ephemeralToken(tokenAfter(tokenFloor(count, counterFloor(epoch))), epoch)
  return trySwap(view, Owned(name, owner, token, TakeEphemeral(name, count, token, ttlMs, counter), ttlMs))
    ? integer(token)
    : nil
}

export const lockCommands: Readonly<Record<string, Command>> = {
  "LOCKSTEP.LOCK": onKeys({
    keys: [1, 1, 1],
    arity: -4,
    writes: true,
    role: "read-write",
    summary:
      "LOCKSTEP.LOCK key owner milliseconds [EPHEMERAL]: takes a lock, or keeps it for so long; its token, or null while somebody else has it.",
    example: ["lock", "owner", "10"],
    does: ([, key, owner, word, option, ...more], view, limits) => {
      if (more.length > 0) return wrongNumber("lockstep.lock")
      if (option !== undefined && option.toUpperCase() !== "EPHEMERAL") return syntaxError
      const [name, ttlMs] = [key!, parsePositiveTtlMs(units.PX, word!, "lockstep.lock")]
      if (typeof ttlMs !== "number") return ttlMs
      // The keys and values that the lock adds must be within the limits too.
      if (tokenKey(name).length > limits.key) return error(exceeded.key(limits))
      if (maxTokenDigits + 1 + owner!.length > limits.value) return error(exceeded.grownValue(limits))
      const greatest = view.get(tokenKey(name))
      if (!isToken(greatest)) return noToken(tokenKey(name))
      const epoch = epochFrom(view.constant(epochKey(name)))
      if (option !== undefined && greatest === null) return lockEphemeral(view, name, owner!, epoch, ttlMs)
      const claim = Claims(name, owner!, greatest, epoch, ttlMs).find(({ swap }) => trySwap(view, swap))
      return claim === undefined ? nil : integer(claim.token)
    }
  })
}
