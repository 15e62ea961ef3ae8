// Goal: the known scripts of client libraries have the same effect as in Redis, atomically. Method: sequences of calls
// and replies over a store in memory, while time passes. The tests in test/src/shell/resp/clients run some of the
// libraries themselves.
import { expect, test } from "vitest"
import { libraryScripts } from "../../../../src/shell/resp/LibraryScripts.ts"
import { runDialogue } from "./dialogue.ts"
import { MemoryGateway, serverOf, Terminal } from "./fakes.ts"

/** What is typed, with NAME for a script, and its answer; or milliseconds that pass. */
type Step = readonly [typed: string, answer: string] | number

const scripts: Readonly<Record<string, string>> = {
  "rate-limiter-flexible": "929af6b5d6bbcaa6809b36652641093dcda56a38",
  "rate-limit-redis 6": "25c3c60e3952eebe3191872eb4e947642502c4e0",
  "rate-limit-redis 4": "c508b6f02c30c4b2b22146bdf4eb2bd49ec04691",
  "rate-limit-redis, to look": "ac9716023b63afc9e096020120083f27bf028f6e",
  limits: "401a7cf754c29da17850c13a3ae3908cc09dfea0",
  "go-redis, to add to what is there": "350853a41e3940b47f29a6d14b7e3792dd506b6e",
  "django-redis, to increment a key that exists": "b547dcb8ff8d81cffc47456a3d6d53498f815adc",
  "django-redis, with ignore_key_check": "42f906b2cfa5868b7f07deef39428ecebe04d1c6",
  "redis-py, to extend": "dd83194a6cb2db0fcb18a15891cadafcc3653a9e",
  "redsync, to release": "d4c2f7344baa4e058328158f12738c9f9d895a11",
  "redsync, to keep or take": "3fbda6690336b23d5563b916310efc5925882de2",
  "redislock, time left": "d4756acb785b4f73e29400ce367850ca539f3a10",
  "redislock, to take": "12f495b3bae41c50bb1396875e343b985aa9c1dc"
}

const dialogues: Readonly<Record<string, ReadonlyArray<Step>>> = {
  "rate-limiter-flexible": [
    ["EVALSHA X 1 k 2 10 and more", "*2 | :2 | :10000"],
    ["EVALSHA X 1 k 2", "-ERR this script has one key and 2 arguments"],
    4000,
    ["EVALSHA X 1 k 3 10", "*2 | :5 | :6000"],
    6001,
    ["EVALSHA X 1 k 1 10", "*2 | :1 | :10000"],
    ["SET k 7", "+OK"],
    ["EVALSHA X 1 k 1 10", "*2 | :8 | :10000"],
    ["TTL k", ":10"],
    ["SET k a", "+OK"],
    ["EVALSHA X 1 k 1 10", "-ERR value is not an integer or out of range"]
  ],
  "rate-limit-redis 6": [
    ["EVALSHA X 1 k 5000", "*2 | :1 | :5000"],
    1000,
    ["EVALSHA X 1 k 5000", "*2 | :2 | :4000"],
    4001,
    ["EVALSHA X 1 k 5000", "*2 | :1 | :5000"]
  ],
  "rate-limit-redis 4": [
    ["EVALSHA X 1 k 0 5000", "*2 | :1 | :5000"],
    1000,
    ["EVALSHA X 1 k 0 5000", "*2 | :2 | :4000"],
    ["EVALSHA X 1 k 1 5000", "*2 | :3 | :5000"],
    ["PTTL k", ":5000"]
  ],
  "rate-limit-redis, to look": [
    ["EVALSHA X 1 k", "*2 | $-1 | :-2"],
    ["SET k 3 PX 50", "+OK"],
    ["EVALSHA X 1 k", "*2 | $1 | 3 | :50"]
  ],
  limits: [["EVALSHA X 1 k 60 2", ":2"], ["TTL k", ":60"], 10_000, ["EVALSHA X 1 k 60 2", ":4"], ["TTL k", ":50"]],
  "go-redis, to add to what is there": [
    ["EVALSHA X 1 k 2", "$-1"],
    ["EXISTS k", ":0"],
    ["SET k 40", "+OK"],
    ["EVALSHA X 1 k 2", ":42"]
  ],
  "django-redis, to increment a key that exists": [
    ["EVALSHA X 1 k 2", "$-1"],
    ["EXISTS k", ":0"],
    ["SET k 40 PX 100", "+OK"],
    30,
    ["EVALSHA X 1 k -2", ":38"],
    ["PTTL k", ":70"],
    71,
    ["EVALSHA X 1 k 1", "$-1"],
    ["SET k 9223372036854775807", "+OK"],
    ["EVALSHA X 1 k 1", "-ERR increment or decrement would overflow"]
  ],
  "django-redis, with ignore_key_check": [
    ["EVALSHA X 1 k 2", ":2"],
    ["EVALSHA X 1 k -5", ":-3"],
    ["SET k a", "+OK"],
    ["EVALSHA X 1 k 1", "-ERR value is not an integer or out of range"]
  ],
  "redis-py, to extend": [
    ["EVALSHA X 1 k a 50 0", ":0"],
    ["SET k a PX 100", "+OK"],
    30,
    ["EVALSHA X 1 k a 50 0", ":1"],
    ["PTTL k", ":120"],
    ["EVALSHA X 1 k a soon 0", "-ERR value is not an integer or out of range"]
  ],
  "redsync, to release": [
    ["EVALSHA X 1 k a", ":-1"],
    ["SET k a", "+OK"],
    ["EVALSHA X 1 k b", ":0"],
    ["EVALSHA X 1 k a", ":1"],
    ["EXISTS k", ":0"]
  ],
  "redsync, to keep or take": [
    ["EVALSHA X 1 k a 100", ":1"],
    50,
    ["EVALSHA X 1 k a 100", ":1"],
    ["PTTL k", ":100"],
    ["EVALSHA X 1 k b 900", ":0"],
    ["PTTL k", ":100"],
    101,
    ["EVALSHA X 1 k b 900", ":1"]
  ],
  "redislock, time left": [
    ["EVALSHA X 1 k a", ":-3"],
    ["SET k a PX 70", "+OK"],
    ["EVALSHA X 1 k a", ":70"],
    ["EVALSHA X 1 k b", ":-3"]
  ],
  "redislock, to take": [
    ["EVALSHA X 1 k tokenA 5 100", "+OK"],
    ["EVALSHA X 1 k other 5 100", "$-1"],
    ["EVALSHA X 1 k tokenB 5 200", "+OK"],
    ["GET k", "$6 | tokenB"],
    ["PTTL k", ":200"],
    ["EVALSHA X 1 k tokenBB -1 200", "-ERR value is not an integer or out of range"]
  ]
}

test.each(Object.entries(dialogues))("%s", async (name, steps) => {
  const gateway = new MemoryGateway()
  const server = serverOf(gateway)
  const digest = scripts[name]!
  // As if it had seen the text.
  server.scripts.set(digest, digest)
  const terminal = new Terminal(server)
  for (const step of steps) {
    if (typeof step === "number") gateway.pass(step)
    else await runDialogue([[step[0].replace("EVALSHA X", `EVALSHA ${digest}`), step[1]]], undefined, terminal)
  }
  const { arguments: count } = libraryScripts.get(digest)!
  const wanted = ["no arguments", "one argument"][count] ?? `${count} arguments`
  await runDialogue(
    [[`EVALSHA ${digest} 2 k l a b c d`, `-ERR this script has one key and ${wanted}`]],
    undefined,
    terminal
  )
})

test("every known library script has a test", () =>
  expect(Object.values(scripts).toSorted()).toEqual([...libraryScripts.keys()].toSorted()))
