/**
 * The service through which a server serves its clients: the local replica or, in a sharded cluster, the group that
 * owns the shard.
 */
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import type { KV, Request } from "../kv/Sessions.ts"
import type { ServerId } from "../raft/Server.ts"
import type { Shard } from "../shards/Configs.ts"
import type { TransactionRequest, Vote } from "../shards/Intents.ts"
import type { InternalReadMode } from "./ReadMode.ts"
import type { Answer, Values } from "./Servers.ts"

/**
 * All values and expiry times, and the server's reading of log time. Keys that are overdue by that reading are
 * included.
 */
export type WholeMap = Pick<KV, "data" | "ends" | "time">

export class Frontend extends Context.Service<Frontend, {
  readonly id: ServerId
  /** The number of shards; absent: the cluster is not sharded. */
  readonly shards?: number
  /** Whether keys with the same hash tag are in the same shard (`tagOf`). */
  readonly hashTags?: boolean
  /**
   * Submits a request to this server, which replies within `timeoutMs` if that is given. `shard` is the request's
   * shard: required in a sharded cluster, and absent otherwise.
   */
  readonly ask: (request: Request, timeoutMs?: number, shard?: Shard) => Effect.Effect<Answer>
  /** Submits a transaction coordinator's request, like `ask`. Absent: the cluster is not sharded. */
  readonly transact?: (
    request: TransactionRequest,
    timeoutMs: number | undefined,
    shard: Shard
  ) => Effect.Effect<Answer<Vote>>
  /**
   * Reads these keys without a log entry. The reply takes at most about one election timeout. `shard` is the keys'
   * shard, as for `ask`. Absent: reads go through the log.
   */
  readonly look?: (keys: ReadonlyArray<string>, mode: InternalReadMode, shard?: Shard) => Effect.Effect<Answer<Values>>
  /**
   * `look` without a fiber, which costs as much as the rest of a read. If the callback gets `undefined`, the caller
   * falls back to `look`.
   */
  readonly glanceAt?: (
    keys: ReadonlyArray<string>,
    mode: InternalReadMode,
    callback: (values: Values | undefined) => void,
    shard?: Shard
  ) => void
  /** Reads the whole store atomically, without a log entry. Absent: the cluster is sharded. */
  readonly map?: Effect.Effect<Answer<WholeMap>>
}>()("lockstep/client/Front") {}

/** @deprecated Use `Frontend`. */
export const Front: typeof Frontend = Frontend
/** @deprecated Use `Frontend`. */
export type Front = Frontend
