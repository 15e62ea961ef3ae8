// Goal: a program that logs an error of the client library logs no key and no value.
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import { format, inspect } from "node:util"
import { expect, test } from "vitest"
import { connect, OutcomeUnknown, SessionExpired, Unavailable } from "../../../entries/client.ts"

const operation = { op: "put", key: "secret-key", value: "secret-value" }

const logged = (error) => {
  const lines = []
  const logger = Logger.map(Logger.formatJson, (line) => lines.push(line))
  Effect.runSync(Effect.provide(Effect.logError(error, Cause.fail(error)), Logger.layer([logger])))
  return lines.join()
}

const printed = (error) =>
  [
    error.stack,
    JSON.stringify(error),
    JSON.stringify(Reflect.ownKeys(error).map((name) => error[name])),
    format("%s %o %O", error, error, error),
    inspect(new Error("wrapped", { cause: error }), { depth: null, showHidden: true, customInspect: false }),
    logged(error)
  ].join("\n")

test.each(Object.entries({ Unavailable, OutcomeUnknown, SessionExpired }))(
  "%s has its operation, but does not print it",
  (_, Class) => {
    const error = new Class({ operation, reason: "no leader" })
    expect(error.operation).toBe(operation)
    expect(printed(error)).toContain(error.reason)
    expect(printed(error)).not.toContain("secret")
  }
)

test.each([
  ["a closed client", (client) => client.close().then(() => client.put(operation.key, operation.value))],
  ["bytes with a TTL", (client) => client.put(operation.key, Buffer.from(operation.value), { ttl: 1000 })]
])("the error for %s has no key and no value", async (_, call) => {
  // Each call fails before the client connects.
  const client = connect({ servers: ["127.0.0.1:1"] })
  const error = await call(client).catch((error) => error).finally(client.close)
  expect(error).toBeInstanceOf(Error)
  expect(printed(error)).not.toContain("secret")
})
