/** Clock faults. The clock itself reports whether the server observed a fault, so the machine's speed is irrelevant. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { Reading } from "./FaultyClocks.ts"
import { all, followers, leaderOf } from "./Faults.ts"
import type { Bite, Fault, Scene } from "./Faults.ts"

interface Lie {
  readonly speed: number
  /** Milliseconds that the clock jumps at first. */
  readonly ahead?: number
}

/** Milliseconds between two looks at a clock. */
const interval = 100

/** What a clock has shown since it was struck is nearer to the lie than to the truth, whenever within a look it was read. */
const felt = (
  id: ServerId,
  { ahead = 0, speed }: Lie,
  before: Reading | undefined,
  last: Reading | undefined
): Bite => {
  if (before === undefined || last === undefined) return { bit: false, evidence: `${id} does not report its time` }
  const went = last.clock - before.clock
  const [least, most] = [last.from - before.to, last.to - before.from]
  const between = (time: number) => (time + speed * time + ahead) / 2
  const isAhead = ahead > 0 || speed > 1
  const seconds = (ms: number) => (ms / 1000).toFixed(2)
  return {
    bit: isAhead ? went > between(most) : least > 0 && went < between(least),
    evidence: `${id}'s clock advanced ${seconds(went)} s in ${seconds((least + most) / 2)} s`
  }
}

const clocks = (
  name: string,
  clock: "keeps" | "lies",
  lies: (scene: Scene) => ReadonlyArray<readonly [ServerId, Lie]>
): Fault => ({
  name,
  kind: "clock",
  clock,
  lasts: 2_000,
  strike: Effect.fnUntraced(function*(scene: Scene) {
    const { clocks } = scene
    const struck = lies(scene)
    const read = ([id]: readonly [ServerId, Lie]) => Effect.promise(() => clocks!.read(id))
    const before = yield* Effect.forEach(struck, ([id]) => Effect.promise(() => clocks!.learn(id)))
    for (const [id, { ahead, speed }] of struck) clocks!.run(id, speed, ahead)
    const last: Array<Reading | undefined> = struck.map(() => undefined)
    const looking = yield* Effect.forkDetach(Effect.forEach(
      struck,
      (one, n) =>
        read(one).pipe(
          Effect.map((reading) => last[n] = reading ?? last[n]),
          Effect.andThen(Effect.sleep(interval)),
          Effect.forever
        ),
      { concurrency: "unbounded", discard: true }
    ))
    return {
      label: struck.map(([id]) => id).join(" "),
      bite: () => all(...struck.map(([id, lie], n) => felt(id, lie, before[n], last[n]))),
      end: Effect.andThen(
        Fiber.interrupt(looking),
        Effect.sync(() => {
          for (const [id] of struck) clocks!.run(id, 1)
        })
      )
    }
  })
})

/** The leader overestimates its lease, or the followers end their silent period too early. */
export const clockFaults: ReadonlyArray<Fault> = [
  clocks("slow-clock", "lies", (scene) => [[leaderOf(scene), { speed: 0.1 }]]),
  clocks("stopped-clock", "lies", (scene) => [[leaderOf(scene), { speed: 0.001 }]]),
  clocks("fast-clocks", "lies", (scene) => followers(scene).map((id) => [id, { speed: 5 }])),
  clocks("jumping-clocks", "lies", (scene) => followers(scene).map((id) => [id, { speed: 1, ahead: 10_000 }])),
  // As far apart as the cluster file allows: a tenth. Whoever leads, a lease is as good as it says.
  clocks(
    "drift",
    "keeps",
    (scene) => [...scene.servers.keys()].map((id) => [id, { speed: id === leaderOf(scene) ? 0.95 : 1.04 }])
  )
]
