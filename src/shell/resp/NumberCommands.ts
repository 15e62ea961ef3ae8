/** Redis commands on numeric values. */
import * as Effect from "effect/Effect"
import type { Refusal } from "../../client/Gateway.ts"
import { exceeded } from "../../kv/Limits.ts"
import { numberIn } from "../../kv/Map.ts"
import { alone, type Command } from "./Command.ts"
import * as LongDouble from "./LongDouble.ts"
import { onKeys } from "./defineKeyCommand.ts"
import { bulk, type Bytes, error, integer, type RespValue } from "../../wire/Resp.ts"
import type { View } from "./TransactionView.ts"

const notInteger = error("ERR value is not an integer or out of range")

const integerReply = (n: bigint): RespValue =>
  Number.isSafeInteger(Number(n)) ? integer(Number(n)) : { type: "long", value: n }

const add = (view: View, key: Bytes, by: bigint | null): RespValue => {
  const before = numberIn(view.get(key))
  if (before === null || by === null) return notInteger
  const after = before + by
  if (numberIn(`${after}`) === null) return error("ERR increment or decrement would overflow")
  view.set(key, `${after}`, null)
  return integerReply(after)
}

/**
 * A command that increments with the store's `add` operation. If that operation has no effect, the command falls back
 * to an optimistic job, which reports the cause.
 */
const incrementCommand = (arity: 2 | 3, summary: string, byOf: (word: Bytes | undefined) => bigint | null): Command =>
  onKeys({
    keys: [1, 1, 1],
    writes: true,
    arity,
    role: "read-write",
    summary,
    example: arity === 2 ? ["k"] : ["k", "1"],
    does: ([, key, word], view) => add(view, key!, byOf(word)),
    run: ([, key, word], _, { commandTimeout, gateway, now, turns }) => {
      const by = byOf(word)
      if (by === null) return notInteger
      const deadline = now() + commandTimeout
      const fallback = (): Effect.Effect<RespValue, Refusal> =>
        turns.take({ keys: [key!], weight: 0, run: (view) => add(view, key!, by) }, deadline - now())
      const sum = gateway.execute({ op: "add", key: key!, value: `${by}` }) as Effect.Effect<string | null, Refusal>
      return alone(Effect.flatMap(
        sum,
        (found) => found === null ? fallback() : Effect.succeed(integerReply(BigInt(found)))
      ))
    }
  })

/** Negates a number. The smallest 64-bit integer has no negation. */
const negative = (n: bigint | null): bigint | null => n === null ? null : numberIn(`${-n}`)

const singleKeyWrite = { keys: [1, 1, 1], writes: true } as const

export const numberCommands: Readonly<Record<string, Command>> = {
  INCR: incrementCommand(2, "Adds 1; the new number.", () => 1n),
  DECR: incrementCommand(2, "Takes 1 away; the new number.", () => -1n),
  INCRBY: incrementCommand(3, "Adds a number; the new one.", (word) => numberIn(word!)),
  DECRBY: incrementCommand(3, "Takes a number away; the new one.", (word) => negative(numberIn(word!))),
  INCRBYFLOAT: onKeys({
    ...singleKeyWrite,
    arity: 3,
    role: "read-write",
    summary: "Adds a number with a fraction; the new one.",
    example: ["k", "1"],
    does: ([, key, by], view, limits) => {
      const [before, more] = [LongDouble.parse(view.get(key!) ?? "0"), LongDouble.parse(by!)]
      if (before === undefined || more === undefined) return error("ERR value is not a valid float")
      const sum = LongDouble.add(before, more)
      if (sum === undefined) return error("ERR increment would produce NaN or Infinity")
      const text = LongDouble.format(sum)
      if (text.length > limits.value) return error(exceeded.grownValue(limits))
      view.set(key!, text, null)
      return bulk(text)
    }
  })
}
