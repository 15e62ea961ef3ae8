// Goal: the fallbacks that bound the retries of a read or write stay correct, also when a step
// fails. Method: commands on a store in memory, and a server's client with scripted servers on virtual time.
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { describe, expect, test } from "vitest"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Gateway, notDone } from "../../../src/client/Gateway.ts"
import type { Refusal } from "../../../src/client/Gateway.ts"
import { reservationOf } from "../../../src/client/Reservations.ts"
import { overdue, Servers } from "../../../src/client/Servers.ts"
import type { Answer, Values } from "../../../src/client/Servers.ts"
import { tableOf } from "../../../src/kv/Table.ts"
import { openPartName } from "../../../src/shards/KeyListing.ts"
import { lockOf } from "../../../src/shards/LegacyLocks.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"
import { runDialogue } from "../shell/resp/dialogue.ts"
import { MemoryGateway, memoryReplica, testServer } from "../shell/resp/fakes.ts"

describe("DBSIZE without shards", () => {
  /** Another key is overdue at every look, and each entry removes one. */
  const serverWith = (gateway: MemoryGateway) => {
    const map = Effect.sync(() => {
      const keys = ["a", "b", "c"].slice(gateway.operations.length)
      const [data, ends] = [tableOf(keys.map((key) => [key, "v"])), tableOf(keys.map((key) => [key, 1]), (end) => end)]
      return { type: "replied", reply: { data, ends, time: 2 } } as const
    })
    return testServer(gateway.service, memoryReplica(), { ...memoryReplica(), map })
  }

  test("counts after exactly one entry while keys keep expiring", async () => {
    const gateway = new MemoryGateway()
    await runDialogue([["DBSIZE", ":2"]], serverWith(gateway))
    expect(gateway.operations).toHaveLength(1)
  })

  test("is refused, and not unknown, if that entry gets no reply", () => {
    const gateway = new MemoryGateway(() =>
      Effect.fail({ _tag: "OutcomeUnknown", message: "outcome unknown: silence", reason: "silence" })
    )
    return runDialogue([["DBSIZE", "-BUSY not done: silence"]], serverWith(gateway))
  })
})

test("LOCKSTEP.READ does not read an overdue key if its entry fails", () =>
  runDialogue(
    [["LOCKSTEP.READ linearizable k", `-OVERDUE ${overdue.reason}`]],
    testServer(new MemoryGateway(() => Effect.fail(notDone("silence"))).service, memoryReplica(), {
      ...memoryReplica(),
      read: (_keys, mode, _shard, tell) => tell(mode === "linearizable" ? Effect.succeed(overdue) : ["expired"])
    })
  ))

describe("A listing of a shard", () => {
  const serverWith = (look: (key: string) => Effect.Effect<Values, Refusal>) =>
    testServer({ ...new MemoryGateway().service, read: ([key]) => look(key!) }, memoryReplica(), {
      ...memoryReplica(),
      shards: 1
    })

  test("reads the keys of pending transactions after the page", () => {
    const undecided = [lockOf("created"), lockOf("deleted")]
    const replies: Record<string, Values> = {
      [openPartName(1, 0, 0)]: [null, "1", ...undecided],
      [openPartName(1, 0, 10_000)]: [null, "1", "stays", ...undecided],
      created: ["v", null]
    }
    return runDialogue(
      [["DBSIZE", ":2"], ["KEYS *", "*2 | $5 | stays | $7 | created"]],
      serverWith((key) => Effect.succeed(replies[key]!))
    )
  })
})

describe("The client inside a server", () => {
  const put = { op: "put", key: "k", value: "v" } as const

  /** `says`: the answer to a command with this step of a reservation, instead of its result. */
  const run = <A>(
    work: (gateway: Gateway["Service"]) => Effect.Effect<A, Refusal>,
    says: (step: string) => Answer | undefined = () => undefined,
    look: (mode: string, steps: ReadonlyArray<string>) => Answer<Values> = () => ({ type: "replied", reply: [] })
  ) => {
    const scripted = new ScriptedServers()
    const steps: Array<string> = []
    const layer = layerClerks("s1")
    const exit = onVirtualTime(
      scripted,
      Servers.use((servers) =>
        Effect.provideService(
          Effect.provide(
            Effect.match(Gateway.use(work), {
              onSuccess: (a) => a,
              onFailure: ({ _tag }) => _tag
            }),
            layer
          ),
          Servers,
          {
            ...servers,
            look: (_, __, mode) => Effect.sync(() => look(mode, steps)),
            ask: (server, request, ...rest) => {
              if (request.type === "open") return servers.ask(server, request, ...rest)
              const step = reservationOf(request.operation)?.step ?? request.operation.op
              if (steps.at(-1) !== step) steps.push(step)
              const answer = says(step)
              return answer === undefined ? servers.ask(server, request, ...rest) : Effect.succeed(answer)
            }
          }
        )
      )
    )
    if (Exit.isFailure(exit)) throw exit.cause
    return { result: exit.value, steps }
  }
  const reservedPut = (gateway: Gateway["Service"]) => gateway.reserve!(["k"], 1000, (holder) => holder.execute(put))

  test("reserves, writes as the holder and releases, also if the write fails", () => {
    expect(run(reservedPut)).toEqual({ result: true, steps: ["write", "use", "end"] })
    expect(run(reservedPut, (step) => step === "use" ? { type: "refused", reason: "OOM" } : undefined))
      .toEqual({ result: "Unavailable", steps: ["write", "use", "end"] })
  })

  test("writes without a reservation if the leader refuses one", () => {
    expect(run(reservedPut, (step) => step === "write" ? { type: "refused", reason: "OOM" } : undefined).steps)
      .toEqual(["write", "put"])
  })

  test("reads one key that stays locked through the log, and several under a reservation", () => {
    const look = (_: string, steps: ReadonlyArray<string>): Answer<Values> =>
      steps.at(-1) === "read" ? { type: "replied", reply: ["a", "b"] } : { type: "busy", locked: true }
    expect(run((gateway) => gateway.read(["k"]), undefined, look)).toEqual({ result: [null], steps: ["get"] })
    expect(run((gateway) => gateway.read(["k", "l"]), undefined, look)).toEqual({
      result: ["a", "b"],
      steps: ["read", "end"]
    })
  })

  test.each<[string, Answer | undefined, ReadonlyArray<string>]>([
    ["granted", undefined, ["read", "end"]],
    ["refused at a limit", { type: "refused", reason: "OOM" }, ["read", "get"]]
  ])("does not read an expired key after a reservation that was %s", (_, answer, expected) => {
    const look = (mode: string, steps: ReadonlyArray<string>): Answer<Values> => {
      if (steps.length === 0) return { type: "busy", locked: true }
      if (mode === "linearizable") return overdue
      const hasEntry = answer === undefined || steps.includes("get")
      return { type: "replied", reply: [hasEntry ? null : "expired", "b"] }
    }
    expect(run((gateway) => gateway.read(["k", "l"]), (step) => step === "read" ? answer : undefined, look))
      .toEqual({ result: [null, "b"], steps: expected })
  })

  test("does not count a wait for an intent as an entry", () => {
    let looks = 0
    const look = (mode: string): Answer<Values> =>
      looks++ === 0 ? { type: "busy", locked: true } : { type: "replied", reply: [mode] }
    expect(run((gateway) => gateway.read(["k"]), undefined, look)).toEqual({ result: ["linearizable"], steps: [] })
  })

  test("reads by log time only after its entry has a reply, and is refused without one", () => {
    const look = (mode: string): Answer<Values> =>
      mode === "linearizable" ? overdue : { type: "replied", reply: ["a", "b"] }
    const read = (gateway: Gateway["Service"]) => gateway.read(["k", "l"], 1000)
    expect(run(read, undefined, look)).toEqual({ result: ["a", "b"], steps: ["get"] })
    expect(run(read, () => ({ type: "unreachable", reason: "silence" }), look).result).toBe("Unavailable")
  })
})
