// Goal: the keys of a history share the steps of a program, and no key's order of insertion decides another's verdict.
import { expect, test } from "vitest"
import { checkLinearizable, sequential } from "../../../../../entries/linearizability.ts"

const at = (key, call, op, value, output = null) => ({ client: call, key, op, value, output, call, return: call + 1 })

test("a call that each key repeats is searched once, and replayed for each key", () => {
  let calls = 0
  const model = sequential({ n: 0 }, { add: ({ n }) => (calls++, [{ n: n + 1 }, null]) })
  const history = Array.from({ length: 100 }, (_, k) => at(`k${k}`, 2 * k, "add", null))
  expect(checkLinearizable(history, model).verdict).toBe("ok")
  // A step calls the function twice, so a search for each key would make 400 calls in all.
  expect(calls).toBeLessThan(300)
})

test("each key lists its names in its own order", () => {
  const model = sequential(
    {},
    { add: (all, name) => [{ ...all, [name]: 1 }, null], list: (all) => [all, Object.keys(all).join("")] }
  )
  const cases = [["ab", "ab"], ["ab", "ba"], ["ba", "ab"], ["ba", "ba"]]
  for (const keys of cases.flatMap((x) => cases.flatMap((y) => cases.map((z) => [x, y, z])))) {
    const history = keys.flatMap(([added, listed], k) => [
      at(`k${k}`, 6 * k, "add", added[0]),
      at(`k${k}`, 6 * k + 2, "add", added[1]),
      at(`k${k}`, 6 * k + 4, "list", null, listed)
    ])
    expect(checkLinearizable(history, model).keys.map(({ verdict }) => verdict))
      .toEqual(keys.map(([added, listed]) => added === listed ? "ok" : "illegal"))
  }
})
