// Goal: a read goes through the log exactly when that helps, and its caller hears in time why it failed.
// Method: scripted servers on virtual time, for the library's client and for the one inside a server.
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { describe, expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import type { Clerk } from "../../../src/client/Clerk.ts"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Gateway } from "../../../src/client/Gateway.ts"
import { readModes } from "../../../src/client/ReadMode.ts"
import type { InternalReadMode } from "../../../src/client/ReadMode.ts"
import { overdue } from "../../../src/client/Servers.ts"
import type { Answer, Servers, Values } from "../../../src/client/Servers.ts"
import { tableOf } from "../../../src/kv/Table.ts"
import { nowMs } from "../../check/runs/simulation/replicas/virtualTime.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"

const timeoutMs = 3_000
const direct: Answer<Values> = { type: "replied", reply: ["read directly"] }
const expiring: Answer<Values> = overdue
const refused: Answer<Values> = { type: "refused", reason: "internal error" }

/** `reply` gives the reply to each direct read, or `undefined` for none. Without it, servers read only by the log. */
const run = <A>(
  work: Effect.Effect<A, { readonly message: string }, Servers>,
  reply?: (server: string, attempt: number) => Answer<Values> | undefined
) => {
  const servers = new ScriptedServers()
  servers.kv = { ...servers.kv, data: tableOf([["k", "from the log"]]) }
  const asked: Array<string> = []
  if (reply !== undefined) {
    servers.look = (server) =>
      Effect.suspend(() => {
        const answer = reply(server, asked.push(server) - 1)
        return answer === undefined ? Effect.never : Effect.as(Effect.sleep(1), answer)
      })
  }
  const exit = onVirtualTime(
    servers,
    Effect.gen(function*() {
      const start = yield* nowMs
      const told = yield* Effect.match(work, { onSuccess: (value) => value, onFailure: ({ message }) => message })
      return { told, tookMs: Math.round((yield* nowMs) - start) }
    })
  )
  if (Exit.isFailure(exit)) throw exit.cause
  return { ...exit.value, asked, logged: servers.attempts.length > 0 }
}

describe("The library's client", () => {
  const using = <A, E>(work: (clerk: Clerk) => Effect.Effect<A, E>) =>
    Effect.flatMap(makeClerk({ patience: timeoutMs }), work)

  test.each(readModes)("in mode %s reads directly, and through the log if the key may have expired", (read) => {
    const get = using((clerk) => clerk.get("k", { read }))
    expect(run(get, () => direct)).toMatchObject({ told: "read directly", logged: false })
    expect(run(get, () => expiring)).toMatchObject({ told: "from the log" })
    expect(run(get, () => refused).told).toMatch(
      read === "linearizable" ? /^from the log$/ : /^not done: s.: internal error/
    )
    expect(run(get).told).toMatch(read === "linearizable" ? /^from the log$/ : /reads only by its log$/)
    expect(run(get, () => undefined))
      .toMatchObject({ told: expect.stringMatching(/^not done: s.: no answer/), tookMs: timeoutMs, logged: false })
  })

  test("sends lease reads to the leader that it knows, and keeps other reads with the server that answered", () => {
    const reads = ["follower", "follower", "lease", "follower"] as const
    const work = using((clerk) =>
      Effect.andThen(clerk.put("k", "v"), Effect.forEach(reads, (read) => clerk.get("k", { read })))
    )
    const { asked } = run(work, (_, n) => n === 0 ? { type: "notLeader", leader: "s3" } : direct)
    expect(asked.slice(-4)).toEqual([asked[1], asked[1], "s1", asked[1]])
    expect(asked[1]).not.toBe("s1")
  })

  test.each([{ patience: NaN }, { sessionTimeout: 0 }, { sessionTimeout: 1.5 }])("refuses the option %o", (options) => {
    const made = onVirtualTime(new ScriptedServers(), makeClerk(options))
    expect(String(Exit.isFailure(made) && made.cause)).toMatch(/expected milliseconds/)
    expect(Exit.isSuccess(onVirtualTime(new ScriptedServers(), makeClerk({ sessionTimeout: 1 })))).toBe(true)
  })
})

describe("The client inside a server", () => {
  const read = (keys: ReadonlyArray<string>, mode?: InternalReadMode) =>
    Gateway.use((gateway) => gateway.read(keys, timeoutMs, mode)).pipe(Effect.provide(layerClerks("s1")))

  test.each(["ends", "scan"] as const)("never returns a plain value from the log for a read in mode %s", (mode) => {
    expect(run(read(["k"], mode), () => refused)).toMatchObject({ told: "not done: internal error", logged: false })
    expect(run(read(["k"], mode), (_, n) => n === 0 ? expiring : direct))
      .toMatchObject({ told: ["read directly"], logged: true })
  })

  test("reads one key through the log if its own server cannot read directly, or another one refuses", () => {
    expect(run(read(["k"])).told).toEqual(["from the log"])
    expect(run(read(["k"]), (_, n) => n === 0 ? { type: "busy" } : expiring).told).toEqual(["from the log"])
  })

  test("waits one second for its own server, and for all servers no longer than the timeout", () => {
    const { tookMs } = run(read(["k"]), (_, n) => n === 0 ? undefined : direct)
    expect(tookMs).toBe(1_001)
    expect(run(read(["k"]), () => undefined))
      .toMatchObject({ told: expect.stringMatching(/^not done: s.: no answer/), tookMs: timeoutMs, logged: false })
  })

  test("gives up in time on keys that keep expiring", () => {
    const { told, tookMs } = run(read(["k", "l"]), () => expiring)
    expect(told).toMatch(/^not done: |^outcome unknown: /)
    expect(tookMs).toBeLessThanOrEqual(timeoutMs + 1)
  })
})
