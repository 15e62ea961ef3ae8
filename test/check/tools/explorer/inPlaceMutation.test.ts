// Goal: a model that changes a value in place never passes. Method: each function of a model does so in turn.
import { runInThisContext } from "node:vm"
import { describe, expect, test } from "vitest"
import { explore, modelOfStates, violationText } from "../../../../entries/explorer.ts"
import type { Model } from "../../../../entries/explorer.ts"

interface Till {
  total: number
  coins: Array<number>
  drawer: { open?: boolean }
}

const first = (): Till => ({ total: 0, coins: [2, 1], drawer: { open: false } })

/** The first line of each violation; the exploration must be incomplete. */
const complaints = async <A, M, G>(model: Model<A, M, G>): Promise<ReadonlyArray<string>> => {
  const { result } = await explore(model)
  expect(result.complete).toBe(false)
  return result.violations.map((violation) => violationText(violation).split("\n")[0]!)
}

const inPlace = (name: string): unknown => [expect.stringMatching(new RegExp(`^${name} throws .* in place`))]

describe.each(["strict", "sloppy"])("a step of modelOfStates in %s mode", (mode) => {
  test.each([
    "till.total = 1",
    "if (till.coins.length < 4) till.coins.push(5)",
    "till.coins.pop()",
    "till.coins.sort()",
    "till.coins.length = 0",
    "till.drawer.open = true",
    "till.drawer.jammed = true",
    "delete till.drawer.open"
  ])("is reported for %s", async (change) => {
    const source = `${mode === "strict" ? `"use strict";` : ""} (till) => { ${change}; return [{ ...till }] }`
    const pay = runInThisContext(source) as (till: Till) => ReadonlyArray<Till>
    const model = modelOfStates({ name: "till", first: first(), steps: { pay }, always: {} })
    expect(await complaints(model)).toEqual(inPlace("pay"))
  })
})

test("an invariant that sorts the state is reported", async () => {
  const always = { Cheap: ({ coins }: Till) => coins.sort()[0] === 1 }
  expect(await complaints(modelOfStates({ name: "till", first: first(), steps: {}, always }))).toEqual(inPlace("Cheap"))
})

test.each([new Set([1]), new Map([[1, 2]])])("a state with %o is refused: freezing cannot protect it", async (held) => {
  const refusal = `a ${held.constructor.name} is not plain JSON`
  await expect(explore(modelOfStates({ name: "bag", first: { held }, steps: {}, always: {} }))).rejects.toThrow(refusal)
  const later = modelOfStates<object>({ name: "bag", first: {}, steps: { fill: () => [{ held }] }, always: {} })
  expect(await complaints(later)).toEqual([`fill throws ${refusal}`])
})

describe("in a model of actors", () => {
  type Tills = Model<Till, Till, Till>
  const quiet: Tills = {
    name: "tills",
    actors: ["left", "right"],
    root: { actors: [first(), first()], messages: [first()], left: {}, ghost: first() },
    actions: [],
    dest: () => 0,
    receives: () => "receive",
    handle: (actor) => ({ actor, sends: [] }),
    remember: (ghost) => ghost,
    properties: [],
    mustReach: []
  }
  const spend = (till: Till): Till => Object.assign(till, { total: 1 })
  const reverse = (list: ReadonlyArray<Till>): boolean => (list as Array<Till>).reverse().length > 0
  const relabel = (step: object): boolean => Object.assign(step, { label: "" }) === step
  const cases: ReadonlyArray<readonly [what: string, name: string, changed: Partial<Tills>]> = [
    ["an actor", "pay", { actions: [{ name: "pay", outcomes: (till) => [{ actor: spend(till), sends: [] }] }] }],
    ["a message", "handle", { handle: (actor, message) => ({ actor, sends: [spend(message)] }) }],
    ["the ghost", "remember", { remember: spend }],
    ["the list of actors", "P", { properties: [{ name: "P", reads: "actors", holds: reverse }] }],
    ["a world", "P", { properties: [{ name: "P", reads: "world", holds: ({ actors }) => reverse(actors) }] }],
    ["a step", "P", { properties: [{ name: "P", reads: "step", holds: relabel }] }]
  ]
  cases.forEach(([what, name, changed]) => {
    test(`a change to ${what} is reported`, async () => {
      expect(await complaints({ ...quiet, ...changed })).toEqual(inPlace(name))
    })
  })

  test("a change to a long list that an earlier step returned is reported", async () => {
    const coins = Array.from({ length: 40 }, () => 0)
    const outcomes = (till: Till) => {
      coins[0] = (till.coins[0]! + 1) % 5
      return [{ actor: { ...till, coins }, sends: [] }]
    }
    expect(await complaints({ ...quiet, actions: [{ name: "count", outcomes }] })).toEqual(inPlace("count"))
  })
})
