// Goal: a program that compares arguments by identity is refused, and one that compares them by value keeps its verdicts.
import { isDeepStrictEqual } from "node:util"
import { describe, expect, test } from "vitest"
import { Recorder, sequential } from "../../../../../entries/linearizability.ts"
import { entries, serial } from "./entries.ts"

const REFUSAL = "join of model sequential compares an argument by identity"

const club = (has) =>
  sequential([], { join: (members, user) => has(members, user) ? [members, false] : [[...members, user], true] })
const joins = (second) => serial(["join", { id: 1 }, true], ["join", { id: 1 }, second])

const asText = (state) => JSON.stringify([...state])
const byIdentity = {
  "includes": club((all, user) => all.includes(user)),
  "=== on the whole state": sequential(null, { join: (owner, user) => [user, owner !== user] }),
  "a push in place": sequential(
    { all: [] },
    { join: (state, user) => [state, !state.all.includes(user) && state.all.push(user) > 0] }
  ),
  "a change to the member that it finds": sequential([], {
    join: (all, user) => {
      const member = all.find((each) => each === user)
      if (member !== undefined) member.visits = 2
      return member === undefined ? [[...all, user], true] : [all, false]
    }
  }),
  "a Set": sequential(
    new Set(),
    { join: (all, user) => [new Set(all).add(user), !all.has(user)] },
    { equal: isDeepStrictEqual, hash: asText }
  ),
  "the keys of a Map": sequential(
    new Map(),
    { join: (all, user) => [new Map(all).set(user, 1), !all.has(user)] },
    { equal: isDeepStrictEqual, hash: asText }
  )
}

describe.each(Object.entries(entries))("%s", (_, verdictOn) => {
  test.each(Object.entries(byIdentity))("refuses a model with %s, for a correct and a faulty service", (_, model) => {
    expect(() => verdictOn(joins(false), model)).toThrow(REFUSAL)
    expect(() => verdictOn(joins(true), model)).toThrow(REFUSAL)
  })

  test("judges a model that compares by value", () => {
    const model = club((all, user) => all.some(({ id }) => id === user.id))
    expect([verdictOn(joins(false), model), verdictOn(joins(true), model)]).toEqual(["ok", "illegal"])
  })

  test("accepts a model that changes one of two equal accounts", () => {
    const open = (all, one) => {
      for (const old of all) old.n++
      all.push(one)
      return [all, all.reduce((sum, { n }) => sum + n, 0)]
    }
    expect(verdictOn(serial(["open", { n: 1 }, 1], ["open", { n: 1 }, 3]), sequential([], { open }))).toBe("ok")
  })

  test("accepts a model that looks for its own copy of the argument", () => {
    const rank = (all, given) => {
      const entry = { ...given }
      const sorted = [...all, entry].sort((a, b) => b.points - a.points)
      return [sorted, sorted.indexOf(entry)]
    }
    const history = serial(["rank", { points: 5 }, 0], ["rank", { points: 5 }, 1])
    expect(verdictOn(history, sequential([], { rank }))).toBe("ok")
  })

  test("accepts a model that appends a list to an equal one", () => {
    const append = (all, more) => {
      for (const item of more) all.push(item)
      return [all, all.length]
    }
    expect(verdictOn(serial(["append", [1], 1], ["append", [1], 2]), sequential([], { append }))).toBe("ok")
  })
})

test.each([
  ["a part of an argument", [], { user: { id: 1 } }, ({ user }) => user],
  ["a Buffer", [], Buffer.from("a"), (bytes) => bytes],
  ["a date of the initial state", [new Date(0)], new Date(0), (day) => day]
])("the identity of %s is refused", async (_, init, argument, partOf) => {
  const model = sequential(init, { join: (all, given) => [[...all, partOf(given)], all.includes(partOf(given))] })
  const recorder = new Recorder()
  const client = recorder.client(model, { join: async () => false })
  await client.join(argument)
  await client.join(argument)
  expect(() => entries.checkLinearizable(recorder.history(), model)).toThrow(REFUSAL)
})
