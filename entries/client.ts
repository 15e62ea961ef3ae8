/**
 * A client of a running cluster, with promises (`lockstep/client`). Each command takes effect once, however many servers and
 * connections fail meanwhile; `lockstep/clerk` is the same with Effect.
 *
 * ```ts
 * import { connect, OutcomeUnknown } from "lockstep/client"
 *
 * const client = connect({ servers: ["127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"] })
 * try {
 *   await client.put("greeting", "hello")
 *   await client.append("greeting", ", world")
 *   console.log(await client.get("greeting")) // => hello, world
 *   console.log(await client.cas("greeting", "good morning", "good night")) // => false
 *   console.log(await client.delete("greeting")) // => true
 *   console.log(await client.get("greeting")) // => null
 * } catch (error) {
 *   // No server answered for ten seconds. The command took effect once, or will, or never does.
 *   if (!(error instanceof OutcomeUnknown)) throw error
 * } finally {
 *   await client.close()
 * }
 * ```
 */
import "../src/node.ts"

export { OutcomeUnknown, SessionExpired, Unavailable } from "../src/client/Clerk.ts"
export type { ReadOptions } from "../src/client/Clerk.ts"
export { LockLost } from "../src/client/Lock.ts"
export type { LockOptions } from "../src/client/Lock.ts"
export type { WatchChange, WatchUpdate } from "../src/client/PrefixView.ts"
export type { WatchOptions, WatchStatus } from "../src/client/PrefixWatch.ts"
export type { Lock } from "../src/client/PromisedLock.ts"
export type { ReadMode } from "../src/client/ReadMode.ts"
export { connect } from "../src/client/connect.ts"
export type { CallOptions, Client, ConnectOptions, PutOptions } from "../src/client/connect.ts"
