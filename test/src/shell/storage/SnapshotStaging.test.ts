// Goal: a snapshot is stored with exactly its own chunks, whatever is staged meanwhile. Method: random calls, which
// overlap and are interrupted, on a file that holds the chunks of one snapshot at a time.
import { Effect, Fiber } from "effect"
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { Staging } from "../../../../src/shell/storage/SnapshotStaging.ts"

const snapshots = [[], ["a"], ["b", "c"], ["d", "e", "f", "g"]]

const call = fc.record({
  type: fc.constantFrom("stage" as const, "stage" as const, "store" as const, "interrupt" as const),
  data: fc.constantFrom(...snapshots),
  /** Turns that others have before the next call. */
  turns: fc.nat(6)
})

test("a snapshot is stored with its own chunks, however the calls overlap", async () => {
  let stored = 0
  let staged = 0
  await fc.assert(
    fc.asyncProperty(
      fc.array(call, { minLength: 1, maxLength: 12, size: "max" }),
      fc.boolean(),
      async (calls, isSlow) => {
        let file: Array<string> = []
        let writes = 0
        const staging = new Staging((data: ReadonlyArray<string>, isWanted) =>
          Effect.gen(function*() {
            writes++
            file = []
            for (const piece of data) {
              if (!isWanted()) break
              file.push(piece)
              yield* Effect.yieldNow
            }
            // A scheduler gives others a turn anywhere.
            if (isSlow) yield* Effect.yieldNow
          })
        )
        await Effect.runPromise(Effect.gen(function*() {
          const fibers: Array<Fiber.Fiber<unknown, unknown>> = []
          for (const { data, turns, type } of calls) {
            if (type === "interrupt") {
              const last = fibers.pop()
              if (last !== undefined) yield* Fiber.interrupt(last)
            } else if (type === "stage")
              fibers.push(yield* Effect.forkChild(staging.stage(data), { startImmediately: true }))
            else {
              const before = writes
              // One commit comes after the other.
              yield* staging.store(data, () =>
                Effect.gen(function*() {
                  expect(file).toEqual(data)
                  yield* Effect.yieldNow
                  expect(file).toEqual(data)
                  stored++
                  if (writes === before)
                    staged++
                }))
            }
            for (let n = 0; n < turns; n++) yield* Effect.yieldNow
          }
          yield* Effect.forEach(fibers, Fiber.await)
        }))
      }
    ),
    { numRuns: 2000 }
  )
  expect([stored > 2000, staged > 200], `${stored} stored, ${staged} of them staged`).toEqual([true, true])
})
