// Goal: a clerk's `put` sends its TTL in whole milliseconds, and sends nothing if the TTL is invalid.
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"

const put = (ttl: Duration.Input | undefined, value = "v") => {
  const servers = new ScriptedServers()
  const exit = onVirtualTime(servers, Effect.flatMap(makeClerk(), (clerk) => clerk.put("k", value, { ttl })))
  const sent = servers.attempts.flatMap(({ request }) => request.type === "command" ? [request.operation] : [])
  return { sent, error: Exit.isFailure(exit) ? String(exit.cause) : undefined }
}

test.for([["2 seconds", 2_000], [Duration.minutes(1), 60_000], [0.5, 1]] as const)(
  "the TTL %s is %i ms",
  ([ttl, ms]) => {
    expect(put(ttl)).toEqual({ sent: [{ op: "swap", from: [], to: [["k", "v"]], lives: [["k", ms]] }] })
  }
)

test("a put without a TTL stays a put", () => {
  expect(put(undefined)).toEqual({ sent: [{ op: "put", key: "k", value: "v" }] })
})

test.for([0, -1, NaN, Infinity])("the TTL %d is refused", (ttl) => {
  expect(put(ttl)).toEqual({ sent: [], error: expect.stringContaining("expected milliseconds") })
})

test("a null value is refused, because its swap would write nothing and the put would succeed", () => {
  expect(put(1_000, null as never)).toEqual({ sent: [], error: expect.stringContaining("expected a string") })
})
