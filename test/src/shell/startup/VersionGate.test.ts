// Goal: no server gets an entry that its version cannot decode, and all other requests are served.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { Operation } from "../../../../src/kv/Map.ts"
import {
  isLacking,
  supportOf,
  withVersionGate,
  withExpiryVersionGate
} from "../../../../src/shell/startup/VersionGate.ts"
import { memoryReplica } from "../resp/fakes.ts"

test("a conditional delete is refused as busy while a server runs an older version", async () => {
  let older = true
  const replica = withVersionGate(memoryReplica(), Effect.sync(() => older))
  let seq = 0
  const command = (operation: Operation) =>
    Effect.runPromise(
      Effect.map(replica.ask({ type: "command", session: 1, seq: ++seq, first: seq, operation }), (answer) =>
        answer.type === "replied" && answer.reply.status === "OK" ? answer.reply.response : answer.type)
    )
  const release = { op: "cas", key: "k", from: "v", to: null } as const
  await Effect.runPromise(replica.ask({ type: "open", timeout: 1000 }))
  expect(await command({ op: "cas", key: "k", from: null, to: "v" })).toBe(true)
  expect(await command(release)).toBe("busy")
  older = false
  expect([await command(release), await command(release)]).toEqual([true, false])
})

test("a swap that compares expiry times is refused until all peers support it", async () => {
  const takes = new Set<"members" | "until">(["members"])
  const { ask } = memoryReplica()
  const mindfully = withExpiryVersionGate(
    ask,
    Effect.sync(() => new Map([["s2", { takes }], ["s3", { takes: undefined }]]))
  )
  const swap = (seq: number, until: ReadonlyArray<readonly [string, number | null]>) =>
    Effect.runPromise(
      mindfully({
        type: "command",
        session: 1,
        seq,
        first: seq,
        operation: { op: "swap", from: [], to: [["k", "v"]], until }
      })
    )
  await Effect.runPromise(mindfully({ type: "open", timeout: 1000 }))
  expect(await swap(1, [])).toMatchObject({ type: "replied", reply: { response: true } })
  expect(await swap(2, [["k", null]])).toMatchObject({
    type: "refused",
    reason: expect.stringContaining("upgrade all first")
  })
  takes.add("until")
  expect(await swap(2, [["k", null]])).toMatchObject({ type: "replied", reply: { response: true } })
})

test.each(["until", "intents", "identity"] as const)(
  "a peer counts as lacking the extension %s only once it was reached",
  (extension) => {
    const [newer, older, unreached] = [new Set([extension]), new Set(["members"] as const), undefined]
    const clusters = [[newer, newer], [newer, unreached], [unreached, older], [older, newer]]
      .map((all) => new Map(all.map((takes, n) => [`s${n}`, { takes }])))
    expect(clusters.map((peers) => supportOf(peers, extension))).toEqual(["all", "unknown", "lacking", "lacking"])
    expect(clusters.map((peers) => isLacking(peers, extension))).toEqual([false, false, true, true])
    expect([["s1"], ["s1", "s9"]].map((ids) => supportOf(clusters[3]!, extension, ids))).toEqual(["all", "unknown"])
  }
)
