/** Shortens a failing run while it violates the same rule: first by whole moves, then by single steps. */
import { AdapterError } from "../adapter/Adapter.ts"
import { type Action, actionsOf, perform } from "../moves/actions.ts"
import type { Move } from "../moves/Move.ts"
import { play } from "../moves/play.ts"
import type { Run } from "../run/Run.ts"
import { guesses } from "./guesses.ts"

/** Replays confirm the result; an adapter with threads may need several. */
const maxReplays = 5
const maxRuns = 200 - maxReplays
const maxRunsForMoves = 70
/** Each failure of the adapter may cost a timeout. */
const maxFailures = 3

export interface Shrunk {
  /** The shortest run that has violated the rule, as it happened. */
  readonly run: Run
  readonly runs: number
  /** Whether a replay of that run has violated the rule again. */
  readonly replays: boolean
}

class Shrinker {
  best: Run
  runs = 0
  #failures = 0
  readonly #begin: () => Promise<Run>

  constructor(failing: Run, begin: () => Promise<Run>) {
    this.best = failing
    this.#begin = begin
  }

  #within(limit: number): boolean {
    return this.runs < limit && this.#failures < maxFailures
  }

  /** A run becomes the best one if it violates the same rule within `steps`. */
  async #improves(execute: (run: Run) => Promise<void>, steps: number): Promise<boolean> {
    this.runs++
    try {
      const run = await this.#begin()
      await execute(run)
      run.finish()
      if (run.violation?.rule !== this.best.violation!.rule || run.transcript.length > steps) return false
      this.best = run
      return true
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error
      this.#failures++
      return false
    }
  }

  async #tryActions(actions: ReadonlyArray<Action>): Promise<void> {
    if (this.#within(maxRuns)) await this.#improves((run) => perform(run, actions), this.best.transcript.length - 1)
  }

  async replays(): Promise<boolean> {
    const { best } = this
    for (let left = best.traits.deterministic ? 1 : maxReplays; left > 0; left--) {
      if (await this.#improves((run) => perform(run, actionsOf(best)), best.transcript.length)) return true
    }
    return false
  }

  /** Deletes halves, quarters and so on. */
  async deleteMoves(all: ReadonlyArray<Move>): Promise<void> {
    let moves = all
    for (let size = Math.ceil(moves.length / 2); size >= 1; size = size > 1 ? Math.ceil(size / 2) : 0) {
      for (let from = 0; from < moves.length && size < moves.length && this.#within(maxRunsForMoves);) {
        const effective: Array<Move> = []
        const execute = async (run: Run): Promise<void> => {
          for (const move of moves.toSpliced(from, size)) {
            const before = run.transcript.length
            await play(run, move)
            if (run.transcript.length > before) effective.push(move)
          }
        }
        if (await this.#improves(execute, this.best.transcript.length)) moves = effective
        else from += size
      }
    }
  }

  async #guess(): Promise<void> {
    for (const guess of guesses) {
      const actions = guess(this.best)
      if (actions.length < actionsOf(this.best).length) await this.#tryActions(actions)
    }
  }

  /** Deletes `size` neighbours at a time among the chosen actions, from the end. Deliveries go with their senders. */
  async #deleteActions(size: number, chosen: (action: Action) => boolean): Promise<void> {
    for (let end = Infinity; end > 0 && this.#within(maxRuns - guesses.length); end -= size) {
      const actions = actionsOf(this.best)
      const candidates = actions.filter(chosen)
      end = Math.min(end, candidates.length)
      const deleted = candidates.slice(Math.max(0, end - size), end)
      if (deleted.length > 0) await this.#tryActions(actions.filter((action) => !deleted.includes(action)))
    }
    await this.#guess()
  }

  async deleteSteps(): Promise<void> {
    await this.#guess()
    for (let before = Infinity; this.best.transcript.length < before;) {
      before = this.best.transcript.length
      for (let parts = 2; parts <= 16 && this.best.transcript.length > 50; parts *= 2) {
        await this.#deleteActions(Math.ceil(this.best.transcript.length / parts), () => true)
      }
      await this.#deleteActions(1, ({ op }) => op !== "deliver")
      await this.#deleteActions(1, ({ op }) => op === "deliver")
    }
  }
}

/** `begin` starts a run like the failing one. `moves` are those that the failing run has played, if it had any. */
export const shrink = async (
  failing: Run,
  moves: ReadonlyArray<Move> | undefined,
  begin: () => Promise<Run>
): Promise<Shrunk> => {
  const shrinker = new Shrinker(failing, begin)
  if (moves) await shrinker.deleteMoves(moves)
  await shrinker.deleteSteps()
  const replays = await shrinker.replays()
  return { run: shrinker.best, runs: shrinker.runs, replays }
}
