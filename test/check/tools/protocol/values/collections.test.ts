// Goal: no method changes a Set or Map of `same`, which all searches of the process share.
import { describe, expect, test } from "vitest"
import { apart } from "../../../../../check/tools/protocol/values/apart.ts"
import { methodsBy } from "../../../../../check/tools/protocol/values/collections.ts"
import { same } from "../../../../../check/tools/protocol/values/index.ts"

describe.each([["same", same], ["apart", (value) => apart(same(value))]])("a Map of %s", (name, frozen) => {
  test.each([["getOrInsert", 0], ["getOrInsertComputed", () => 0]])("lets %s only read", (method, initial) => {
    const entries: Array<[unknown, unknown]> = [[name, method], [{ id: 1 }, 1]]
    const map = frozen(new Map(entries))
    expect([map[method](name, initial), map[method]({ id: 1 }, initial)]).toEqual([method, 1])
    for (const key of ["absent", { id: 2 }]) {
      expect(() => map[method](key, initial)).toThrow(`a Map of the state is changed in place by ${method}()`)
    }
    expect(map.size).toBe(2)
  })
})

test.each([["set", Set], ["map", Map]])("a %s refuses a method that a later Node adds", (name, { prototype }) => {
  Object.defineProperty(prototype, "later", { value: () => {}, configurable: true })
  try {
    expect(() => methodsBy(same)[name].later()).toThrow("changed in place by later()")
  } finally {
    Reflect.deleteProperty(prototype, "later")
  }
})
