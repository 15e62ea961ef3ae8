/** The keys that an applied entry has written. The rule for a command is `WrittenBy`. Expiry is no write. */
import { requestIn } from "../../kv/Encoding.ts"
import type { Swap } from "../../kv/Map.ts"
import type { KV, Reply, Request } from "../../kv/Sessions.ts"
import * as Table from "../../kv/Table.ts"
import { WrittenBy, WrittenBySwap } from "../../kv/WatchedKeys.ts"
import type { Shard } from "../../shards/Configs.ts"
import { decodeRequest } from "../../shards/Encoding.ts"
import type { Content } from "../../shards/Group.ts"
import type { TransactionRequest } from "../../shards/Intents.ts"
import { EmptyLedger } from "../../shards/Ledger.ts"
import type { GroupReply, GroupState } from "../../shards/Machine.ts"
import type { AppliedEntry } from "../replica/Replicated.ts"

/** A list of keys, or a test if the entry concerns a whole store or shard. Without shards, `shard` is 0. */
export type Written = ReadonlyArray<string> | ((key: string, shard: Shard) => boolean)

const byRequest = (before: KV, request: Request, reply: Reply): Written =>
  request.type === "command" ? WrittenBy(before, request, reply) : []

export const writtenInStore = ({ before, entry, reply }: AppliedEntry<KV, Reply>): Written =>
  reply?.status === "OK" ? byRequest(before, requestIn(entry)!.request, reply) : []

/** A `decide` or a `commit` writes, unless it is a retry or fails. Only a write changes the ledger's versions. */
const byTransaction = (before: Content, request: TransactionRequest, after: Content): Written => {
  const { intents, versions } = before.ledger ?? EmptyLedger
  if (versions === after.ledger!.versions) return []
  const { lives = [], to = [] }: Partial<Swap> = request.type === "decide"
    ? request.swap
    : request.type === "commit"
    ? Table.get(intents, request.id) ?? {}
    : {}
  return WrittenBySwap({ op: "swap", from: [], to, lives })
}

/** Another group may write the keys of a shard that has left, so all of those count as written. */
export const writtenInGroup = ({ before, entry, reply, state }: AppliedEntry<GroupState, GroupReply>): Written => {
  if (before.config !== state.config) return (_, shard) => Table.get(state.shards, shard) === undefined
  if (reply?.status !== "OK" && reply?.status !== "VOTED") return []
  const { request } = decodeRequest(entry.value)!
  if (request.type !== "serve" && request.type !== "transact") return []
  const content = Table.get(before.shards, request.shard)!
  return request.type === "serve"
    ? byRequest(content.kv, request.request, reply as Reply)
    : byTransaction(content, request.request, Table.get(state.shards, request.shard)!)
}
