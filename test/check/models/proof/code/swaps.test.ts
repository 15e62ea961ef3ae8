// Goal: what the proof of atomic commit assumes of ids and swaps is true of the code. Method: random inputs.
import { describe, expect, test } from "vitest"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { executeAt, livesOf, written } from "../../../../../src/kv/Map.ts"
import type { Said, Swap } from "../../../../../src/kv/Map.ts"
import * as Table from "../../../../../src/kv/Table.ts"
import { homeOf, slotOf, transactionId } from "../../../../../src/shards/Ledger.ts"

const random = new Random(1)
const pairs = <T>(values: ReadonlyArray<T>): Array<[string, T]> =>
  ["a", "b", "c"].filter(() => random.percent(40)).map((key) => [key, random.of(values)])

describe("The proof of atomic commit assumes that", () => {
  test("an id determines its home and its slot", () => {
    const any = (): number => random.of([1, 2 + random.below(1000), 2 ** 53 - 1 - random.below(1000)])
    for (let n = 0; n < 200; n++) {
      const [home, slot] = [any(), { session: any(), seq: any() }]
      const id = transactionId(home, slot)
      expect([homeOf(id), slotOf(id)]).toEqual([home, slot])
    }
  })

  test("the data after a successful swap depends on neither the time, the expiry times nor the comparisons", () => {
    let successes = 0
    for (let n = 0; n < 1000; n++) {
      const said = (): Array<Said> => pairs(["x", "y", null])
      const swap: Swap = { op: "swap", from: said(), to: said(), lives: pairs([5, null]), until: pairs([3, null]) }
      const data = Table.tableOf(pairs(["x", "y"]))
      const done = executeAt(random.below(3), Table.tableOf(pairs([3, 4]), (end) => end), data, swap)
      expect(livesOf(swap)).toBe(swap.lives)
      if (done.response !== true) continue
      successes++
      expect(Table.entries(done.data)).toEqual(Table.entries(written(data, swap.to)))
    }
    expect(successes).toBeGreaterThan(50)
  })
})
