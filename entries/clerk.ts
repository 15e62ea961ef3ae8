/**
 * A client of a running cluster, with Effect (`lockstep/clerk`); `lockstep/client` is the same with promises.
 *
 * ```ts
 * import * as Effect from "effect/Effect"
 * import { layer, makeClerk } from "lockstep/clerk"
 *
 * const greet = Effect.gen(function*() {
 *   const clerk = yield* makeClerk()
 *   yield* clerk.put("greeting", "hello")
 *   return yield* clerk.get("greeting")
 * })
 * const servers = layer({ servers: new Map([["127.0.0.1:7001", { host: "127.0.0.1", port: 7001 }]]) })
 * console.log(await Effect.runPromise(Effect.provide(greet, servers))) // => hello
 * ```
 */
import "../src/node.ts"

export { OutcomeUnknown, SessionExpired, Unavailable } from "../src/client/Clerk.ts"
export type { Clerk, ClerkError, ClerkOptions, PutOptions, ReadOptions } from "../src/client/Clerk.ts"
export { lock, LockLost } from "../src/client/Lock.ts"
export type { Lock, LockOptions } from "../src/client/Lock.ts"
export type { WatchChange, WatchUpdate } from "../src/client/PrefixView.ts"
export type { WatchOptions, WatchStatus } from "../src/client/PrefixWatch.ts"
export type { ReadMode } from "../src/client/ReadMode.ts"
export { layer } from "../src/client/RemoteServers.ts"
export type { RemoteOptions } from "../src/client/RemoteServers.ts"
export { Servers } from "../src/client/Servers.ts"
export type { Answer } from "../src/client/Servers.ts"
export { makeWatchingClerk as makeClerk } from "../src/client/WatchingClerk.ts"
export type { WatchingClerk } from "../src/client/WatchingClerk.ts"
