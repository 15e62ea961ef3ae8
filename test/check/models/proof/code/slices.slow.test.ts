// Goal: the reader's `slice` allows what JavaScript returns. Method: random lists, given in another order.
import { describe, expect, test } from "vitest"
import { shardRulesOf } from "../../../../../check/models/proof/code/kv/index.ts"
import { not, number, smt } from "../../../../../check/models/proof/logic/index.ts"
import type { Term } from "../../../../../check/models/proof/logic/index.ts"
import { equal, setOf } from "../../../../../check/models/proof/symbolic/index.ts"
import type { Value } from "../../../../../check/models/proof/symbolic/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { edited } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"

const listOf = (items: readonly number[]): Value => setOf(items.map(number))

const read = (expression: string, list: readonly number[]): Value => {
  const rule = `export const Cut = (list) => ${expression}\nexport const Wanted`
  return shardRulesOf(edited(["src/shards/Coordinator.ts", "export const Wanted", rule]))("Coordinator.Cut")(() =>
    listOf(list)
  )
}

const isPossible = async (formula: Term): Promise<boolean> =>
  (await solver!.ask(smt([[undefined, formula]]).text, { rlimit: 200_000 })).verdict === "sat"

describe.skipIf(!solver)(`slice${withoutSolver}`, () => {
  test.each<[string, (list: number[]) => number[]]>([
    ["list.slice(0, 1)", (list) => list.slice(0, 1)],
    ["list.slice(1)", (list) => list.slice(1)]
  ])("%s may have its real result, and has no other element", async (expression, real) => {
    const random = new Random(1)
    for (let n = 0; n < 20; n++) {
      const list = Array.from({ length: random.below(5) }, () => random.below(4))
      const result = read(expression, [...new Set(list)].toSorted())
      expect(await isPossible(equal(result, listOf(real(list)))), `${list}`).toBe(true)
      expect(await isPossible(equal(result, listOf([...real(list), 9]))), `${list}`).toBe(false)
    }
  })

  test("the first element of a list is there", async () => {
    expect(await isPossible(not(equal(read("list.slice(0, 1)", [3]), listOf([3]))))).toBe(false)
  })

  test.each(["list.slice()", "list.slice(2)", "list.slice(0, 2)", "list.slice(1, 1)"])("refuses %s", (expression) => {
    expect(() => read(expression, [1])).toThrow("this call of slice is not supported")
  })
})
