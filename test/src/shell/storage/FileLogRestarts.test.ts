// Goal: nothing that a server leaves in its log does harm after a restart: torn commits and checkpoints, or chunks
// written ahead and abandoned. Method: many restarts on one simulated disk; each record follows the recovered state.
import { Effect, Result } from "effect"
import * as fc from "fast-check"
import { isDeepStrictEqual } from "node:util"
import { expect, test } from "vitest"
import type { Durable, Storage } from "../../../../src/shell/Storage.ts"
import { fileLog } from "../../../../src/shell/storage/FileLog.ts"
import { chooser, ForgetfulDisk } from "../../../../check/runs/simulation/disk/ForgetfulDisk.ts"
import { after, nothing, plan, recordAfter } from "../../../../check/runs/simulation/disk/records.ts"
import { sized } from "../../../support/tier.ts"

/** Short, so that there are many segments. */
const longest = 400

const step = fc.record({
  plan,
  /** What is staged before: `meanwhile` nobody waits for it. */
  staged: fc.constantFrom("nothing", "its pieces", "its pieces meanwhile", "others", "others meanwhile")
})

const life = fc.record({
  steps: fc.array(step, { maxLength: 4 }),
  end: fc.constantFrom("closed", "killed", "without power"),
  /** Unless it is closed, this happens to every operation after so many. */
  fault: fc.constantFrom("fail" as const, "full" as const, "stop" as const),
  operations: fc.nat(25),
  seed: fc.nat()
})
type Life = typeof life extends fc.Arbitrary<infer L> ? L : never

/** What may be found after these steps, where this was found. */
const lived = (storage: Storage["Service"], steps: Life["steps"], found: Durable | undefined) =>
  Effect.gen(function*() {
    let state = found
    for (const { plan, staged } of steps) {
      const record = recordAfter(state ?? nothing, plan)
      if (staged !== "nothing") {
        const staging = Effect.ignore(
          storage.stage(staged.startsWith("its") && record.snapshot !== undefined ? record.snapshot.data : ["other"])
        )
        yield* staged.endsWith("meanwhile") ? Effect.forkChild(staging, { startImmediately: true }) : staging
      }
      const next = after(state ?? nothing, record)
      if (Result.isFailure(yield* Effect.result(storage.save(record)))) return [state, next]
      state = next
    }
    return [state]
  })

test("P02, P03, P04, P08: every saved record is recovered, after any sequence of crashes and restarts", async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(life, { minLength: 1, maxLength: 6 }), async (lives) => {
      let disk = new ForgetfulDisk()
      let allowed: ReadonlyArray<Durable | undefined> = [undefined]
      const live = (steps: Life["steps"]) =>
        Effect.runPromise(
          Effect.scoped(Effect.gen(function*() {
            const storage = yield* fileLog(disk, longest)
            const found = yield* storage.load
            if (!allowed.some((one) => isDeepStrictEqual(one, found))) expect(found).toEqual(allowed.at(-1))
            allowed = [found]
            allowed = yield* lived(storage, steps, found)
          })).pipe(Effect.result)
        )
      for (const { end, fault, operations, seed, steps } of lives) {
        disk.fault = (_operation, _name, count) => end !== "closed" && count > operations ? fault : undefined
        const result = await live(steps)
        if (end === "closed") Result.getOrThrow(result)
        disk = end === "without power" ? disk.powerCut(chooser(seed)) : disk.handedOver()
      }
      Result.getOrThrow(await live([]))
    }),
    { numRuns: sized(150, 1000) }
  )
})
