// package.slow.test.ts runs and type-checks this file in projects with each supported version of vitest.
import { kv, oneOf, Recorder, sequential } from "lockstep/linearizability"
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

test("a sequential model gives the recorder its operations and their types", async () => {
  const total = sequential(0, { add: (sum, n: number) => [sum + n, null], read: (sum) => [sum, sum] })
  const recorder = new Recorder()
  const client = recorder.client(total, { add: async (n) => void Math.abs(n), read: async () => 2 })
  await client.add(2)
  const sum: number = await client.read()
  expect(sum).toBe(2)
  expect(recorder.history()).toBeLinearizable(total)
  // @ts-expect-error The operation is misspelt.
  expect(() => recorder.client(total, { add: async () => {}, raed: async () => 2 })).toThrow("no method")
  // @ts-expect-error The output has another type.
  recorder.client(total, { add: async () => {}, read: async () => "2" })
  // @ts-expect-error The value has another type.
  await client.add("2")
  // @ts-expect-error The next state has another type.
  sequential(0, { add: (state) => [`${state}`, null] })
})

test("oneOf keeps those types", async () => {
  const jobs = sequential(["a"], {
    claim: (ready) =>
      ready.length === 0 ? [ready, null] : oneOf(ready, (job) => ready.filter((other) => other !== job)),
    evict: (ready) => oneOf(ready.map((_, k) => [ready.toSpliced(k, 1), null]))
  })
  const recorder = new Recorder()
  const job: string | null = await recorder.client(jobs, { claim: async () => "a", evict: async () => {} }).claim()
  expect(job).toBe("a")
  expect(recorder.history()).toBeLinearizable(jobs)
  // @ts-expect-error The output has another type.
  recorder.client(jobs, { claim: async () => 1, evict: async () => {} })
  // @ts-expect-error The next state has another type.
  sequential(0, { take: () => oneOf([1, 2], () => "state") })
  // @ts-expect-error These are no pairs.
  sequential(0, { take: () => oneOf([1, 2]) })
})

test("toHold passes and fails", async () => {
  const passed: Promise<void> = expect(counter(2)).resolves.toHold()
  await passed
  const violated = await counter(1)
  expect(violated).not.toHold()
  expect(() => expect(violated).toHold()).toThrow("Small")
})
