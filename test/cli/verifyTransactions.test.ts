// Goal: `lockstep verify` silently ignores no flag for a file of transactions.
import { fileURLToPath } from "node:url"
import { expect, test } from "vitest"
import { verifyHistories } from "../../cli/common/verifying.ts"
import type { VerifyFlags } from "../../cli/common/verifying.ts"

const example = fileURLToPath(new URL("../../examples/transactions/write-skew.edn", import.meta.url))

test("flags about operations on single objects are refused", async () => {
  const flags = {
    paths: [example],
    consistency: "linearizable",
    level: "serializable",
    timeout: 10,
    memory: 100,
    threads: 1,
    verdictOnly: false,
    json: false
  } as const
  const none = {
    model: undefined,
    format: undefined,
    fail: undefined,
    nil: undefined,
    keys: undefined,
    init: undefined,
    key: undefined,
    staleBound: undefined
  }
  const message = async (more: Partial<VerifyFlags>) =>
    (await verifyHistories({ ...none, ...flags, ...more }, new AbortController().signal)).message
  expect(await message({})).toBe("")
  expect(await message({ model: "kv" })).toMatch(/has transactions, and --model is for operations on single objects/)
  expect(await message({ consistency: "sequential" })).toMatch(/--consistency/)
  expect(await message({ key: "x" })).toMatch(
    /write-skew.edn:1:1: --key is for transactions that are written \[key \[operation/
  )
})
