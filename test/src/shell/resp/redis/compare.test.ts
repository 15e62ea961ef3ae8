// Goal: commands are answered as by Redis. Method: what Redis 8.8 answered to random commands (compare.ts has recorded it, and does
// the same with a Redis that is there).
import { expect, test } from "vitest"
import { areSame, differencesFrom, type Exchange, lockstep, recordedIn } from "./compare.ts"

test.each([["answers.jsonl", 1_200], ["transactions.jsonl", 1_000]])(
  "%s is answered as Redis did",
  async (name, count) => {
    const recorded = recordedIn(name)
    expect(await differencesFrom(recorded, lockstep())).toEqual([])
    expect(recorded.length).toBeGreaterThanOrEqual(count)
  }
)

test("each of 54 commands has a recorded answer that is no error", () => {
  const accepted = recordedIn("answers.jsonl").filter(([, reply]) => !reply.startsWith("-"))
  expect(new Set(accepted.map(([[name]]) => name!.toUpperCase())).size).toBe(54)
})

test.each(["*1\r\n:-1\r\n", "*1\r\n:100\r\n"])("another answer within EXEC is noticed: %j", async (reply) => {
  const exchanges: ReadonlyArray<Exchange> = [[["MULTI"], "+OK\r\n"], [["TTL", "a"], "+QUEUED\r\n"], [["EXEC"], reply]]
  expect(await differencesFrom(exchanges, lockstep())).toHaveLength(1)
})

test("other answers are noticed", () => {
  expect(areSame(["GET", "a"], "$-1\r\n", "$0\r\n\r\n")).toBe(false)
  expect(areSame(["SET", "a", "1"], "-ERR syntax error\r\n", "-BUSY others\r\n")).toBe(false)
  expect(areSame(["TTL", "a"], ":100\r\n", ":-1\r\n")).toBe(false)
  expect(areSame(["KEYS", "*"], "*1\r\n$1\r\na\r\n", "*1\r\n$1\r\nb\r\n")).toBe(false)
})
