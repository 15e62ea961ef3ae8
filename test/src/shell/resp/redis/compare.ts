/**
 * Random commands to a Redis and to this server: each answer must be the same. Of errors that is their first word.
 *
 *     node test/src/shell/resp/redis/compare.ts --redis redis-server --commands 100000 --seed 1
 *     node test/src/shell/resp/redis/compare.ts --redis redis-server --commands 5000 --server 127.0.0.1:7001
 *
 * starts the program, which must be Redis 7 or newer, and prints what differs (exit code 1). The second asks a cluster,
 * whose keys it deletes. With `--record` all commands are printed with Redis' replies instead: the `.jsonl` files were
 * made so with Redis 8.8, for the tests that run without a Redis.
 *
 * `DELEX`, `IFEQ`, `IFNE`, `BITCOUNT`, `DBSIZE` and the newer `BITOP` operations need Redis 8.4.
 */
import { readFileSync } from "node:fs"
import * as net from "node:net"
import { setImmediate as turn } from "node:timers/promises"
import { parseArgs } from "node:util"
import type { Bytes } from "../../../../../src/wire/Resp.ts"
import { encodeCommand } from "../../../../../src/wire/Resp.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { until } from "../../../../../check/tools/support/until.ts"
import { MemoryGateway, serverOf, Terminal } from "../fakes.ts"
import { allKeys, briefly, needsRedis8, randomCommand } from "./randomCommands.ts"
import { type Ask, askBy, endOfReply, Redis } from "./Redis.ts"

/** This server, with an empty map in memory, in which each PTTL is followed by 10 ms. */
export const lockstep = (): Ask => {
  const gateway = new MemoryGateway()
  const terminal = new Terminal({ ...serverOf(gateway), limits: { key: 64, value: 2 ** 20 } })
  return async (words) => {
    terminal.output = ""
    terminal.send(encodeCommand(words))
    while (endOfReply(terminal.output) < 0) await turn()
    if (words[0] === "PTTL") gateway.pass(10)
    return terminal.output
  }
}

const firstWord = (line: Bytes): Bytes => /^-[A-Z]+ /.exec(line)?.[0] ?? line

/** Are the answers to this command the same, as far as they can be? */
export const areSame = ([name]: ReadonlyArray<Bytes>, theirs: Bytes, ours: Bytes): boolean => {
  const [one, other] = [theirs, ours].map((answer) => answer.split("\r\n").map(firstWord))
  // Times go on, also after answers were recorded.
  if (/TTL|EXPIRETIME/.test(name!) && Number(theirs.slice(1)) > 0)
    return Math.abs(Number(ours.slice(1)) / Number(theirs.slice(1)) - 1) < 0.05
  // Keys come in any order.
  if (/KEYS|SCAN/.test(name!)) return one!.sort().join() === other!.sort().join()
  return one!.join() === other!.join()
}

/** A command, and Redis' reply to it. */
export type Exchange = readonly [words: ReadonlyArray<Bytes>, reply: Bytes]

/** The exchanges in a file that `--record` printed. */
export const recordedIn = (name: string): ReadonlyArray<Exchange> =>
  readFileSync(new URL(name, import.meta.url), "utf8").trimEnd().split("\n")
    .map((line) => JSON.parse(line) as ReadonlyArray<Bytes>)
    .map((all) => [all.slice(0, -1), all.at(-1)!])

const isInTransactionAfter = ([name]: ReadonlyArray<Bytes>, before: boolean): boolean =>
  name === "MULTI" || (before && name !== "EXEC" && name !== "DISCARD")

/** Returns each reply only after the brief TTLs have run out, so that no later reply depends on timing. */
const outwaiting = (ask: Ask): Ask => {
  let [isInTransaction, hasBriefTtl] = [false, false]
  const isAboutToExpire = async (key: Bytes): Promise<boolean> => /^:\d{1,3}\r/.test(await ask(["PTTL", key]))
  return async (words) => {
    const reply = await ask(words)
    isInTransaction = isInTransactionAfter(words, isInTransaction)
    hasBriefTtl ||= words.includes(briefly)
    if (!hasBriefTtl || isInTransaction) return reply
    for (const key of allKeys) await until("a key to expire", async () => !await isAboutToExpire(key))
    hasBriefTtl = false
    return reply
  }
}

/** Sends so many random commands to an empty Redis. One that is older than 8.4 gets only those that it knows. */
export const exchangesWith = async (redis: Redis, random: Random, count: number): Promise<ReadonlyArray<Exchange>> => {
  const knowsAll = (await redis.ask(["DELEX", "a"])).startsWith(":")
  const ask = outwaiting(redis.ask)
  const exchanges: Array<Exchange> = []
  for (let isInTransaction = false; exchanges.length < count || isInTransaction;) {
    const words = randomCommand(random, isInTransaction)
    if (!knowsAll && needsRedis8(words)) continue
    exchanges.push([words, await ask(words)])
    isInTransaction = isInTransactionAfter(words, isInTransaction)
  }
  return exchanges
}

/** The replies in the reply to EXEC. */
const itemsOf = (reply: Bytes): ReadonlyArray<Bytes> => {
  const items: Array<Bytes> = []
  for (let at = reply.indexOf("\n") + 1; at < reply.length; at += items.at(-1)!.length) {
    items.push(reply.slice(at, endOfReply(reply, at)))
  }
  return items
}

/** `areSame` for each command of a transaction. */
const areAllSame = (queued: ReadonlyArray<ReadonlyArray<Bytes>>, theirs: Bytes, ours: Bytes): boolean => {
  const [one, other] = [itemsOf(theirs), itemsOf(ours)]
  return ours.startsWith(`*${queued.length}\r`) && queued.every((words, n) => areSame(words, one[n]!, other[n]!))
}

/** Deletes all keys, and sends the commands. Describes each reply that differs; the rest of a run may follow from it. */
export const differencesFrom = async (
  exchanges: ReadonlyArray<Exchange>,
  server: Ask
): Promise<ReadonlyArray<string>> => {
  const ask = outwaiting(server)
  const differences: Array<string> = []
  let queued: Array<ReadonlyArray<Bytes>> = []
  await ask(["FLUSHALL"])
  for (const [n, [words, theirs]] of exchanges.entries()) {
    const ours = await ask(words)
    const isExecuted = words[0] === "EXEC" && theirs.startsWith("*")
    if (!(isExecuted ? areAllSame(queued, theirs, ours) : areSame(words, theirs, ours))) {
      const [sent, one, other] = [isExecuted ? queued : words, theirs, ours].map((part) => JSON.stringify(part))
      differences.push(`${n + 1}: ${sent}\n  Redis     ${one}\n  Lockstep  ${other}`)
    }
    if (words[0] === "MULTI") queued = []
    else if (theirs === "+QUEUED\r\n") queued.push(words)
  }
  return differences
}

if (import.meta.main) {
  const text = { type: "string" } as const
  const { values: { commands, record, redis: program, seed, server } } = parseArgs({
    options: {
      commands: { ...text, default: "100000" },
      record: { type: "boolean" },
      redis: { ...text, default: "redis-server" },
      seed: { ...text, default: "1" },
      server: text
    }
  })
  const redis = await Redis.start(program)
  const exchanges = await exchangesWith(redis, new Random(Number(seed)), Number(commands)).finally(() => redis.stop())
  if (record === true) { for (const [words, reply] of exchanges) console.log(JSON.stringify([...words, reply])) }
  else {
    const [host, port] = server?.split(":") ?? []
    const socket = server === undefined ? undefined : net.connect(Number(port), host)
    const differences = await differencesFrom(exchanges, socket === undefined ? lockstep() : askBy(socket))
    socket?.destroy()
    console.log([...differences, `${exchanges.length} commands, ${differences.length} differences`].join("\n"))
    if (differences.length > 0) process.exitCode = 1
  }
}
