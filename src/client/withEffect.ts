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
import "../node.ts"
export { OutcomeUnknown, SessionExpired, Unavailable } from "./Clerk.ts"
export type { Clerk, ClerkError, ClerkOptions, PutOptions, ReadOptions } from "./Clerk.ts"
export { lock, LockLost } from "./Lock.ts"
export type { Lock, LockOptions } from "./Lock.ts"
export type { WatchChange, WatchUpdate } from "./PrefixView.ts"
export type { WatchOptions, WatchStatus } from "./PrefixWatch.ts"
export type { ReadMode } from "./ReadMode.ts"
export { layer } from "./RemoteServers.ts"
export type { RemoteOptions } from "./RemoteServers.ts"
export { Servers } from "./Servers.ts"
export type { Answer } from "./Servers.ts"
export { makeWatchingClerk as makeClerk } from "./WatchingClerk.ts"
export type { WatchingClerk } from "./WatchingClerk.ts"
