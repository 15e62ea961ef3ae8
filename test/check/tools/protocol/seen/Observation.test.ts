import { expect, test } from "vitest"
import { agrees, Observation } from "../../../../../check/tools/protocol/seen/index.ts"
import { numberOf, same } from "../../../../../check/tools/protocol/values/index.ts"

const bag = new Map([[{ to: "a" }, 1], [{ to: "b" }, 2]])

test.each([
  ["an array and a set", [2, 1], new Set([1, 2]), true],
  ["an array that lacks an element", [1, 1], new Set([1, 2]), false],
  ["an array with a further element", [1, 2, 3], new Set([1, 2]), false],
  ["one record twice, and a set of two", [{ m: 1 }, { m: 1 }], new Set([{ m: 1 }, { m: 2 }]), false],
  ["a record with an undefined field in a set", [{ m: 1, n: undefined }], new Set([{ m: 1 }]), true],
  ["sets in a set", [[2, 1], []], new Set([new Set(), new Set([1, 2])]), true],
  ["a sequence in another order", [2, 1], [1, 2], false],
  ["a set and a sequence", new Set([1]), [1], false],
  ["an empty object and an empty function", {}, [], true],
  ["an empty object and an empty set", {}, new Set(), false],
  ["an object on 1..n and a sequence", { 2: "b", 1: "a" }, ["a", "b"], true],
  ["an array and a function from 0", ["a", "b"], { 0: "a", 1: "b" }, false],
  ["pairs and a function", [[{ to: "b" }, 2], [{ to: "a" }, 1]], bag, true],
  ["pairs with one key twice", [[{ to: "a" }, 1], [{ to: "a" }, 1]], bag, false],
  ["a Map and a record", new Map([["a", 1]]), { a: 1 }, true],
  ["a record that lacks a field", { a: 1 }, { a: 1, b: 2 }, false],
  ["a field that is undefined", { a: 1, b: undefined }, { a: 1 }, true],
  ["a string and a number", "1", 1, false],
  ["undefined and null", undefined, null, false],
  ["a bigint", 3n, 3, true],
  ["a Date and an empty function", new Date(0), [], false]
])("an observed value is compared correctly with the specification's: %s", (_, seen, own, expected) => {
  expect(agrees(seen, same(own))).toBe(expected)
})

const state = numberOf({ log: { "s1": [{ term: 1 }, { term: 2 }], "a.b": [] }, votes: new Set(["a", "b"]) })
const observed = (seen) => new Observation(seen, ["log", "votes"], "here")

test.each([
  [{ "log.s1[2].term": 2, "log.s1.1": { term: 1 }, 'log["a.b"]': [] }, true],
  [{ "log.s1[1].term": 2 }, false],
  [{ "log.s1[3]": undefined }, true],
  [{ "log.s1.length": 2 }, false],
  [{ "log.s2": [] }, false]
])("whether the paths %j match the state is %s", (seen, expected) => {
  expect(observed(seen).fits(state)).toBe(expected)
})

test("an unknown variable and a malformed path are bad input", () => {
  expect(() => observed({ "lgo.s1": 1 })).toThrow('here: "lgo" is not a variable: expected log, votes')
  expect(() => observed({ "log.s1[": 1 })).toThrow("is not a path")
})

test("only the parts that differ are listed", () => {
  const [, lines] = observed({ "log.s1": [{ term: 1 }, { term: 3 }], "votes": ["b", "c"] }).nearest(
    [state],
    (n) => n,
    "log"
  )
  expect(lines).toEqual([
    "  log.s1[2].term: specification 2, log 3",
    '  votes: only the specification has "a"',
    '  votes: only the log has "c"'
  ])
})
