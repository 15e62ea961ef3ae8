/** Commands on the whole keyspace. A listing reads one snapshot of the store, and yields to other work while it iterates. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type { Refusal } from "../../client/Gateway.ts"
import type { WholeMap } from "../../client/Frontend.ts"
import { asNotDone } from "../../client/ServerReads.ts"
import { patiently } from "../../client/Servers.ts"
import type { Clear, Data } from "../../kv/Map.ts"
import * as Table from "../../kv/Table.ts"
import { alone, type Command, type Later, ok, type Surroundings, syntaxError } from "./Command.ts"
import { deleteInShards } from "./deleteInShards.ts"
import { fits } from "./glob.ts"
import { eachPart, randomSharded, scanSharded, sizeSharded } from "./ShardedKeyspace.ts"
import { array, bulk, type Bytes, error, integer, nil, readInteger, type RespValue } from "../../wire/Resp.ts"

/** The delay before a retry at a server that does not know the leader. */
const retryDelayMs = 20

/** Reads a snapshot of the whole store. Requires `front.map`. */
const readWholeStore = Effect.fnUntraced(
  function*({ commandTimeout, front, gateway, now }: Surroundings): Effect.fn.Return<WholeMap, Refusal> {
    const deadline = now() + commandTimeout
    for (let hasEntry = false, left; (left = deadline - now()) > 0;) {
      const answer = yield* patiently(front.map!, left)
      if (answer.type !== "replied") yield* Effect.sleep(Math.min(retryDelayMs, left))
      // T5: one entry removes the overdue keys. Keys that are due after it existed at some point during this command.
      else if (hasEntry || (answer.reply.ends?.least ?? Infinity) >= answer.reply.time) return answer.reply
      else {
        yield* Effect.mapError(gateway.execute({ op: "get", key: "" }, Math.max(1, deadline - now())), asNotDone)
        hasEntry = true
      }
    }
    return yield* Effect.fail<Refusal>({ _tag: "Unavailable", message: "no leader was reached in time" })
  }
)

type PendingReply = Effect.Effect<RespValue, Refusal> | RespValue

const asEffect = (reply: PendingReply): Effect.Effect<RespValue, Refusal> =>
  Effect.isEffect(reply) ? reply : Effect.succeed(reply)

/** Computes a reply from a snapshot of the whole store or, in a sharded cluster, with `sharded`. */
const onKeyspace = (
  server: Surroundings,
  make: (map: WholeMap) => PendingReply,
  sharded: () => Effect.Effect<RespValue, Refusal>
): Later =>
  alone(
    server.front.map === undefined
      ? Effect.suspend(sharded)
      : Effect.flatMap(readWholeStore(server), (map) => asEffect(make(map)))
  )

/** The number of keys that are visited before the fiber yields, and the maximum for one SCAN. */
const keysPerSlice = 10_000

const matchingKeys = Effect.fnUntraced(function*(data: Data, pattern: Bytes) {
  const isWanted = fits(pattern)
  const found: Array<RespValue> = []
  let visited = 0
  for (const [key] of Table.walk(data)) {
    if (isWanted(key)) found.push(bulk(key))
    if (++visited % keysPerSlice === 0) yield* Effect.sleep(0)
  }
  return array(found)
})

interface ScanOptions {
  readonly isWanted: (key: Bytes) => boolean
  readonly count: number
}

const scanOptions = (words: ReadonlyArray<Bytes>): ScanOptions | RespValue => {
  let [isWanted, count, isType]: [ScanOptions["isWanted"], number, boolean] = [() => true, 10, true]
  for (let at = 0; at < words.length; at += 2) {
    const [option, operand] = [words[at]!.toUpperCase(), words[at + 1]]
    if (operand === undefined) return syntaxError
    if (option === "MATCH") isWanted = fits(operand)
    else if (option === "TYPE") isType = operand.toLowerCase() === "string"
    else if (option === "COUNT") {
      const n = readInteger(operand)
      if (n === undefined) return error("ERR value is not an integer or out of range")
      if (n < 1) return syntaxError
      count = Math.min(n, keysPerSlice)
    } else return syntaxError
  }
  return { isWanted: isType ? isWanted : () => false, count }
}

/** The reply to SCAN. */
const scanReply = (next: number, keys: ReadonlyArray<Bytes>, { isWanted }: ScanOptions): RespValue =>
  array([bulk(`${next}`), array(keys.filter(isWanted).map(bulk))])

/** The lowest role that may delete all keys. */
export const flushRole = "administrator"

const flush = (summary: string): Command => ({
  arity: -1,
  // No argument is a key, but the command acts on the keys of this database.
  keys: [1, 0, 1],
  writes: true,
  role: flushRole,
  summary,
  example: [],
  run: ([, mode = "SYNC", ...more], _, server) => {
    if (!/^a?sync$/i.test(mode) || more.length > 0) return syntaxError
    const { shards } = server.front
    const clears: ReadonlyArray<Clear> = shards === undefined
      ? [{ op: "clear" }]
      : Array.from({ length: shards }, (_, n) => ({ op: "clear", shard: n + 1 }))
    return alone(Effect.as(deleteInShards(clears, (clear) => server.gateway.execute(clear)), ok))
  }
})

export const keyspaceCommands: Readonly<Record<string, Command>> = {
  DBSIZE: {
    arity: 1,
    role: "read-only",
    summary: "How many keys there are.",
    example: [],
    run: (_, __, server) =>
      onKeyspace(server, ({ data }) => integer(data.size), () => Effect.map(sizeSharded(server), integer))
  },

  FLUSHDB: flush("FLUSHDB [ASYNC | SYNC]: deletes all keys that are there."),
  FLUSHALL: flush("The same as FLUSHDB."),

  KEYS: {
    arity: 2,
    role: "read-only",
    summary: "The keys that fit a pattern.",
    example: ["*"],
    run: ([, pattern], _, server) =>
      onKeyspace(server, ({ data }) => matchingKeys(data, pattern!), () => {
        const isWanted = fits(pattern!)
        const found: Array<RespValue> = []
        const take = (keys: ReadonlyArray<Bytes>): void => void found.push(...keys.filter(isWanted).map(bulk))
        return Effect.as(eachPart(server, take), array(found))
      })
  },

  SCAN: {
    arity: -2,
    role: "read-only",
    summary:
      "SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]: some of the keys, and the cursor for the next ones, 0 at the end.",
    example: ["0", "COUNT", "1000"],
    run: ([, word, ...words], _, server) => {
      const cursor = readInteger(word!)
      // The cursor is the position of the next key. A position depends on the key alone, so a scan returns every key
      // that exists throughout, and no key twice.
      if (cursor === undefined || cursor < 0 || cursor >= (server.front.shards ?? 1) * 2 ** 32)
        return error("ERR invalid cursor")
      const options = scanOptions(words)
      if ("type" in options) return options
      return onKeyspace(
        server,
        ({ data }) => {
          const { keys, next } = Table.keysFrom(data, cursor, options.count)
          return scanReply(next ?? 0, keys, options)
        },
        () => Effect.map(scanSharded(server, cursor, options.count), ({ keys, next }) => scanReply(next, keys, options))
      )
    }
  },

  RANDOMKEY: {
    arity: 1,
    role: "read-only",
    summary: "Some key, or null.",
    example: [],
    run: (_, __, server) =>
      onKeyspace(server, ({ data }) =>
        Effect.map(Random.nextIntBetween(0, 2 ** 32, { halfOpen: true }), (place) => {
          const [key] = Table.walkFrom(data, place).next().value ?? Table.walk(data).next().value ?? []
          return key === undefined ? nil : bulk(key)
        }), () => Effect.map(randomSharded(server), (key) => key === undefined ? nil : bulk(key)))
  }
}
