import { expect, onTestFinished, test } from "vitest"
import { Threads } from "../../../../../check/tools/linearizability/check/parallel.ts"
import { model, steps } from "./countedModel.ts"

test("two threads each do half of the work on two keys, for a model from a module", async () => {
  const threads = new Threads(2)
  onTestFinished(() => threads.close())
  const common = { client: 0, op: "count", value: null, output: null }
  const history = Array.from({ length: 200 }, (_, n) => ({ ...common, key: `k${n % 2}`, call: n, return: n }))
  const module = new URL("./countedModel.ts", import.meta.url)
  expect((await threads.check(history, model, { module, timeoutMs: Infinity })).verdict).toBe("ok")
  expect([...steps]).toEqual([100, 100])
})
