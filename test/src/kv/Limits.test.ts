// Goal: each limit accepts its boundary, and refuses more with an error that names it. Method: by example.
import { expect, test } from "vitest"
import {
  exceeded,
  fitsEntry,
  limitsFor,
  maxDurationMs,
  operationBytes,
  operationProblem
} from "../../../src/kv/Limits.ts"

const limits = limitsFor({ key: 2, value: 3, entry: 4, reply: 5 })
const swap = { op: "swap", from: [], to: [] } as const

test("a character beyond Latin-1 doubles the size of an entry", () => {
  expect(["中中", "xxxé", "xxxxx", "xx中"].map((value) => fitsEntry(value, limits))).toEqual([true, true, false, false])
})

test("the size of an operation is that of its keys and values", () => {
  const operations = [
    { op: "get", key: "k" },
    { op: "put", key: "k", value: "abc" },
    { op: "cas", key: "k", from: null, to: "ab" },
    { op: "cas", key: "k", from: "a", to: null },
    { op: "swap", from: [["k", null]], to: [["k", "ab"]], lives: [["k", 100]], until: [["k", 100]] }
  ] as const
  expect(operations.map(operationBytes)).toEqual([1, 4, 3, 2, 6])
})

test("an operation that is larger than an entry is refused", () => {
  expect(["abc", "abcd"].map((value) => operationProblem({ op: "put", key: "k", value }, limits)))
    .toEqual([undefined, "ERR the request needs a log entry of more than 4 bytes"])
})

test("a TTL or an expiry time is refused unless it is a whole number in its range", () => {
  for (
    const [field, most, error] of [
      ["lives", maxDurationMs, exceeded.duration],
      ["until", Number.MAX_SAFE_INTEGER, exceeded.number]
    ] as const
  ) {
    const problem = (n: number | null) => operationProblem({ ...swap, [field]: [["k", n]] }, limits)
    expect([null, 0, most].map(problem)).toEqual([undefined, undefined, undefined])
    expect([-1, 0.5, most + 1].map(problem)).toEqual([error, error, error])
  }
})

test("the error of a limit states that limit", () => {
  expect([exceeded.key, exceeded.value, exceeded.grownValue, exceeded.reply].map((error) => error(limits)))
    .toEqual([
      "ERR key longer than 2 bytes",
      "ERR value longer than 3 bytes",
      "ERR value would be longer than 3 bytes",
      "ERR reply of more than 5 bytes"
    ])
})
