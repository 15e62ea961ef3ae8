// Goal: commands get the same replies as in Redis. Method: the replies of Redis 8.8 to random commands, which
// compare.ts recorded. That program can also compare with a running Redis.
import { expect, test } from "vitest"
import { areSame, differencesFrom, type Exchange, lockstep, recordedIn } from "./compare.ts"

test.each([["answers.jsonl", 1_200], ["transactions.jsonl", 1_000]])(
  "the commands in %s get the replies that Redis gave",
  async (name, count) => {
    const recorded = recordedIn(name)
    expect(await differencesFrom(recorded, lockstep())).toEqual([])
    expect(recorded.length).toBeGreaterThanOrEqual(count)
  }
)

test("each of 54 commands has a recorded reply that is not an error", () => {
  const accepted = recordedIn("answers.jsonl").filter(([, reply]) => !reply.startsWith("-"))
  expect(new Set(accepted.map(([[name]]) => name!.toUpperCase())).size).toBe(54)
})

test.each(["*1\r\n:-1\r\n", "*1\r\n:100\r\n"])(
  "the comparison detects a different reply within EXEC: %j",
  async (reply) => {
    const exchanges: ReadonlyArray<Exchange> = [
      [["MULTI"], "+OK\r\n"],
      [["TTL", "a"], "+QUEUED\r\n"],
      [["EXEC"], reply]
    ]
    expect(await differencesFrom(exchanges, lockstep())).toHaveLength(1)
  }
)

test("the comparison detects different values, errors, TTLs and lists", () => {
  expect(areSame(["GET", "a"], "$-1\r\n", "$0\r\n\r\n")).toBe(false)
  expect(areSame(["SET", "a", "1"], "-ERR syntax error\r\n", "-BUSY others\r\n")).toBe(false)
  expect(areSame(["TTL", "a"], ":100\r\n", ":-1\r\n")).toBe(false)
  expect(areSame(["KEYS", "*"], "*1\r\n$1\r\na\r\n", "*1\r\n$1\r\nb\r\n")).toBe(false)
})
