/** What the tests of locks share: both kinds of fake clusters, on virtual time. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type { Servers } from "../../../src/client/Servers.ts"
import * as Table from "../../../src/kv/Table.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"
import { ShardedServers } from "./ShardedServers.ts"

export type FakeServers = ScriptedServers | ShardedServers

export const clusterKinds: Array<[kind: string, make: () => FakeServers]> = [
  ["without shards", () => new ScriptedServers()],
  ["with shards", () => new ShardedServers(4)]
]

/** Runs a generator of effects in a scope. */
export const run = <A>(
  servers: FakeServers,
  work: () => Generator<Effect.Effect<unknown, unknown, Servers>, A>,
  seed = 0
): A => {
  const exit = onVirtualTime(servers, Effect.scoped(Effect.gen(work)), { seed })
  if (Exit.isSuccess(exit)) return exit.value
  throw new Error(String(exit.cause))
}

/** The result, or the error's name. */
export const outcome = <A, E extends { readonly _tag: string }, R>(
  effect: Effect.Effect<A, E, R>
): Effect.Effect<A | string, never, R> => Effect.catch(effect, ({ _tag }) => Effect.succeed(_tag))

export const keysIn = (servers: FakeServers): ReadonlyArray<string> =>
  servers instanceof ShardedServers
    ? servers.holder.flatMap((_, n) => Table.keys(servers.content(n + 1).kv.data))
    : Table.keys(servers.kv.data)
