/**
 * The Lua scripts of client libraries for rate limits, counters and some locks. Each runs as a transaction of the
 * commands that it calls. Scripts are recognized by their tokens: see `Scripts.ts`.
 */
import { expiryCommands } from "./ExpiryCommands.ts"
import type { Limits } from "./Command.ts"
import { keyCommands } from "./KeyCommands.ts"
import { numberCommands } from "./NumberCommands.ts"
import type { View } from "./TransactionView.ts"
import { array, type Bytes, error, integer, nil, readInteger, type RespValue } from "../../wire/Resp.ts"

const commands = { ...keyCommands, ...numberCommands, ...expiryCommands }

/** As `redis.call`: an error ends the script. */
type Call = (...words: ReadonlyArray<Bytes>) => RespValue

export interface LibraryScript {
  /** The number of arguments besides the key. */
  readonly arguments: number
  /** The library overwrites the key after an error reply: see `scriptRefusals.ts`. */
  readonly overwritesAfterError?: true
  readonly does: (call: Call, key: Bytes, ...args: ReadonlyArray<Bytes>) => RespValue
}

class ScriptError extends Error {
  readonly answer: RespValue
  constructor(answer: RespValue) {
    super()
    this.answer = answer
  }
}

/** Runs the script on a view of the store: returns its reply and records its writes. */
export const runLibraryScript = (
  script: LibraryScript,
  view: View,
  limits: Limits,
  key: Bytes,
  args: ReadonlyArray<Bytes>
): RespValue => {
  const call: Call = (...words) => {
    const answer = commands[words[0]!]!.does!(words, view, limits)
    if (answer.type === "error") throw new ScriptError(answer)
    return answer
  }
  try {
    return script.does(call, key, ...args.slice(0, script.arguments))
  } catch (failure) {
    if (failure instanceof ScriptError) return failure.answer
    throw failure
  }
}

const numberOf = (answer: RespValue): number =>
  answer.type === "integer" || answer.type === "long" ? Number(answer.value) : NaN

/** A script's numeric argument. Lua also accepts other notations, which are refused here. */
const integerIn = (word: Bytes, least = -Infinity): number => {
  const n = readInteger(word)
  if (n === undefined || n < least) throw new ScriptError(error("ERR value is not an integer or out of range"))
  return n
}

const holds = (call: Call, key: Bytes, token: Bytes): boolean => {
  const held = call("GET", key)
  return held.type === "bulk" && held.value === token
}

/** rate-limiter-flexible: adds points to a window that began with the first points. */
const consume: LibraryScript = {
  arguments: 2,
  does: (call, key, points, seconds) => {
    call("SET", key, "0", "EX", seconds!, "NX")
    const consumed = call("INCRBY", key, points!)
    const left = call("PTTL", key)
    if (numberOf(left) !== -1) return array([consumed, left])
    call("EXPIRE", key, seconds!)
    return array([consumed, integer(1000 * Number(seconds))])
  }
}

/** rate-limit-redis: counts one hit. The window restarts when it expires and, with `isReset`, on every hit. */
const hit = (call: Call, key: Bytes, ttlMs: Bytes, isReset: boolean): RespValue => {
  const left = call("PTTL", key)
  if (numberOf(left) <= 0) {
    call("SET", key, "1", "PX", ttlMs)
    return array([integer(1), integer(Number(ttlMs))])
  }
  const hits = call("INCR", key)
  if (!isReset) return array([hits, left])
  call("PEXPIRE", key, ttlMs)
  return array([hits, integer(Number(ttlMs))])
}

/** redis-py: adds to the TTL of the caller's lock, or replaces the TTL unless the last argument is 0. */
const extend: LibraryScript = {
  arguments: 3,
  does: (call, key, token, milliseconds, replaces) => {
    const left = numberOf(call("PTTL", key))
    if (!holds(call, key, token!) || left < 0) return integer(0)
    const ttl = integerIn(milliseconds!) + (replaces === "0" ? left : 0)
    if (ttl > 0) call("PEXPIRE", key, `${ttl}`)
    return integer(1)
  }
}

/** Increments a key only if it exists. */
const incrementExisting: LibraryScript = {
  arguments: 1,
  does: (call, key, by) => call("GET", key).type === "null" ? nil : call("INCRBY", key, by!)
}

/** The known scripts, by fingerprint. The list is closed: see `Scripts.ts`. */
export const libraryScripts: ReadonlyMap<string, LibraryScript> = new Map<string, LibraryScript>([
  ["929af6b5d6bbcaa6809b36652641093dcda56a38", consume],
  ["25c3c60e3952eebe3191872eb4e947642502c4e0", {
    arguments: 1,
    does: (call, key, ttlMs) => hit(call, key, ttlMs!, false)
  }],
  ["c508b6f02c30c4b2b22146bdf4eb2bd49ec04691", {
    arguments: 2,
    does: (call, key, reset, ttlMs) => hit(call, key, ttlMs!, reset === "1")
  }],
  ["ac9716023b63afc9e096020120083f27bf028f6e", {
    arguments: 0,
    does: (call, key) => array([call("GET", key), call("PTTL", key)])
  }],
  // limits (PyPI): a fixed window.
  ["401a7cf754c29da17850c13a3ae3908cc09dfea0", {
    arguments: 2,
    does: (call, key, seconds, amount) => {
      const sum = call("INCRBY", key, amount!)
      if (numberOf(sum) === Number(amount)) call("EXPIRE", key, seconds!)
      return sum
    }
  }],
  // The documentation of go-redis.
  ["350853a41e3940b47f29a6d14b7e3792dd506b6e", incrementExisting],
  // django-redis: `incr` and `decr`, without and with `ignore_key_check`.
  ["b547dcb8ff8d81cffc47456a3d6d53498f815adc", { ...incrementExisting, overwritesAfterError: true }],
  ["42f906b2cfa5868b7f07deef39428ecebe04d1c6", {
    arguments: 1,
    overwritesAfterError: true,
    does: (call, key, by) => call("INCRBY", key, by!)
  }],
  ["dd83194a6cb2db0fcb18a15891cadafcc3653a9e", extend],
  // redsync: releases a lock, and distinguishes an expired lock from another owner's; extends or reacquires a lock.
  ["d4c2f7344baa4e058328158f12738c9f9d895a11", {
    arguments: 1,
    does: (call, key, token) => holds(call, key, token!) ? call("DEL", key) : integer(numberOf(call("EXISTS", key)) - 1)
  }],
  ["3fbda6690336b23d5563b916310efc5925882de2", {
    arguments: 2,
    does: (call, key, token, ttlMs) =>
      holds(call, key, token!)
        ? call("PEXPIRE", key, ttlMs!)
        : integer(call("SET", key, token!, "PX", ttlMs!, "NX").type === "null" ? 0 : 1)
  }],
  // redislock: returns a lock's TTL; acquires a lock that is free, or whose token has the caller's prefix.
  ["d4756acb785b4f73e29400ce367850ca539f3a10", {
    arguments: 1,
    does: (call, key, token) => holds(call, key, token!) ? call("PTTL", key) : integer(-3)
  }],
  ["12f495b3bae41c50bb1396875e343b985aa9c1dc", {
    arguments: 3,
    does: (call, key, token, length, ttlMs) => {
      const taken = call("SET", key, token!, "NX", "PX", ttlMs!)
      if (taken.type !== "null") return taken
      const prefix = integerIn(length!, 0)
      const begins = call("GETRANGE", key, "0", `${prefix - 1}`)
      return begins.type === "bulk" && begins.value === token!.slice(0, prefix)
        ? call("SET", key, token!, "PX", ttlMs!)
        : nil
    }
  }]
])
