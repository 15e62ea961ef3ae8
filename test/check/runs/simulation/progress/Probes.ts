/** Requests for each command of the command table, on the keys that the loads compete for. */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { createHash } from "node:crypto"
import type { ClerkError } from "../../../../../src/client/Clerk.ts"
import type { WatchingClerk } from "../../../../../src/client/WatchingClerk.ts"
import type { Words } from "../../../../../check/runs/simulation/system/Model.ts"
import { a, b, c } from "./Cluster.ts"
import { transaction } from "./Loads.ts"

type Pipeline = ReadonlyArray<Words>

const release = `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end`
const quietChannel = "__keyspace@0__:quiet"
const year2100 = 4_102_444_800

/** The commands of each group take the same arguments. */
const groups: ReadonlyArray<readonly [names: string, ...words: Words]> = [
  ["GET STRLEN GETDEL TYPE INCR DECR TTL PTTL EXPIRETIME PEXPIRETIME PERSIST BITCOUNT DELEX", a],
  ["SET APPEND SETNX GETSET INCRBY DECRBY INCRBYFLOAT GETBIT EXPIRE PEXPIRE", a, "1"],
  ["GETRANGE SUBSTR SETRANGE SETBIT SETEX PSETEX", a, "7", "1"],
  ["MGET DEL UNLINK EXISTS TOUCH", a, b, c],
  ["MSET MSETNX", a, "1", b, "2", c, "3"],
  ["RENAME RENAMENX", a, b],
  ["COPY", b, a, "REPLACE"],
  ["BITOP", "OR", a, b, c],
  ["SET", a, "1", "XX", "GET", "KEEPTTL"],
  ["EXPIRE", a, "5", "LT"],
  ["EXPIREAT", a, `${year2100}`],
  ["PEXPIREAT", a, `${1000 * year2100}`],
  ["GETEX", a, "PX", "100"],
  ["OBJECT", "ENCODING", a],
  ["DBSIZE RANDOMKEY PING HELLO INFO TIME RESET COMMAND UNWATCH"],
  ["KEYS ECHO", "*"],
  ["SCAN", "0", "COUNT", "1000"],
  ["SELECT", "0"],
  ["CLIENT", "ID"],
  ["CONFIG", "GET", "notify-keyspace-events"],
  ["EVAL", release, "1", a, "1"],
  ["SCRIPT", "LOAD", release],
  ["EVALSHA", createHash("sha1").update(release).digest("hex"), "1", a, "1"],
  ["LOCKSTEP.LOCK", "lock", "owner", "10"],
  ["LOCKSTEP.READ", "follower", a],
  ["LOCKSTEP.READ", "stale", a],
  // After this command the server takes the connection for that of a library, which retries a locked read by itself.
  ["LOCKSTEP.SERVERS LOCKSTEP.WAKEUPS"]
]

/** In the order in which one connection can send them. The reply to a pipeline's last command is checked. */
export const probes: ReadonlyArray<Pipeline> = [
  ...groups.flatMap(([names, ...words]) => names.split(" ").map((name) => [[name, ...words]])),
  // No load writes this key, so no message comes between the replies.
  [["SUBSCRIBE", quietChannel], ["UNSUBSCRIBE", quietChannel]],
  [["PSUBSCRIBE", quietChannel], ["PUNSUBSCRIBE", quietChannel]],
  [["WATCH", a, b, c]],
  [["MULTI"], ["DISCARD"]],
  transaction(["GET", a], ["PTTL", b], ["EXISTS", c]),
  transaction(["INCR", a], ["PEXPIRE", a, "100"]),
  transaction(["APPEND", a, "1"], ["GETSET", b, "1"], ["GETDEL", c]),
  [["QUIT"]]
]

/** These remove the keys of the load, so they run last. */
export const flushProbes: ReadonlyArray<Pipeline> = [[["FLUSHDB"]], [["FLUSHALL"]]]

/** The commands of sessions and watches, by a call of the client library that sends them. */
export const libraryProbes: Readonly<Record<string, (clerk: WatchingClerk) => Effect.Effect<unknown, ClerkError>>> = {
  "LOCKSTEP.OPEN": (clerk) => clerk.put(a, "1"),
  "LOCKSTEP.DO": (clerk) => Effect.andThen(clerk.append(a, "1"), clerk.cas(b, "1", "2")),
  "LOCKSTEP.READ": (clerk) => Effect.andThen(clerk.get(a), clerk.get(b, { read: "follower" })),
  "LOCKSTEP.TXN": (clerk) => clerk.swap([], [[a, "1"], [b, "2"], [c, "3"]]),
  "LOCKSTEP.WATCH": (clerk) => clerk.list(""),
  "LOCKSTEP.UNWATCH": (clerk) => Stream.runDrain(Stream.take(clerk.watch(a), 1))
}

/** The names of the command table that no probe sends. */
export const unprobed = (names: ReadonlyArray<string>): ReadonlyArray<string> => {
  const probed = new Set([...[...probes, ...flushProbes].flat().map(([name]) => name), ...Object.keys(libraryProbes)])
  return names.filter((name) => !probed.has(name.toUpperCase()))
}

/** Whether an error is the command's result for the value that it found, or names the server that has the key. */
export const isResult = (error: string): boolean =>
  /^(ERR no such key|ERR value is not|ERR increment|WRONGGROUP)/.test(error)
