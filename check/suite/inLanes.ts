/** The scheduler of `lockstep check`. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"

export interface Scheduled<A> {
  /** The row starts before the others, because it takes longest. */
  readonly startsFirst?: boolean
  /** The row waits for these rows, if they run. They must precede it in the queue. */
  readonly after?: ReadonlyArray<A>
}

/** Runs the rows from one queue: a free lane takes the next row. */
export const inLanes = <A extends Scheduled<A>, R>(
  lanes: number,
  rows: ReadonlyArray<A>,
  run: (row: A) => Effect.Effect<void, never, R>
): Effect.Effect<void, never, R> =>
  Effect.suspend(() => {
    const ended = new Map(rows.map((row) => [row, Deferred.makeUnsafe<void>()]))
    const queue = [...rows.filter((row) => row.startsFirst), ...rows.filter((row) => !row.startsFirst)]
    return Effect.forEach(
      queue,
      Effect.fnUntraced(function*(row) {
        for (const earlier of row.after ?? []) if (ended.has(earlier)) yield* Deferred.await(ended.get(earlier)!)
        yield* run(row)
        yield* Deferred.succeed(ended.get(row)!, undefined)
      }),
      { concurrency: lanes, discard: true }
    )
  })
