/**
 * The encoding of a transaction request as the arguments of LOCKSTEP.TXN that follow the shard.
 * `swapArguments.ts` defines `<swap>`.
 *
 *     prepare <id> <session> <seq> <timeout ms> <swap>...
 *     decide <id> <shard>,<shard>... <swap>...
 *     settle|commit|abort|forget <id>
 *     convert
 */
import type { TransactionRequest } from "../shards/Intents.ts"
import { readInteger } from "../wire/Resp.ts"
import type { Bytes } from "../wire/Resp.ts"
import { swapIn, swapArguments } from "./swapArguments.ts"

export const transactionArguments = (
  request: TransactionRequest,
  toBytes: (text: string) => Bytes
): ReadonlyArray<Bytes> => {
  if (request.type === "convert") return [request.type]
  const head = [request.type, toBytes(request.id)]
  if (request.type === "decide")
    return [...head, request.participants.join(","), ...swapArguments(request.swap, toBytes)]
  if (request.type !== "prepare") return head
  const { slot, swap, timeoutMs } = request
  return [...head, `${slot.session}`, `${slot.seq}`, `${timeoutMs}`, ...swapArguments(swap, toBytes)]
}

/** Parses positive integers; `undefined` if any argument is not one. */
const positives = (args: ReadonlyArray<Bytes>): ReadonlyArray<number> | undefined => {
  const numbers = args.map((arg) => readInteger(arg) ?? 0)
  return numbers.every((n) => n >= 1) ? numbers : undefined
}

/** Parses a request from these arguments; `undefined` if they are malformed. */
export const transactionIn = ([name, id, ...rest]: ReadonlyArray<Bytes>): TransactionRequest | undefined => {
  const type = name?.toLowerCase()
  if (id === undefined) return type === "convert" ? { type } : undefined
  switch (type) {
    case "prepare": {
      const [[session, seq, timeoutMs] = [], swap] = [positives(rest.slice(0, 3)), swapIn(rest.slice(3))]
      return timeoutMs === undefined
        ? undefined
        : swap && { type, id, slot: { session: session!, seq: seq! }, swap, timeoutMs }
    }
    case "decide": {
      const [participants, swap] = [positives((rest[0] ?? "").split(",")), swapIn(rest.slice(1))]
      return participants && swap && { type, id, swap, participants }
    }
    case "settle":
    case "commit":
    case "abort":
    case "forget":
      return rest.length === 0 ? { type, id } : undefined
    default:
      return undefined
  }
}
