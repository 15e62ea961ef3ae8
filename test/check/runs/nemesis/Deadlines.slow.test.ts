// Goal: a cluster that never recovers is a violation on a responsive machine, and undecided on an overloaded one.
// Method: deadlines on virtual time, and a fake cluster that hangs after a fault.
import { Duration, Effect, Fiber } from "effect"
import * as TestClock from "effect/testing/TestClock"
import { readdirSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import { Deadlines, keepsTime, serversNeeds } from "../../../../check/runs/nemesis/Deadlines.ts"
import { all } from "../../../../check/runs/nemesis/Faults.ts"
import type { Fault, Scene } from "../../../../check/runs/nemesis/Faults.ts"
import { play } from "../../../../check/runs/nemesis/FaultLoop.ts"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { reportOf } from "../../../../check/runs/nemesis/Report.ts"
import { Watch } from "../../../../check/runs/nemesis/Watch.ts"
import type { Watched } from "../../../../check/runs/nemesis/Watch.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const newFolder = () => {
  const folder = temporaryDirectory()
  return folder
}

describe("A deadline of three minutes", () => {
  /** `times`: milliseconds that the machine needs for what it is asked, the last of them again and again. */
  const waitFor = (work: Effect.Effect<string>, ...times: ReadonlyArray<number>) => {
    const rest = [...times]
    const deadlines = new Deadlines(
      keepsTime(Effect.suspend(() => Effect.sleep(rest.length > 1 ? rest.shift()! : rest[0]!)))
    )
    return Effect.gen(function*() {
      const waiting = yield* Effect.forkChild(deadlines.meets(work, 180_000, "no leader"))
      yield* TestClock.adjust("1 hour")
      return { found: yield* Fiber.join(waiting), missed: deadlines.missed, undecided: deadlines.undecided }
    }).pipe(Effect.provide(TestClock.layer()), Effect.runPromise)
  }
  const late = ["no leader within 180 s, but the machine was overloaded, so the cause is unknown"]

  test.each<
    readonly [
      machine: string,
      times: ReadonlyArray<number>,
      missed: ReadonlyArray<string>,
      undecided: ReadonlyArray<string>
    ]
  >([
    ["is responsive", [20], ["no leader within 180 s"], []],
    ["is responsive after a while", [...Array<number>(300).fill(400), 20], ["no leader within 180 s"], []],
    ["is always late", [400], [], late],
    ["is late once a minute", Array.from({ length: 2_000 }, (_, n) => n % 100 === 0 ? 400 : 20), [], late]
  ])(
    "that is missed is a violation only if the machine was responsive: the machine %s",
    async (_, times, missed, undecided) => {
      expect(await waitFor(Effect.never, ...times)).toEqual({ found: undefined, missed, undecided })
    }
  )

  test("is met by a result in time, and by a late result on an overloaded machine", async () => {
    const after = (seconds: number) => Effect.as(Effect.sleep(1_000 * seconds), "s1")
    expect(await waitFor(after(179), 20)).toEqual({ found: "s1", missed: [], undecided: [] })
    expect(await waitFor(after(400), 400)).toEqual({ found: "s1", missed: [], undecided: [] })
  })
})

test("the probe of the machine leaves no file, and counts as slow if it cannot write", async () => {
  const folder = newFolder()
  await Effect.runPromise(serversNeeds(folder))
  expect(readdirSync(folder)).toEqual([])
  const [took] = await Effect.runPromise(Effect.timed(serversNeeds(join(folder, "none"))))
  expect(Duration.toMillis(took)).toBeGreaterThan(150)
})

test.each([true, false])(
  "a cluster that hangs after a fault is a violation only on a responsive machine (responsive: %s)",
  async (isInTime) => {
    const folder = newFolder()
    let isStruck = false
    const servers = new Map(
      ["s1", "s2", "s3"].map((id) => [id, new ServerProcess(id, ["sleep", "600"], join(folder, id))])
    )
    const watched = [...servers].map(([id, process]): [string, Watched] => [id, {
      process,
      ask: async () => ({
        role: id === "s1" ? "leader" : "follower",
        term: 1,
        leader: isStruck ? null : "s1",
        commitIndex: 1
      })
    }])
    const start = performance.now()
    const now = () => performance.now() - start
    /** Nothing comes any more: to wait for it would only take time. */
    class Short extends Deadlines {
      override meets<A>(work: Effect.Effect<A>, within: number, late: string) {
        return super.meets(work, isStruck ? 10 : within, late)
      }
    }
    const scene = {
      servers,
      watch: new Watch(new Map(watched), now),
      clients: {
        history: [],
        complaints: [],
        answered: 1,
        unknown: 0,
        work: Effect.void,
        finish: () => {},
        lastReads: () => [],
        during: () => ({ answered: 1, inVain: 0 })
      },
      random: new Random(1),
      now: () => 1000 * now(),
      deadlines: new Short(Effect.succeed(isInTime))
    } as unknown as Scene
    const freeze: Fault = {
      name: "freeze",
      kind: "stop",
      lasts: 0,
      strike: () =>
        Effect.sync(() => {
          isStruck = true
          return { label: "all", bite: all, end: Effect.void }
        })
    }
    const run = await Effect.runPromise(
      Effect.scoped(play(scene, { faults: [freeze], folder, seconds: 5, seed: 1, onProgress: () => {} }))
    )
    const { gaps, violations } = reportOf(run, "", [freeze], 5)
    const line = /^at [\d.]+ s: the cluster has not recovered within 0.01 s/
    expect([violations.filter((one) => line.test(one)).length, gaps.filter((one) => line.test(one)).length]).toEqual(
      isInTime ? [1, 0] : [0, 1]
    )
    expect([violations.length, run.struck.at(-1)!.recovered]).toEqual([isInTime ? 1 : 0, null])
  }
)
