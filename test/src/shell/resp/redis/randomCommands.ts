// Random key commands, valid and invalid: conflicting options, malformed numbers, too many or too few arguments. The
// differences from Redis that docs/reference/redis.md lists are left out.
import type { Bytes } from "../../../../../src/wire/Resp.ts"
import type { Random } from "../../../../../check/tools/support/Random.ts"

/** With four shards, each shard has one of them at least. */
const keys = ["a", "b", "c", "{t}d", "", "a*b"]
const numbers = [
  "0",
  "1",
  "-1",
  "2",
  "-2",
  "7",
  "10",
  "100",
  "-100",
  "9223372036854775807",
  "-9223372036854775808",
  "9223372036854775808"
]
const values = [
  ...numbers,
  "",
  "3.5",
  " 1",
  "1 ",
  "01",
  "+1",
  "-0",
  "hello",
  "hello world",
  "\xff\0\x80",
  "x".repeat(44),
  "x".repeat(45)
]
/** In seconds or milliseconds: what is over at once, or lasts longer than any run. */
const lives = ["9000000", "5000000", "100000000", "0", "-1", "-100000", "9223372036854775807", "soon", "1.5"]
/** Milliseconds of a TTL that is to run out before the next command, or after EXEC. */
export const briefly = "20"
const seconds = ["4102444800", "32503680000", "1", "0", "-1", "then"]
const moments = ["4102444800000", "32503680000000", "1", "0", "-1", "then"]
const places = [
  "0",
  "1",
  "2",
  "3",
  "-1",
  "-2",
  "-3",
  "5",
  "100",
  "-100",
  "9223372036854775807",
  "-9223372036854775808",
  "x"
]
const fractions = [
  "0.5",
  "-2.25",
  "3",
  "1e2",
  "5.",
  ".5",
  "0.1",
  "1e30",
  "-1e30",
  "1e-20",
  "1700000000123456",
  "0x1.8p1",
  "1e5000",
  "inf",
  "nan",
  "x",
  ""
]
const odd = ["", "x", "1 ", "-1", "GET"]
export const allKeys = [...new Set([...keys, ...odd])]
const patterns = ["*", "?", "a*", "[ab]", "[^a]", "[a-c]", "{t}*", "a\\*b", "", "[b", "\\"]

type Words = ReadonlyArray<Bytes>

const lasting = (random: Random): Words =>
  random.of([
    [],
    [random.of(["EX", "PX", "ex"]), random.of(lives)],
    ["EXAT", random.of(seconds)],
    ["PXAT", random.of(moments)]
  ])

const several = (random: Random, words: () => Words, most = 3): Words =>
  Array.from({ length: 1 + random.below(most) }, words).flat()

const onKeys: ReadonlyArray<(random: Random) => Words> = [
  (r) => ["SET", r.of(keys), r.of(values)],
  (r) => ["SET", r.of(keys), r.of(values)],
  (
    r
  ) => [
    "SET",
    r.of(keys),
    r.of(values),
    ...r.percent(60) ? [r.of(["NX", "XX", "nx", "KEEPTTL", "GET"])] : [],
    ...lasting(r),
    ...r.percent(40) ? [r.of(["NX", "XX", "GET", "KEEPTTL"])] : []
  ],
  (
    r
  ) => [
    "SET",
    r.of(keys),
    r.of(values),
    r.of(["IFEQ", "IFNE"]),
    r.of(values),
    ...r.percent(30) ? [r.of(["GET", "KEEPTTL"])] : []
  ],
  (r) => [r.of(["GET", "STRLEN", "TYPE", "GETDEL", "INCR", "DECR", "PERSIST", "get"]), r.of(keys)],
  (r) => ["GET", r.of(keys)],
  (r) => [r.of(["APPEND", "SETNX", "GETSET"]), r.of(keys), r.of(values)],
  (r) => [r.of(["INCRBY", "DECRBY"]), r.of(keys), r.of(r.percent(70) ? numbers : values)],
  (r) => ["INCRBYFLOAT", r.of(keys), r.of(fractions)],
  (r) => [r.of(["GETRANGE", "SUBSTR"]), r.of(keys), r.of(places), r.of(places)],
  (r) => ["SETRANGE", r.of(keys), r.of(places.slice(0, -3)), r.of(["", "ab", "\0"])],
  (r) =>
    r.of([
      ["EXPIRE", r.of(keys), r.of(lives)],
      ["PEXPIRE", r.of(keys), r.of(lives)],
      ["EXPIREAT", r.of(keys), r.of(seconds)],
      ["PEXPIREAT", r.of(keys), r.of(moments)]
    ]),
  // No two ends lie so close together that it matters when the commands came.
  (
    r
  ) => [
    r.of(["EXPIRE", "PEXPIRE"]),
    r.of(keys),
    `${10_000_000 + r.below(1_000_000_000)}`,
    ...several(r, () => [r.of(["NX", "XX", "GT", "LT", "lt", "ZZ"])], 2)
  ],
  (r) => ["EXPIREAT", r.of(keys), `${4_102_444_800 + r.below(1_000_000_000)}`, r.of(["NX", "XX", "GT", "LT"])],
  (r) => [r.of(["SETEX", "PSETEX"]), r.of(keys), r.of(lives), r.of(values)],
  (r) => ["GETEX", r.of(keys), ...r.percent(30) ? ["PERSIST"] : lasting(r)],
  (r) => [r.of(["DEL", "UNLINK", "EXISTS", "TOUCH", "MGET"]), ...several(r, () => [r.of(keys)])],
  (r) => [r.of(["MSET", "MSETNX"]), ...several(r, () => [r.of(keys), r.of(values)])],
  (r) => ["DELEX", r.of(keys), ...r.percent(70) ? ["IFEQ", r.of(values)] : []],
  (r) => [r.of(["RENAME", "RENAMENX"]), r.of(keys), r.of(keys)],
  (r) => ["COPY", r.of(keys), r.of(keys), ...r.percent(50) ? ["REPLACE"] : []],
  (r) => ["GETBIT", r.of(keys), r.of(places)],
  (r) => ["SETBIT", r.of(keys), r.of(["0", "7", "8", "100", "-1", "4294967296", "x"]), r.of(["0", "1", "1", "2"])],
  (
    r
  ) => [
    "BITCOUNT",
    r.of(keys),
    ...r.percent(70) ? [r.of(places), r.of(places), ...r.percent(50) ? [r.of(["BYTE", "BIT", "bit", "NIB"])] : []] : []
  ],
  (
    r
  ) => [
    "BITOP",
    r.of(["AND", "OR", "XOR", "NOT", "DIFF", "DIFF1", "ANDOR", "ONE", "NOR"]),
    r.of(keys),
    ...several(r, () => [r.of(keys)])
  ],
  (r) => [r.of(["TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME"]), r.of(keys)],
  (r) => r.of([["PEXPIRE", r.of(keys), briefly], ["SET", r.of(keys), r.of(values), "PX", briefly]]),
  (r) => r.of([["PING"], ["PING", "a"], ["ECHO", "a"], ["NOPE", "a", "b"]])
]

/** Those that aren't kept between MULTI and EXEC, or are more useful outside. */
const byThemselves: typeof onKeys = [
  (r) => [r.of(["TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME"]), r.of(keys)],
  (r) => ["KEYS", r.of(patterns)],
  (
    r
  ) => [
    "SCAN",
    "0",
    "COUNT",
    r.of(["1000", "1000", "0", "x"]),
    ...r.percent(50) ? ["MATCH", r.of(patterns)] : [],
    ...r.percent(20) ? ["TYPE", r.of(["string", "list"])] : []
  ],
  () => ["DBSIZE"],
  (r) =>
    r.percent(20)
      ? [r.of(["FLUSHDB", "FLUSHALL"]), ...r.percent(30) ? [r.of(["ASYNC", "SYNC", "NOW"])] : []]
      : ["DBSIZE"],
  () => ["MULTI"],
  () => ["MULTI"],
  (r) => [r.of(["EXEC", "DISCARD", "UNWATCH"])]
]

/** The next command; one in twenty has a word too many, or too few, or another one. */
export const randomCommand = (random: Random, isInTransaction: boolean): Words => {
  if (isInTransaction && random.percent(15)) return [random.of(["EXEC", "EXEC", "EXEC", "DISCARD"])]
  const words = random.of(isInTransaction || random.percent(85) ? onKeys : byThemselves)(random)
  if (words.length === 1 || ["DELEX", "SCAN"].includes(words[0]!) || !random.percent(5)) return words
  return random.of([
    words.slice(0, -1),
    [...words, random.of(odd)],
    words.with(1 + random.below(words.length - 1), random.of(odd))
  ])
}

/**
 * Whether only Redis 8.4 and newer can judge the command. Redis 7.0 lacks most of these, does not check the arguments
 * of BITCOUNT on an absent key, and counts in DBSIZE a key that was stored with an expiry in the past.
 */
export const needsRedis8 = (words: Words): boolean =>
  words.some((word) => /^(DELEX|IFEQ|IFNE|DIFF1?|ANDOR|ONE|BITCOUNT|DBSIZE)$/.test(word))
