// Goal: a server reads keys for its Redis clients at one point in time, from the nearest server that can serve the
// read, and through the log only if none can. Method: scripted servers, on virtual time.
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Result from "effect/Result"
import { expect, test } from "vitest"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Gateway } from "../../../src/client/Gateway.ts"
import type { ReadMode } from "../../../src/client/ReadMode.ts"
import { overdue } from "../../../src/client/Servers.ts"
import type { Answer, Values } from "../../../src/client/Servers.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"

/** What servers say to a look, `first` to the first, or nothing for ever; and whom the clerks of s1 ask. */
const looking = (
  says: Readonly<Record<string, Answer<Values> | undefined>>,
  looks: ReadonlyArray<ReadonlyArray<string>>,
  first?: Answer<Values>,
  mode?: ReadMode
) => {
  const servers = new ScriptedServers()
  const asked: Array<string> = []
  servers.shardOf = () => 1
  servers.look = (server, keys, mode) =>
    Effect.suspend(() => {
      asked.push(`${server} ${mode} ${keys.join(" ")}`)
      if (first !== undefined && asked.length === 1) return Effect.succeed(first)
      return says[server] === undefined ? Effect.never : Effect.succeed(says[server])
    })
  const exit = onVirtualTime(
    servers,
    Gateway.use((pool) =>
      Effect.forEach(
        looks,
        (keys) =>
          Effect.map(
            Effect.result(pool.read(keys, 1_500, mode)),
            (result) => Result.isSuccess(result) ? result.success : result.failure.message
          )
      )
    ).pipe(Effect.provide(layerClerks("s1")))
  )
  return { asked, byLog: servers.decided.length, told: Exit.isSuccess(exit) ? exit.value : exit.cause }
}

const replied = (...reply: Values): Answer<Values> => ({ type: "replied", reply })
const refused: Answer<Values> = { type: "refused", reason: "internal error" }

test("the local server serves each read, without a log entry", () => {
  expect(looking({ s1: replied("a", null) }, [["k", "l"], ["k", "l"], []])).toEqual({
    told: [["a", null], ["a", null], []],
    asked: ["s1 linearizable k l", "s1 linearizable k l"],
    byLog: 0
  })
})

test("a forwarded read keeps its read mode", () => {
  const { asked, told } = looking(
    { s2: replied("a"), s3: replied("a") },
    [["k"]],
    { type: "notLeader", leader: null },
    "stale"
  )
  expect([told, new Set(asked.map((one) => one.slice(3)))]).toEqual([[["a"]], new Set(["stale k"])])
})

test("another server serves the reads while the local one cannot", () => {
  const cutOff: Answer<Values> = { type: "notLeader", leader: null }
  const { asked, byLog, told } = looking({ s1: cutOff, s2: replied("a"), s3: replied("a") }, [["k"], ["k"]])
  expect([told, byLog]).toEqual([[["a"], ["a"]], 0])
  const [helper] = asked.filter((one) => !one.startsWith("s1") && one.endsWith(" k"))
  expect(asked.filter((one) => one === helper)).toHaveLength(2)
})

test("after a refusal, a read of one key goes through the log, and a read of several is refused", () => {
  const { byLog, told } = looking({ s1: refused, s2: refused, s3: refused }, [["k"], ["k", "l"]])
  expect(told).toEqual([[null], "not done: internal error"])
  // A session, and the read.
  expect(byLog).toBe(2)
})

test("a read of keys that may have expired writes a log entry, and is then retried", () => {
  const { asked, byLog, told } = looking({ s1: replied("a", null) }, [["k", "l"]], overdue)
  expect([told, byLog, asked.length]).toEqual([[["a", null]], 2, 2])
})

test("a read fails as not done if no server replies", () => {
  expect(looking({}, [["k", "l"]]).told).toEqual([expect.stringMatching(/^not done: /)])
})
