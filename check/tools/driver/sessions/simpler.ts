/** Variations of a run that the shrinker tries, besides deleting moves. */
import type { StoreMove } from "./schedule.ts"
import { serverIds } from "./Store.ts"

type Moves = ReadonlyArray<StoreMove>

/** The same moves with two servers exchanged. A client may then need fewer attempts to find the leader. */
const exchanged = (moves: Moves, a: number, b: number): Moves => {
  const swap = (id: number): number => id === a ? b : id === b ? a : id
  return moves.map((move) => ({
    ...move,
    ..."server" in move && { server: swap(move.server) },
    ..."peer" in move && { peer: swap(move.peer) }
  }))
}

export function* simpler(best: () => Moves): Generator<Moves> {
  for (const a of serverIds) {
    const b = a % serverIds.length + 1
    yield exchanged(best(), a, b)
    // The rest of the run stays with the server that it began with, and needs no election.
    for (let at = best().length - 1; at > 0; at--) {
      const moves = best()
      if (moves[at]?.move !== "elect" && moves[at]?.move !== "calm") continue
      yield [...moves.slice(0, at), ...exchanged(moves.slice(at), a, b)]
    }
  }
}
