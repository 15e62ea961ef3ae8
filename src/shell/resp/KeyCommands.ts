/**
 * Redis' commands on keys. Most say what they do to the map as they see it (`does`), and take effect at one moment (`OptimisticCommands.ts`). Where
 * the map has an operation for the same, they are that (`run`).
 */
import * as Effect from "effect/Effect"
import type { Refusal } from "../../client/Gateway.ts"
import { presenceIn } from "../../client/ReadMode.ts"
import { exceeded, maxDurationMs } from "../../kv/Limits.ts"
import { numberIn } from "../../kv/Map.ts"
import type { Operation, Said } from "../../kv/Map.ts"
import { alone, type Command, ok, readModeFor, releases, seen, shardOfKeys, type Surroundings, syntaxError, wrongNumber } from "./Command.ts"
import { parsePositiveTtlMs, units } from "./ttlArguments.ts"
import { onKeys } from "./defineKeyCommand.ts"
import { deleteInShards } from "./deleteInShards.ts"
import { byteRange, parseOffset } from "./offsets.ts"
import type { Job } from "./OptimisticCommands.ts"
import type { View } from "./TransactionView.ts"
import { extraTimeoutMs } from "../../wire/ReplyTimeouts.ts"
import { array, bulk, type Bytes, error, integer, nil, type RespValue, simple } from "../../wire/Resp.ts"

const succeeds = ({ gateway }: Surroundings, operation: Operation & { readonly op: "cas" | "delete" }, patience?: number) =>
  gateway.execute(operation, patience) as Effect.Effect<boolean, Refusal>

const valueOrNil = (value: string | null): RespValue => value === null ? nil : bulk(value)
const yesOrNo = (is: boolean): RespValue => integer(is ? 1 : 0)

interface SetOptions {
  /** Whether it is to be stored, by what is there; absent: it is. */
  readonly when?: (before: string | null) => boolean
  /** What must be there, if it is a single value; null: no key. */
  readonly from?: string | null
  readonly get: boolean
  /** Milliseconds that the key lasts; null: as long as it would have; absent: for ever. */
  readonly life?: number | null
}

type Condition = Pick<SetOptions, "from" | "when">

const conditions: Readonly<Record<string, (operand: Bytes) => Condition>> = {
  NX: () => ({ when: (before) => before === null, from: null }),
  XX: () => ({ when: (before) => before !== null }),
  IFEQ: (operand) => ({ when: (before) => before === operand, from: operand }),
  IFNE: (operand) => ({ when: (before) => before !== operand })
}

/** What SET may be told besides key and value; or what is wrong with it. */
const setOptions = (words: ReadonlyArray<Bytes>): SetOptions | RespValue => {
  let condition: readonly [name: string, read: Condition] | undefined
  let get = false
  let lasting: readonly [option: string, word: Bytes] | undefined
  for (let at = 0; at < words.length; at++) {
    const option = words[at]!.toUpperCase()
    if (["IFDEQ", "IFDNE"].includes(option)) return error(`ERR SET option ${option} is not supported`)
    if (option === "GET") get = true
    else if (option === "KEEPTTL" || Object.hasOwn(units, option)) {
      const word = option === "KEEPTTL" ? "" : words[++at]
      if (word === undefined || (lasting !== undefined && (option !== "KEEPTTL" || lasting[0] !== option))) return syntaxError
      lasting = [option, word]
    }
    else if (Object.hasOwn(conditions, option)) {
      const operand = option.startsWith("IF") ? words[++at] : ""
      if (operand === undefined || (condition !== undefined && condition[0] !== option)) return syntaxError
      condition = [option, conditions[option]!(operand)]
    } else return syntaxError
  }
  if (lasting === undefined) return { ...condition?.[1], get }
  const [option, word] = lasting
  const life = option === "KEEPTTL" ? null : parsePositiveTtlMs(units[option as keyof typeof units], word, "set")
  return life !== null && typeof life !== "number" ? life : { ...condition?.[1], get, life }
}

const set = ([, key, value, ...words]: ReadonlyArray<Bytes>, view: View): RespValue => {
  const options = setOptions(words)
  if ("type" in options) return options
  const before = options.get || options.when !== undefined ? view.get(key!) : null
  const isStored = options.when?.(before) ?? true
  // What is over already isn't there for a moment.
  if (isStored) view.set(key!, options.life === 0 ? null : value!, options.life)
  return options.get ? valueOrNil(before) : isStored ? ok : nil
}

const setting = (words: ReadonlyArray<Bytes>): Job =>
  ({ keys: [words[1]!], weight: words[2]!.length, run: (view) => set(words, view) })

/** Deletes the keys of each shard with one operation, which reads no value and so cannot conflict. */
const remove: Command["run"] = ([, ...keys], _, { commandTimeout, front, gateway }) => {
  const parts = [...Map.groupBy(keys, (key) => shardOfKeys([key], front)).values()]
  // The parts of one group share its log, so each may wait for all the others.
  const timeoutMs = commandTimeout + extraTimeoutMs(keys.length)
  const removePart = (part: ReadonlyArray<Bytes>) =>
    gateway.execute(part.length === 1 ? { op: "delete", key: part[0]! } : { op: "remove", keys: part }, timeoutMs)
  return alone(Effect.map(
    deleteInShards(parts, removePart),
    (counts) => integer(counts.reduce<number>((sum, count) => sum + Number(count), 0))
  ))
}

/** Deletes a key; whether it was there. */
const removed = (view: View, key: Bytes): boolean => {
  const isThere = view.get(key) !== null
  if (isThere) view.set(key, null)
  return isThere
}

const removeAll = ([, ...keys]: ReadonlyArray<Bytes>, view: View): RespValue => integer(keys.filter((key) => removed(view, key)).length)

const countPresent: Command["run"] = ([, ...keys], client, server) =>
  seen(keys, presenceIn(readModeFor(client)), server, (values) => integer(values.filter((value) => value !== null).length))

const present = ([, ...keys]: ReadonlyArray<Bytes>, view: View): RespValue => integer(keys.filter((key) => view.get(key) !== null).length)

const pairsOf = ([, ...words]: ReadonlyArray<Bytes>): ReadonlyArray<readonly [key: Bytes, value: Bytes]> | undefined =>
  words.length % 2 === 1 ? undefined : words.flatMap((key, at) => at % 2 === 0 ? [[key, words[at + 1]!] as const] : [])

const part = ([, key, first, last]: ReadonlyArray<Bytes>, view: View): RespValue => {
  const [from, to] = [numberIn(first!), numberIn(last!)]
  if (from === null || to === null) return error("ERR value is not an integer or out of range")
  const value = view.get(key!) ?? ""
  const bytes = value.slice(...byteRange(from, to, value.length))
  // A slice keeps its whole value alive, and a transaction may make a new value before each GETRANGE. A short one is copied.
  return bulk(2 * bytes.length < value.length ? ` ${bytes}`.slice(1) : bytes)
}

/** Gives one key what another has, for as long; whether that one is there. */
const copied = (view: View, from: Bytes, to: Bytes): boolean => {
  const [left, value] = [view.left(from), view.get(from)]
  if (value !== null) view.set(to, value, left === null ? undefined : Math.min(left, maxDurationMs))
  return value !== null
}

/** What is wrong with what DELEX is told besides the key. */
const wrongCondition = ([, , option, value, ...more]: ReadonlyArray<Bytes>): RespValue | undefined => {
  if (option === undefined) return undefined
  if (value === undefined || more.length > 0) return wrongNumber("delex")
  if (/^IF(NE|DEQ|DNE)$/i.test(option)) return error(`ERR DELEX option ${option.toUpperCase()} is not supported`)
  return option.toUpperCase() === "IFEQ" ? undefined : syntaxError
}

const noSuchKey = error("ERR no such key")

const one = { keys: [1, 1, 1] } as const
const all = { keys: [1, -1, 1] } as const

export const keyCommands: Readonly<Record<string, Command>> = {
  GET: onKeys({
    ...one,
    arity: 2,
    role: "read-only",
    summary: "The value of a key, or null.",
    example: ["k"],
    does: ([, key], view) => valueOrNil(view.get(key!)),
    run: ([, key], client, server) => seen([key!], readModeFor(client), server, ([value]) => valueOrNil(value!))
  }),

  SET: onKeys({
    ...one,
    arity: -3,
    writes: true,
    role: "read-write",
    summary: "SET key value [NX | XX | IFEQ old | IFNE old] [GET] [EX seconds | PX milliseconds | EXAT moment | PXAT moment | KEEPTTL]: gives a value.",
    example: ["k", "1"],
    does: set,
    run: (words, _, server) => {
      const [, key, value, ...options] = words
      // The common cases, first.
      if (options.length === 0) return alone(Effect.as(server.gateway.execute({ op: "put", key: key!, value: value! }), ok))
      const read = setOptions(options)
      if ("type" in read) return read
      if (typeof read.life === "number" && read.life > 0 && !read.get && (read.when === undefined || read.from !== undefined)) {
        // So locks are taken: whether it is free, the operation says.
        const from: ReadonlyArray<Said> = read.from === undefined ? [] : [[key!, read.from]]
        const operation = { op: "swap", from, to: [[key!, value!]], lives: [[key!, read.life]] } as const
        return alone(Effect.map(server.gateway.execute(operation), (done) => done === true ? ok : nil))
      }
      if (read.from === undefined || read.get || read.life !== undefined) return alone(server.turns.take(setting(words)))
      return alone(Effect.map(succeeds(server, { op: "cas", key: key!, from: read.from, to: value! }), (done) => done ? ok : nil))
    }
  }),

  APPEND: onKeys({
    ...one,
    arity: 3,
    writes: true,
    role: "read-write",
    summary: "Adds to the end of a value; the new length in bytes.",
    example: ["k", "1"],
    does: ([, key, tail], view, limits) => {
      const value = (view.get(key!) ?? "") + tail!
      if (value.length > limits.value) return error(exceeded.grownValue(limits))
      view.set(key!, value, null)
      return integer(value.length)
    }
  }),

  STRLEN: onKeys({
    ...one,
    arity: 2,
    role: "read-only",
    summary: "The length of a value in bytes; 0 when the key is absent.",
    example: ["k"],
    does: ([, key], view) => integer((view.get(key!) ?? "").length)
  }),

  GETRANGE: onKeys({ ...one, arity: 4, role: "read-only", summary: "Bytes of a value, from one to another; negative: from the end.", example: ["k", "7", "1"], does: part }),
  SUBSTR: onKeys({ ...one, arity: 4, role: "read-only", summary: "The same as GETRANGE.", example: ["k", "7", "1"], does: part }),

  SETRANGE: onKeys({
    ...one,
    arity: 4,
    writes: true,
    role: "read-write",
    summary: "Replaces bytes of a value, from one on; the new length.",
    example: ["k", "7", "1"],
    does: ([, key, offset, bytes], view, limits) => {
      const from = parseOffset(offset!)
      if (from === undefined) return error("ERR value is not an integer or out of range")
      if (from < 0) return error("ERR offset is out of range")
      const value = view.get(key!) ?? ""
      if (bytes === "") return integer(value.length)
      if (from + bytes!.length > limits.value) return error(exceeded.grownValue(limits))
      const after = value.slice(0, from).padEnd(from, "\0") + bytes! + value.slice(from + bytes!.length)
      view.set(key!, after, null)
      return integer(after.length)
    }
  }),

  SETNX: onKeys({
    ...one,
    arity: 3,
    writes: true,
    role: "read-write",
    summary: "Gives a value if there is none; 1, or 0.",
    example: ["k", "1"],
    does: ([, key, value], view) => {
      const isFree = view.get(key!) === null
      if (isFree) view.set(key!, value!)
      return yesOrNo(isFree)
    },
    run: ([, key, value], _, server) => alone(Effect.map(succeeds(server, { op: "cas", key: key!, from: null, to: value! }), yesOrNo))
  }),

  GETSET: onKeys({
    ...one,
    arity: 3,
    writes: true,
    role: "read-write",
    summary: "Gives a value; tells the old.",
    example: ["k", "1"],
    does: ([, key, value], view) => {
      const before = view.get(key!)
      view.set(key!, value!)
      return valueOrNil(before)
    }
  }),

  GETDEL: onKeys({
    ...one,
    arity: 2,
    writes: true,
    role: "read-write",
    summary: "Deletes a key; tells its value.",
    example: ["k"],
    does: ([, key], view) => {
      const before = view.get(key!)
      removed(view, key!)
      return valueOrNil(before)
    }
  }),

  MGET: onKeys({
    ...all,
    arity: -2,
    role: "read-only",
    summary: "The values of keys at one moment.",
    example: ["a", "b", "c"],
    does: ([, ...keys], view) => array(keys.map((key) => valueOrNil(view.get(key))))
  }),

  MSET: onKeys({
    keys: [1, -1, 2],
    arity: -3,
    writes: true,
    role: "read-write",
    summary: "MSET key value ...: gives keys their values at one moment.",
    example: ["a", "1", "b", "2", "c", "3"],
    does: (words, view) => {
      const pairs = pairsOf(words)
      for (const [key, value] of pairs ?? []) view.set(key, value)
      return pairs === undefined ? wrongNumber("mset") : ok
    }
  }),

  MSETNX: onKeys({
    keys: [1, -1, 2],
    arity: -3,
    writes: true,
    role: "read-write",
    summary: "The same if none of the keys is there; 1, or 0.",
    example: ["a", "1", "b", "2", "c", "3"],
    does: (words, view) => {
      const pairs = pairsOf(words)
      if (pairs === undefined) return wrongNumber("msetnx")
      const isFree = pairs.map(([key]) => view.get(key)).every((value) => value === null)
      if (isFree) for (const [key, value] of pairs) view.set(key, value)
      return yesOrNo(isFree)
    }
  }),

  DEL: onKeys({
    ...all,
    arity: -2,
    writes: true,
    role: "read-write",
    summary: "Deletes keys, those of one shard at one moment; how many there were.",
    example: ["a", "b", "c"],
    does: removeAll,
    run: remove
  }),

  UNLINK: onKeys({ ...all, arity: -2, writes: true, role: "read-write", summary: "The same as DEL.", example: ["a", "b", "c"], does: removeAll, run: remove }),

  DELEX: onKeys({
    ...one,
    arity: -2,
    writes: true,
    role: "read-write",
    summary: "DELEX key [IFEQ value]: deletes the key, if it has the value; 1, or 0.",
    example: ["k"],
    does: (words, view) => {
      const wrong = wrongCondition(words)
      const [, key, , value] = words
      return wrong ?? yesOrNo((value === undefined || view.get(key!) === value) && removed(view, key!))
    },
    run: (words, client, server) => {
      const wrong = wrongCondition(words)
      const [, key, , value] = words
      if (wrong !== undefined) return wrong
      return value === undefined ? remove(words, client, server) : alone(Effect.map(releases(server, key!, value), yesOrNo))
    }
  }),

  EXISTS: onKeys({
    ...all,
    arity: -2,
    role: "read-only",
    summary: "How many of the keys are there, at one moment.",
    example: ["a", "b", "c"],
    does: present,
    run: countPresent
  }),

  TOUCH: onKeys({ ...all, arity: -2, role: "read-only", summary: "The same as EXISTS.", example: ["a", "b", "c"], does: present, run: countPresent }),

  TYPE: onKeys({
    ...one,
    arity: 2,
    role: "read-only",
    summary: "string, or none when the key is absent.",
    example: ["k"],
    does: ([, key], view) => simple(view.get(key!) === null ? "none" : "string")
  }),

  OBJECT: onKeys({
    keys: [2, 2, 1],
    arity: -2,
    role: "read-only",
    summary: "OBJECT ENCODING | REFCOUNT key: int, embstr or raw; 1.",
    example: ["ENCODING", "k"],
    does: ([, subcommand, key, ...more], view) => {
      const name = subcommand!.toUpperCase()
      if (name !== "ENCODING" && name !== "REFCOUNT") return error(`ERR OBJECT ${name} is not supported`)
      if (key === undefined || more.length > 0) return wrongNumber(`object|${name.toLowerCase()}`)
      const value = view.get(key)
      if (value === null) return nil
      return name === "REFCOUNT" ? integer(1) : bulk(numberIn(value) !== null ? "int" : value.length <= 44 ? "embstr" : "raw")
    }
  }),

  RENAME: onKeys({
    keys: [1, 2, 1],
    arity: 3,
    writes: true,
    role: "read-write",
    summary: "Gives a key's value to another one, and deletes it.",
    example: ["a", "b"],
    does: ([, from, to], view) => {
      if (from === to ? view.get(from!) === null : !copied(view, from!, to!)) return noSuchKey
      if (from !== to) view.set(from!, null)
      return ok
    }
  }),

  RENAMENX: onKeys({
    keys: [1, 2, 1],
    arity: 3,
    writes: true,
    role: "read-write",
    summary: "The same if the other one is absent; 1, or 0.",
    example: ["a", "b"],
    does: ([, from, to], view) => {
      const isFree = view.get(to!) === null
      if (view.get(from!) === null) return noSuchKey
      if (isFree) {
        copied(view, from!, to!)
        view.set(from!, null)
      }
      return yesOrNo(isFree)
    }
  }),

  COPY: onKeys({
    keys: [1, 2, 1],
    arity: -3,
    writes: true,
    role: "read-write",
    summary: "COPY from to [REPLACE]: gives a key's value to another one, if that is absent; 1, or 0.",
    example: ["a", "b", "REPLACE"],
    does: ([, from, to, ...options], view) => {
      if (options.length > 1 || (options.length === 1 && options[0]!.toUpperCase() !== "REPLACE")) return syntaxError
      if (from === to) return error("ERR source and destination objects are the same")
      return yesOrNo((view.get(to!) === null || options.length === 1) && copied(view, from!, to!))
    }
  })
}
