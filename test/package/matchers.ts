// package.slow.test.ts runs and type-checks this file in projects with each supported version of vitest.
import { kv } from "lockstep/linearizability"
import "lockstep/linearizability/vitest"
import { explore } from "lockstep/protocol"
import "lockstep/protocol/vitest"
import { expect, test } from "vitest"

const history = (output: string) => [
  { client: 1, op: "put", key: "k", value: "v", call: 0, return: 1, output: null },
  { client: 2, op: "get", key: "k", value: null, call: 2, return: 3, output }
]

const counter = (limit: number) =>
  explore<{ n: number }>({
    init: [{ n: 0 }],
    actions: { Add: ({ n }) => n < 2 && { n: n + 1 } },
    always: { Small: ({ n }) => n <= limit }
  })

test("toBeLinearizable passes and fails", () => {
  expect(history("v")).toBeLinearizable(kv)
  expect(history("w")).not.toBeLinearizable(kv)
  expect({ history: history("v") }).toEqual({ history: expect.toBeLinearizable(kv) })
  expect(() => expect(history("w")).toBeLinearizable(kv)).toThrow("is not linearizable")
  // @ts-expect-error A model is needed.
  expect(() => expect(history("v")).toBeLinearizable()).toThrow()
})

test("toHold passes and fails", async () => {
  const passed: Promise<void> = expect(counter(2)).resolves.toHold()
  await passed
  const violated = await counter(1)
  expect(violated).not.toHold()
  expect(() => expect(violated).toHold()).toThrow("Small")
})
