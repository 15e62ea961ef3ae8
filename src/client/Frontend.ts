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

/** All values and expiry times, and the server's reading of log time. Keys that are overdue by that reading are included. */
export type WholeMap = Pick<KV, "data" | "ends" | "time">

export class Front extends Context.Service<Front, {
  readonly id: ServerId
  /** How many there are; absent: the map isn't shared out. */
  readonly shards?: number
  /** Whether keys with the same hash tag are in one (`tagOf`). */
  readonly hashTags?: boolean
  /**
   * Puts a request to this server, which answers within `patience` milliseconds, if that is given. `shard`: whose request it is;
   * each has one if there are shards, and none has otherwise.
   */
  readonly ask: (request: Request, patience?: number, shard?: Shard) => Effect.Effect<Answer>
  /** The same for a coordinator's request. Not there: there are no shards. */
  readonly transact?: (request: TransactionRequest, patience: number | undefined, shard: Shard) => Effect.Effect<Answer<Vote>>
  /**
   * What these keys have, without an entry of the log; answered after an election timeout at the latest, or little more. `shard`: whose
   * keys they are, as with `ask`. Not there: reads are requests.
   */
  readonly look?: (keys: ReadonlyArray<string>, mode: InternalReadMode, shard?: Shard) => Effect.Effect<Answer<Values>>
  /** The same without a fiber, which costs as much as the rest of a read; `undefined`: `look` knows more. */
  readonly glanceAt?: (keys: ReadonlyArray<string>, mode: InternalReadMode, tell: (values: Values | undefined) => void, shard?: Shard) => void
  /** The whole map at one moment, without an entry of the log. Not there: groups share it out. */
  readonly map?: Effect.Effect<Answer<WholeMap>>
}>()("lockstep/client/Front") {}
