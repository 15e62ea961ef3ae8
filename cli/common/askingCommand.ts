/** Commands that put one operation to a cluster: their flags, and what they do. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Flag from "effect/cli/Flag"
import type { ReadMode } from "../../src/client/ReadMode.ts"
import type { KeyOperation, Swap } from "../../src/kv/Map.ts"
import { ask, defaultTimeout, print } from "./asking.ts"
import type { AskingFlags } from "./asking.ts"
import { Ending } from "./Ending.ts"
import { defaultClusterFile } from "./localCluster.ts"
import { json } from "./results.ts"

export const flags = {
  servers: Flag.String("servers").pipe(
    Flag.withDescription(
      "client addresses of servers, HOST:PORT,...; a subset is enough, because servers redirect to the leader"
    ),
    Flag.optional
  ),
  cluster: Flag.String("cluster").pipe(
    Flag.withDescription(`cluster file, instead of --servers (default: ${defaultClusterFile})`),
    Flag.optional
  ),
  timeout: Flag.Finite("timeout").pipe(
    Flag.withDescription(`timeout in seconds, after which the outcome is unknown (default ${defaultTimeout})`),
    Flag.withDefault(defaultTimeout)
  ),
  json
}

interface Given {
  readonly servers: Option.Option<string>
  readonly cluster: Option.Option<string>
  readonly timeout: number
  readonly json: boolean
  readonly read?: Option.Option<ReadMode>
  readonly raw?: boolean
  readonly guard?: AskingFlags["guard"]
}

/** Asks, writes the answer and ends. */
export const askAndTell = Effect.fnUntraced(function*(operation: KeyOperation | Swap, { cluster, read = Option.none(), servers, ...given }: Given) {
  const { ending, message, output } = yield* ask(operation, {
    ...given,
    read: Option.getOrUndefined(read),
    cluster: Option.getOrUndefined(cluster),
    servers: Option.getOrUndefined(servers)
  })
  if (output !== undefined) print(output)
  if (ending !== undefined) return yield* new Ending({ ending, message })
})
