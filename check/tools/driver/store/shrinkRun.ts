/** Shortens a failing run of a store while it fails in the same way. */
import { serverIds } from "./Store.ts"
import type { StoreMove, StoreRun } from "./StoreRun.ts"

/** A `fault` breaks a method's rule, and no client has noticed. `unknown` is the checker's lack of a verdict. */
export type Failure = "illegal" | "halt" | "stuck" | "fault" | "unknown"

export const failureOf = ({ clients, stuck, timeline }: StoreRun): Failure | undefined => {
  if (timeline.halt) return "halt"
  const { verdict } = clients.calls.check(false)
  if (verdict !== "ok") return verdict
  return stuck ? "stuck" : timeline.fault && "fault"
}

type Moves = ReadonlyArray<StoreMove>

const mostReplays = 1500

/** The same moves with two servers exchanged. A client may then need fewer attempts to find the leader. */
const exchanged = (moves: Moves, a: number, b: number): Moves => {
  const swap = (id: number): number => id === a ? b : id === b ? a : id
  return moves.map((move) => ({
    ...move,
    ..."server" in move && { server: swap(move.server) },
    ..."peer" in move && { peer: swap(move.peer) }
  }))
}

const sizeOf = ({ moves, stuck, timeline }: StoreRun): number => moves.length + (stuck?.from ?? timeline.now)

export const shrinkRun = async (
  failing: StoreRun,
  failure: Failure,
  replay: (moves: Moves) => Promise<StoreRun>
): Promise<StoreRun> => {
  let best = failing
  let replays = 0
  const improves = async (moves: Moves): Promise<boolean> => {
    if (replays++ >= mostReplays) return false
    const run = await replay(moves)
    if (sizeOf(run) >= sizeOf(best) || run.timeline.halt?.isHang || failureOf(run) !== failure) return false
    best = run
    return true
  }
  for (let before = Infinity; sizeOf(best) < before;) {
    before = sizeOf(best)
    for (let size = best.moves.length >> 1; size >= 1; size = size > 4 ? size >> 1 : size - 1) {
      for (let from = best.moves.length - size; from >= 0; from -= size > 4 ? size : 1) {
        if (from + size <= best.moves.length) await improves(best.moves.toSpliced(from, size))
      }
    }
    for (const a of serverIds) {
      const b = a % serverIds.length + 1
      await improves(exchanged(best.moves, a, b))
      // The rest of the run stays with the server that it began with, and needs no election.
      for (let at = best.moves.length - 1; at > 0; at--) {
        if (best.moves[at]?.move !== "elect" && best.moves[at]?.move !== "calm") continue
        await improves([...best.moves.slice(0, at), ...exchanged(best.moves.slice(at), a, b)])
      }
    }
  }
  return best
}
