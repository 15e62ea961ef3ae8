/** Shortens a walk that violates a property, by omitting cycles and runs of moves while the violation remains. */
import { Stopped } from "../finding/Budget.ts"
import { keyOf } from "../twin/Hash.ts"
import { following, omissions } from "./moves.ts"
import type { Move } from "./moves.ts"
import type { Walk, Walker } from "./Walker.ts"

/** Shrinking ends after so many steps: its cost grows with the square of a walk's length. */
const mostSteps = 200_000

/** The moves without those that lead back to an earlier state. The last move stays. */
const withoutCycles = <S>({ moves, path }: Walk<S>): ReadonlyArray<Move> => {
  const end = Math.max(moves.length - 1, 0)
  const keys = path.slice(0, end + 1).map(keyOf)
  const lastVisits = new Map(keys.map((key, index) => [key, index]))
  const kept: Array<Move> = []
  for (let at = lastVisits.get(keys[0]!)!; at < end; at = lastVisits.get(keys[at + 1]!)!) kept.push(moves[at]!)
  return [...kept, ...moves.slice(end)]
}

/** `isFinished` is false if a limit has ended the shrinking. */
export const shrink = async <S extends object>(
  walker: Walker<S>,
  found: Walk<S>
): Promise<{ readonly walk: Walk<S>; readonly isFinished: boolean }> => {
  const lastStep = walker.counts.steps + mostSteps
  let walk = found
  const attempt = async (moves: ReadonlyArray<Move>): Promise<void> => {
    if (moves.length === walk.moves.length) return
    const shorter = await walker.walk(found.start, following(moves))
    if (shorter.counterexample?.violation.title === found.counterexample!.violation.title) walk = shorter
  }
  try {
    for (let before: Walk<S> | undefined; before !== walk;) {
      before = walk
      await attempt(withoutCycles(walk))
      for (const [at, size] of omissions(walk.moves.length)) {
        if (walker.counts.steps > lastStep) return { walk, isFinished: false }
        await attempt(walk.moves.toSpliced(at, size))
      }
    }
    return { walk, isFinished: true }
  } catch (error) {
    if (error instanceof Stopped) return { walk, isFinished: false }
    throw error
  }
}
