// Goal: a state at its quota can be read and can shrink, but cannot grow. Method: a single server with a small quota.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import { expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { Operation } from "../../../../src/kv/Map.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"

const configuration = {
  servers: ["s1"],
  electionTimeout: { min: 20, max: 30 },
  heartbeatInterval: 10,
  maxRaftStateBytes: -1,
  maxStateBytes: 100,
  settings: servedSettings
}

test("at the quota, writes are refused and a warning is logged, but reads and deletions succeed", async () => {
  const lines: Array<string> = []
  const logger = Logger.make(({ message }) => void lines.push(String(message)))
  const alone = Layer.succeed(Transport, { send: () => {}, listen: () => {} })
  await Effect.runPromise(
    replicate(mapMachine, "s1", configuration).pipe(
      Effect.flatMap((replica) =>
        Effect.gen(function*() {
          const ask = (request: Request) => replica.ask(request, 10_000)
          let opened = yield* ask({ type: "open", timeout: 60_000 })
          while (opened.type !== "replied") opened = yield* Effect.delay(ask({ type: "open", timeout: 60_000 }), 5)
          const { session } = opened.reply
          let seq = 0
          const execute = (operation: Operation) =>
            Effect.suspend(() => ask({ type: "command", session, seq: ++seq, first: seq, operation }))
          const put = (key: string, length: number) => execute({ op: "put", key, value: "x".repeat(length) })
          const full = {
            type: "refused",
            reason: "OOM the state has its quota of 100 bytes (maxStateBytes): only reads and deletions are taken"
          }

          expect(yield* put("a", 69)).toMatchObject({ type: "replied" })
          expect(lines.filter((line) => line.includes("maxStateBytes"))).toEqual([])
          expect(yield* put("b", 29)).toMatchObject({ type: "replied" })
          expect((yield* replica.status).bytes).toBe(100)
          expect(lines).toContain(
            "the state has 100 of at most 100 bytes (maxStateBytes); at the quota, writes are refused"
          )

          expect(yield* put("c", 1)).toEqual(full)
          expect(yield* execute({ op: "append", key: "a", value: "y" })).toEqual(full)
          expect(yield* execute({ op: "cas", key: "c", from: null, to: "y" })).toEqual(full)
          expect(yield* execute({ op: "get", key: "b" })).toMatchObject({ reply: { response: "x".repeat(29) } })
          expect(yield* execute({ op: "delete", key: "b" })).toMatchObject({ reply: { response: true } })
          expect(yield* put("c", 1)).toMatchObject({ type: "replied" })
          expect((yield* replica.status).bytes).toBe(72)
        })
      ),
      Effect.scoped,
      Effect.provide(Layer.mergeAll(layerMemory([]), alone, Logger.layer([logger])))
    )
  )
})
