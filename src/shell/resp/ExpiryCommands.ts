/**
 * Redis commands for key expiry. Keys expire by log time, at the same entry on all servers, so a client is told a TTL
 * and not a deadline. The server that receives a command converts absolute timestamps to TTLs.
 */
import * as Effect from "effect/Effect"
import type { Refusal } from "../../client/Gateway.ts"
import { alone, type Command, syntaxError } from "./Command.ts"
import { parsePositiveTtlMs, parseTtlMs, type Unit, units } from "./ttlArguments.ts"
import { onKeys } from "./defineKeyCommand.ts"
import { bulk, type Bytes, error, integer, nil, type RespValue } from "../../wire/Resp.ts"
import type { View } from "./TransactionView.ts"

const yesOrNo = (is: boolean): RespValue => integer(is ? 1 : 0)

const singleKey = { keys: [1, 1, 1] } as const

/** Sets the TTL of an existing key. A TTL that is not positive deletes the key. */
const setTtl = (view: View, key: Bytes, ttl: number): void => {
  if (ttl > 0) view.last(key, ttl)
  else view.set(key, null)
}

/** The conditions of EXPIRE: whether a key with the remaining TTL `left` (null: no expiry) gets the new TTL. */
const conditions: Readonly<Record<string, (left: number | null, ttl: number) => boolean>> = {
  NX: (left) => left === null,
  XX: (left) => left !== null,
  GT: (left, ttl) => left !== null && ttl > left,
  LT: (left, ttl) => left === null || ttl < left
}

/** The Redis error for invalid options of EXPIRE and its variants, if there is one. */
const wrongConditions = (names: ReadonlyArray<string>): RespValue | undefined => {
  const unknown = names.find((name) => !Object.hasOwn(conditions, name))
  if (unknown !== undefined) return error(`ERR Unsupported option ${unknown}`)
  if (names.includes("NX") && names.some((name) => name !== "NX"))
    return error("ERR NX and XX, GT or LT options at the same time are not compatible")
  return names.includes("GT") && names.includes("LT")
    ? error("ERR GT and LT options at the same time are not compatible")
    : undefined
}

const expire = (name: string, unit: Unit, exampleTime: string, summary: string): Command => {
  /** Parses the TTL and the conditions, or returns an error reply. */
  const read = (
    [, , word, ...options]: ReadonlyArray<Bytes>
  ): { readonly ttl: number; readonly names: ReadonlyArray<string> } | RespValue => {
    const names = options.map((option) => option.toUpperCase())
    const ttl = wrongConditions(names) ?? parseTtlMs(unit, word!, name)
    return typeof ttl === "number" ? { ttl, names } : ttl
  }
  const does: Command["does"] = (words, view) => {
    const asked = read(words)
    if ("type" in asked) return asked
    const { ttl, names } = asked
    const key = words[1]!
    const left = names.length === 0 ? null : view.left(key)
    if (view.get(key) === null || !names.every((condition) => conditions[condition]!(left, ttl))) return yesOrNo(false)
    setTtl(view, key, ttl)
    return yesOrNo(true)
  }
  return onKeys({
    ...singleKey,
    arity: -3,
    writes: true,
    role: "read-write",
    summary,
    example: ["k", exampleTime],
    does,
    run: (words, _, server) => {
      const asked = read(words)
      if ("type" in asked) return asked
      const { ttl, names } = asked
      const key = words[1]!
      if (names.length > 0)
        return alone(server.turns.take({ keys: [key], weight: 0, run: (view) => does(words, view, server.limits) }))
      const operation = ttl > 0
        ? { op: "swap", from: [], to: [], lives: [[key, ttl]] } as const
        : { op: "delete", key } as const
      return alone(Effect.map(server.gateway.execute(operation) as Effect.Effect<boolean, Refusal>, yesOrNo))
    }
  })
}

/** A command that reports a key's expiry. As in Redis, -1 means no expiry, and -2 means no such key. */
const telling = (summary: string, tell: (milliseconds: number) => number): Command =>
  onKeys({
    ...singleKey,
    arity: 2,
    readsExpiryTimes: true,
    role: "read-only",
    summary,
    example: ["k"],
    does: ([, key], view) => {
      const left = view.left(key!)
      return integer(view.get(key!) === null ? -2 : left === null ? -1 : tell(left))
    }
  })

const inSeconds = (milliseconds: number): number => Math.floor((milliseconds + 500) / 1000)

export const expiryCommands: Readonly<Record<string, Command>> = {
  EXPIRE: expire(
    "expire",
    units.EX,
    "1",
    "EXPIRE key seconds [NX | XX | GT | LT]: a key lasts so long from now on; 1, or 0 when it is absent or has another end."
  ),
  PEXPIRE: expire("pexpire", units.PX, "1", "The same in milliseconds."),
  EXPIREAT: expire("expireat", units.EXAT, "4102444800", "The same until a moment, in seconds since 1970."),
  PEXPIREAT: expire("pexpireat", units.PXAT, "4102444800000", "The same in milliseconds."),

  TTL: telling("How many seconds a key has left; -1: it lasts for ever, -2: it is absent.", inSeconds),
  PTTL: telling("The same in milliseconds.", (left) => left),
  EXPIRETIME: telling(
    "When a key ends, in seconds since 1970; -1: it lasts for ever, -2: it is absent.",
    (left) => inSeconds(Date.now() + left)
  ),
  PEXPIRETIME: telling("The same in milliseconds.", (left) => Date.now() + left),

  PERSIST: onKeys({
    ...singleKey,
    arity: 2,
    writes: true,
    role: "read-write",
    summary: "A key lasts for ever; 1, or 0 when it did or is absent.",
    example: ["k"],
    does: ([, key], view) => {
      const left = view.left(key!)
      const value = view.get(key!)
      if (left !== null) view.set(key!, value)
      return yesOrNo(left !== null)
    }
  }),

  SETEX: onKeys({
    ...singleKey,
    arity: 4,
    writes: true,
    role: "read-write",
    summary: "SETEX key seconds value: gives a value that lasts so long.",
    example: ["k", "7", "1"],
    does: ([, key, word, value], view) => setFor(units.EX, "setex", view, key!, word!, value!)
  }),

  PSETEX: onKeys({
    ...singleKey,
    arity: 4,
    writes: true,
    role: "read-write",
    summary: "PSETEX key milliseconds value: the same.",
    example: ["k", "7", "1"],
    does: ([, key, word, value], view) => setFor(units.PX, "psetex", view, key!, word!, value!)
  }),

  GETEX: onKeys({
    ...singleKey,
    arity: -2,
    writes: true,
    role: "read-write",
    summary:
      "GETEX key [EX seconds | PX milliseconds | EXAT moment | PXAT moment | PERSIST]: the value, which lasts so long from now on.",
    example: ["k", "PX", "100"],
    does: ([, key, option, word, ...more], view) => {
      const value = view.get(key!)
      if (option !== undefined) {
        const name = option.toUpperCase()
        const isPersist = name === "PERSIST" && word === undefined
        if (!isPersist && (!Object.hasOwn(units, name) || word === undefined || more.length > 0)) return syntaxError
        if (value === null) return nil
        const ttl = isPersist ? undefined : parsePositiveTtlMs(units[name as keyof typeof units], word!, "getex")
        if (typeof ttl === "object") return ttl
        if (ttl !== undefined) setTtl(view, key!, ttl)
        else if (view.left(key!) !== null) view.set(key!, value)
      }
      return value === null ? nil : bulk(value)
    }
  })
}

const setFor = (unit: Unit, name: string, view: View, key: Bytes, word: Bytes, value: Bytes): RespValue => {
  const ttl = parsePositiveTtlMs(unit, word, name)
  if (typeof ttl !== "number") return ttl
  view.set(key, value, ttl)
  return { type: "simple", text: "OK" }
}
