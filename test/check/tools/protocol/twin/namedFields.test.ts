// Goal: a field with a name on an array, Set or Map is refused, since no hash would see it.
import { describe, expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"

const run = (votes: unknown, Vote: (s: any) => any) =>
  explore<any>({ init: [{ votes }], actions: { Vote }, always: { Any: () => true } })

describe.each<[string, () => object]>([
  ["an array", () => [1]],
  ["a Set", () => new Set([1])],
  ["a Map", () => new Map([[1, 1]])]
])("a named field of %s is refused", (kind, make) => {
  const named = () => Object.assign(make(), { a: true })
  const field = `${kind} with the named field "a"`

  test("in an outcome", () =>
    expect(run(make(), () => ({ votes: named() }))).rejects.toThrow(`Vote: votes is ${field}`))

  test("inside an initial state", () =>
    expect(run({ inner: named() }, () => false)).rejects.toThrow(`init[0].votes contains ${field}`))

  test("if it is added in place", () =>
    expect(run(make(), (s) => ({ votes: Object.assign(s.votes, { a: true }) })))
      .rejects.toThrow("action Vote: votes is changed in place"))
})

test("the index -1 is a name", () =>
  expect(run([], () => ({ votes: Object.assign([], { [-1]: 0 }) }))).rejects.toThrow(`the named field "-1"`))

test("a Set may have methods of its own, with which Immer 10 freezes it", async () => {
  const votes = Object.assign(new Set([1]), { add: () => {}, clear: () => {} })
  expect(await run(new Set(), () => ({ votes }))).toMatchObject({ verdict: "holds", counts: { states: 2 } })
})
