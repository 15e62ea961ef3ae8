/** The checks that LOCKSTEP.TXN makes before a request may enter the log. */
import { exceeded, isDuration, maxTransactionIdLength, numberProblem } from "../../kv/Limits.ts"
import { keysOf } from "../../kv/Map.ts"
import type { Shard } from "../../shards/Configs.ts"
import type { TransactionRequest } from "../../shards/Intents.ts"
import { homeOf } from "../../shards/Ledger.ts"
import { isReserved } from "../../shards/LegacyLocks.ts"
import { shardOfKeys } from "./Command.ts"
import type { Surroundings } from "./Command.ts"

/** The error for a request that this shard must not take; `undefined`: there is none. */
export const transactionProblem = (
  request: TransactionRequest,
  shard: Shard,
  { front, limits }: Surroundings
): string | undefined => {
  if (request.type === "convert") return undefined
  const exists = (s: Shard): boolean => s >= 1 && s <= front.shards!
  const home = homeOf(request.id)
  if (request.id.length > maxTransactionIdLength || !exists(home))
    return "ERR the transaction's id does not begin with a shard"
  if (request.type === "decide" && !request.participants.every(exists)) return "ERR a participant is no shard"
  if (request.type === "decide" && request.participants.length > front.shards!)
    return "ERR more participants than shards"
  if (request.type === "prepare" && !isDuration(request.timeoutMs)) return exceeded.duration
  const isForHome = request.type === "decide" || request.type === "settle" || request.type === "forget"
  if (isForHome && home !== shard) return `ERR the transaction's home is shard ${home}`
  if (!("swap" in request)) return undefined
  const keys = keysOf(request.swap)
  if (keys.some((key) => key.length > limits.key)) return exceeded.key(limits)
  if (keys.some(isReserved)) return "ERR names of locks between shards are the servers' own"
  const isHere = keys.length > 0 && shardOfKeys(keys, front) === shard
  return isHere ? numberProblem(request.swap) : `CROSSSLOT the keys are not those of shard ${shard}`
}
