/** Requests for each command of the command table, on the keys that the loads compete for. */
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import type { ClerkError } from "../../../../../src/client/Clerk.ts"
import type { WatchingClerk } from "../../../../../src/client/WatchingClerk.ts"
import { table } from "../../../../../src/shell/resp/Commands.ts"
import type { Words } from "../../../../../check/runs/simulation/system/Model.ts"
import { exampleParts } from "../../../../src/shell/resp/examples.ts"
import { a, b, c } from "./Cluster.ts"
import { transaction } from "./Loads.ts"

type Pipeline = ReadonlyArray<Words>

const quietChannel = "__keyspace@0__:quiet"

/** These depend on the state of the connection or change it, or need other keys. Their probes are written below. */
const probedSpecially: ReadonlySet<string> = new Set(
  `SUBSCRIBE UNSUBSCRIBE PSUBSCRIBE PUNSUBSCRIBE WATCH MULTI EXEC DISCARD QUIT FLUSHDB FLUSHALL LOCKSTEP.LOCK
  LOCKSTEP.SERVERS LOCKSTEP.WAKEUPS LOCKSTEP.UNTRACK LOCKSTEP.OPEN LOCKSTEP.DO LOCKSTEP.TXN LOCKSTEP.WATCH LOCKSTEP.UNWATCH`
    .split(/\s+/)
)

/** The example of each other command, on the keys of the loads. */
const examples: ReadonlyArray<Pipeline> = [...table]
  .filter(([name]) => !probedSpecially.has(name))
  .map(([name, command]) => [[name, ...exampleParts(command, (n) => [a, b, c][n % 3]!)]])

/** In the order in which one connection can send them. The reply to a pipeline's last command is checked. */
export const probes: ReadonlyArray<Pipeline> = [
  ...examples,
  [["COPY", b, a, "REPLACE"]],
  [["SET", a, "1", "XX", "GET", "KEEPTTL"]],
  [["EXPIRE", a, "5", "LT"]],
  [["LOCKSTEP.LOCK", "lock", "10"]],
  [["LOCKSTEP.READ", "stale", a]],
  // After this command the server takes the connection for that of a library, which retries a locked read by itself.
  [["LOCKSTEP.SERVERS"]],
  [["LOCKSTEP.WAKEUPS"]],
  [["LOCKSTEP.UNTRACK", "1"]],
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
