/** A node as an Effect service. The compiler must be able to name the type of each export. */
import { Context, Effect, HashMap, Record } from "effect"
import { layer, open } from "lockstep/replica"
import type { EffectNode } from "lockstep/replica"
import { votes } from "./votes.js"
import type { Votes } from "./votes.js"

export class Poll extends Context.Service<Poll, EffectNode<Votes, string, number>>()("Poll") {}

export const live = layer(Poll, votes, { data: "data" })

export const reads = Effect.map(
  open(votes, { data: "data" }),
  ({ read, readStale, readWithContext }) => ({ read, readStale, readWithContext })
)

const size = (state: Votes): number => HashMap.size(state)

/** `forEach` and `map` pass an index or a key as the second argument. */
export const report = Effect.gen(function*() {
  const poll = yield* Poll
  const fresh: Array<number> = yield* Effect.forEach([size], poll.read)
  const stale: Array<number> = yield* Effect.all([size].map(poll.readStale))
  const named: { size: number } = yield* Effect.all(Record.map({ size }, poll.readWithContext))
  return { fresh, stale, named }
})
