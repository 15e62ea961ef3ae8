/** Shortens a failing run of a store while it fails in the same way. */
import type { Run, Stage } from "./Stage.ts"

/** A `fault` breaks a method's rule, and no client has noticed. `unknown` is the checker's lack of a verdict. */
export type Failure = "illegal" | "halt" | "stuck" | "fault" | "unknown"

export const failureOf = ({ timeline, world: { calls, stuck } }: Run<unknown>): Failure | undefined => {
  if (timeline.halt) return "halt"
  const { verdict } = calls.check(false)
  if (verdict !== "ok") return verdict
  return stuck ? "stuck" : timeline.fault && "fault"
}

const mostReplays = 1500

export const shrinkRun = async <Move>(
  stage: Stage<Move>,
  failing: Run<Move>,
  failure: Failure,
  replay: (moves: ReadonlyArray<Move>) => Promise<Run<Move>>
): Promise<Run<Move>> => {
  const sizeOf = ({ moves, timeline, world: { stuck } }: Run<Move>): number =>
    moves.reduce((size, move) => size + (stage.weightOf?.(move) ?? 1), stuck?.from ?? timeline.now)
  let best = failing
  let replays = 0
  const improves = async (moves: ReadonlyArray<Move>): Promise<boolean> => {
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
    for (const moves of stage.simpler(() => best.moves)) await improves(moves)
  }
  return best
}
