/**
 * The service through which a server serves its clients: the local replica or, in a sharded cluster, the group that
 * owns the shard.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type { KV, Request } from "../kv/Sessions.ts"
import type { ServerId } from "../raft/Server.ts"
import type { Shard } from "../shards/Configs.ts"
import type { TransactionRequest, Vote } from "../shards/Intents.ts"
import type { InternalReadMode } from "./ReadMode.ts"
import type { Answer, Values } from "./Servers.ts"
import type { Watch } from "./WatchEvents.ts"

/**
 * All values and expiry times, and the server's reading of log time. Keys that are overdue by that reading are
 * included.
 */
export type WholeMap = Pick<KV, "data" | "ends" | "time">

/** The values or, if the server does not have them at hand, an effect that gives its answer. */
export type ReadResult = Values | Effect.Effect<Answer<Values>>

export const isValues = (result: ReadResult): result is Values => Array.isArray(result)

/** A read calls back, because a fiber would cost as much as the rest of the read. */
export type ReadKeys<S = Shard | undefined> = (
  keys: ReadonlyArray<string>,
  mode: InternalReadMode,
  shard: S,
  callback: (result: ReadResult) => void
) => void

/** The read as an effect. */
export const readAnswer = <S>(
  read: ReadKeys<S>,
  keys: ReadonlyArray<string>,
  mode: InternalReadMode,
  shard: S
): Effect.Effect<Answer<Values>> =>
  Effect.callback((resume) =>
    read(keys, mode, shard, (result) => {
      resume(isValues(result) ? Effect.succeed({ type: "replied", reply: result }) : result)
    })
  )

export class Front extends Context.Service<Front, {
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
  readonly read?: ReadKeys
  /** The holds of Redis's WATCH in this process. A read in the mode `track ID` needs an open one. */
  readonly holds?: { readonly open: (id: string) => boolean; readonly release: (id: string) => void }
  /** Reads the whole store atomically, without a log entry. Absent: the cluster is sharded. */
  readonly map?: Effect.Effect<Answer<WholeMap>>
  /** Sends the keys under a prefix, and then their changes. Absent: this server offers no watches. */
  readonly watch?: Watch
}>()("lockstep/client/Front") {}
