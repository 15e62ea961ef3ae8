// Goal: write amplification does not grow with the state. Method: count the bytes that a single server writes for new
// values.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import { expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { realDisk } from "../../../../src/shell/storage/Disk.ts"
import { fileLog } from "../../../../src/shell/storage/FileLog.ts"
import { Transport } from "../../../../src/shell/Transport.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

/** Bytes written for each byte of 32 MB of new values, with snapshots from 1 MB of log on. */
const cost = async (snapshotRatio: number): Promise<number> => {
  const folder = temporaryDirectory()
  let written = 0
  const storage = Layer.effect(
    Storage,
    Effect.flatMap(realDisk(folder), (disk) =>
      fileLog({
        ...disk,
        write: (name, offset, bytes) => {
          written += bytes.length
          return disk.write(name, offset, bytes)
        }
      }, 16 * 2 ** 20))
  )
  const configuration = {
    servers: ["s1"],
    electionTimeout: { min: 20, max: 30 },
    heartbeatInterval: 10,
    maxRaftStateBytes: 1_000_000,
    snapshotRatio,
    settings: servedSettings
  }
  const [values, size] = [320, 100_000]
  await Effect.runPromise(
    replicate(mapMachine, "s1", configuration).pipe(
      Effect.flatMap((replica) =>
        Effect.gen(function*() {
          // The server refuses requests until it leads, and while a busy machine makes its disk look stalled.
          const submit = Effect.fnUntraced(function*(request: Request) {
            let answer = yield* replica.ask(request)
            while (answer.type !== "replied") answer = yield* Effect.delay(replica.ask(request), 5)
            return answer.reply
          })
          const { session } = yield* submit({ type: "open", timeout: 600_000 })
          for (let seq = 1; seq <= values; seq++) {
            const operation = { op: "put", key: `k${seq}`, value: "x".repeat(size) } as const
            expect((yield* submit({ type: "command", session, seq, first: seq, operation })).status).toBe("OK")
            // Each snapshot that is due counts, also where the disk takes its time: the next one begins only when this one is saved.
            while (snapshotRatio === 0 && (yield* replica.status).logBytes >= configuration.maxRaftStateBytes)
              yield* Effect.sleep(1)
          }
        })
      ),
      Effect.scoped,
      Effect.provide(
        Layer.mergeAll(
          storage,
          Layer.succeed(Transport, { send: () => {}, listen: () => {} }),
          Logger.layer([])
        )
      )
    )
  )
  return written / (values * size)
}

test("write amplification is below 4 with a snapshotRatio of 2, and above 12 with a fixed log limit", async () => {
  expect(await cost(2)).toBeLessThan(4)
  expect(await cost(0)).toBeGreaterThan(12)
})
