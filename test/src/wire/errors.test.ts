import { once } from "node:events"
import { runInNewContext } from "node:vm"
import { Worker } from "node:worker_threads"
import { expect, test } from "vitest"
import { errorMessage, errorStack, isError, toError } from "../../../src/wire/errors.ts"

test.each<[string, () => unknown]>([
  ["an error", () => new TypeError("no disk")],
  ["an error from another realm", () => runInNewContext("new TypeError('no disk')")],
  ["a worker's uncaught error", async () => {
    const [error] = await once(new Worker("throw new TypeError('no disk')", { eval: true }), "error")
    return error
  }]
])("%s keeps its identity, its message and its stack", async (_, make) => {
  const error = await make()
  expect(toError(error)).toBe(error)
  expect(errorMessage(error)).toBe("no disk")
  expect(errorStack(error)).toMatch(/TypeError: no disk\n +at /)
})

test.each([
  ["no disk", "no disk"],
  [undefined, "undefined"],
  [{ message: "no disk" }, "[object Object]"]
])("the thrown value %j becomes a string", (thrown, text) => {
  expect(isError(thrown)).toBe(false)
  expect([errorMessage(thrown), errorStack(thrown), toError(thrown).message]).toEqual([text, text, text])
})

test("the message stands in for a missing stack", () => {
  expect(errorStack(Object.assign(new Error("no disk"), { stack: undefined }))).toBe("no disk")
})
