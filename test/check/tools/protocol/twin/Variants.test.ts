// Goal: a state gets variants only in the variables whose order or duplicates have varied.
import { expect, test } from "vitest"
import { Variants } from "../../../../../check/tools/protocol/twin/Variants.ts"
import { numberOf } from "../../../../../check/tools/protocol/values/index.ts"

test("a Set is reversed once its order has varied, and doubled once it has had a duplicate", () => {
  const listOf = (sent: unknown): string => [...sent as Set<{ id: number }>].map(({ id }) => id).join("")
  const stateOf = (...ids: Array<number>) => {
    const sent = new Set(ids.map((id) => ({ id })))
    return { object: { sent }, row: Int32Array.of(numberOf(sent)) }
  }
  const variants = new Variants<{ sent: unknown }>(["sent"], (sent) => Number(listOf(sent)))
  const after = (...ids: Array<number>): Array<string> => {
    variants.learn(stateOf(), stateOf(...ids))
    return variants.of(stateOf(3, 4)).map(({ object }) => listOf(object.sent))
  }
  expect([after(1, 2), after(2, 1), after(1, 2, 1)]).toEqual([[], ["43"], ["43", "3434"]])
})
