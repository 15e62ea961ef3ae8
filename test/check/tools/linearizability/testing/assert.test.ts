// Goal: `assertLinearizable` passes only a history that has tested each of its operations, and says why it fails.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { runDetailsOf } from "../../../../../check/tools/support/fastCheck.ts"
import * as library from "../../../../../entries/linearizability.ts"
import { linearizable } from "../../../../../check/tools/linearizability/testing/concurrently.ts"

const { assertLinearizable, NotLinearizable, Recorder, sequential, Undecided } = library

const account = sequential(0, {
  deposit: (sum, amount) => [sum + amount, sum + amount],
  balance: (sum) => [sum, sum],
  clear: () => [0, null]
})
const down = (message) => () => Promise.reject(new Error(message, { cause: new Error("refused") }))

/** Makes the calls in turn. A deposit returns its amount, unless `service` replaces it. */
const record = async (service, calls, options) => {
  const recorder = new Recorder(options)
  const client = recorder.client(account, { deposit: async (n) => n, balance: down("?"), clear: down("?"), ...service })
  for (const [op, ...args] of calls) await client[op](...args).catch(() => {})
  return recorder.history()
}

const errorOf = (history, options) => {
  try {
    return assertLinearizable(history, account, options)
  } catch (error) {
    return error
  }
}

test("a correct history passes, and a violation throws NotLinearizable", async () => {
  expect(errorOf(await record({}, [["deposit", 5]]))).toBeUndefined()
  const error = errorOf(await record({}, [["deposit", 5], ["deposit", 1]]))
  expect(error).toBeInstanceOf(NotLinearizable)
  expect(error.message).toContain("deposit(1) returned 1, but the model returns 6")
})

test("a service whose every call throws is undecided, with its last error", async () => {
  const error = errorOf(await record({ deposit: down("no route") }, [["balance"], ["deposit", 5]]))
  expect(error).toBeInstanceOf(Undecided)
  expect(error.message).toMatch(/^no operation was answered[^]*The last error of deposit: Error: no route: .*refused/)
})

test.for([false, true])("reads that all throw are undecided, where hasFailed is %s", async (hasFailed) => {
  let reads = 0
  const calls = [["deposit", 5], ["balance"], ["balance"]]
  const error = errorOf(
    await record({ balance: () => down(`read ${++reads}`)() }, calls, { hasFailed: () => hasFailed })
  )
  expect(error).toBeInstanceOf(Undecided)
  expect(error.message).toMatch(/^balance never returned, and no other result was shown to need it[^]*read 2/)
  expect(error.cause.message).toBe("read 2")
})

test("an update that never returned counts only if another result needs it", async () => {
  const calls = [["deposit", 5], ["clear"], ["balance"]]
  expect(errorOf(await record({ balance: async () => 0 }, calls))).toBeUndefined()
  expect(errorOf(await record({ balance: async () => 5 }, calls)).message).toMatch(/^clear never returned/)
})

test("a search that gives up does not claim that an operation is not needed", () => {
  // Only the gift explains the odd balance, but the search without it has to try all subsets of the payments.
  const till = sequential(0, { pay: (n, x) => [n + x, null], gift: (n) => [n + 1, null], balance: (n) => [n, n] })
  const common = { client: 0, key: "k", value: null, output: null, call: 0, return: 1 }
  const history = [
    { ...common, op: "gift", return: null },
    ...Array.from({ length: 30 }, (_, k) => ({ ...common, op: "pay", value: 2 * k + 2 })),
    { ...common, op: "balance", call: 2, return: 3, output: 931 }
  ]
  expect(() => assertLinearizable(history, till, { memoryBytes: 2 ** 20 }))
    .toThrow("gift never returned, and no other result was shown to need it")
})

test("a property fails if an operation returns in no program, and passes if it throws now and then", async () => {
  const check = (isDown) => {
    const commands = fc.constantFrom(
      { op: "deposit", key: "k", value: 1, run: async (bank) => ++bank.sum },
      { op: "balance", key: "k", run: async (bank) => isDown() ? down("no route")() : bank.sum }
    )
    return runDetailsOf(linearizable(account, { system: () => ({ sum: 0 }), commands }), { seed: 1, numRuns: 10 })
  }
  expect((await check(() => true)).errorInstance).toMatchObject({
    name: "NothingReturned",
    message: expect.stringContaining("balance never returned"),
    cause: { message: "no route" }
  })
  let reads = 0
  expect((await check(() => ++reads % 9 !== 0)).failed).toBe(false)
})
