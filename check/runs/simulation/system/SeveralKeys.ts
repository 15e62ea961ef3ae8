/** Races in which a DEL, an EXISTS or a FLUSHDB that takes several steps gives a wrong reply. */
import * as Effect from "effect/Effect"
import type { Stage } from "./Stage.ts"
import type { Task } from "./Workload.ts"

const rounds = 6

/** The store must have no other keys. These commands are one step only within a shard, so the keys share one. */
export const raceSeveralKeys = Effect.fnUntraced(function*({ clients, workload }: Stage): Effect.fn.Return<void> {
  const { keys } = workload.newFamily("batched", 2)
  const set = (key: string): ReadonlyArray<string> => ["SET", key, workload.value(key)]
  const repeat = (taskOf: (round: number) => Task): Effect.Effect<void> =>
    clients.withRedis((client) =>
      Effect.forEach(Array(rounds).keys(), (round) => client.perform(taskOf(round)), { discard: true })
    )
  const race = (...all: ReadonlyArray<Effect.Effect<void>>): Effect.Effect<void> =>
    Effect.all(all, { concurrency: "unbounded", discard: true })

  // Both keys exist, or neither does.
  yield* race(
    repeat(() => ({ commands: keys.map(set) })),
    repeat(() => ({ commands: [["DEL", ...keys]] })),
    repeat(() => ({ commands: [["EXISTS", ...keys]] }))
  )
  // A value moves from key to key, and so escapes a flush that lists the keys first.
  yield* race(
    repeat((round) => ({ commands: [["DEL", keys[round % 2]!], set(keys[1 - round % 2]!)] })),
    repeat(() => ({ commands: [["FLUSHDB", ...keys]] })),
    repeat(() => ({ commands: [["EXISTS", ...keys]] }))
  )
})
