/** Shortens a failing run while it violates the same rule: first by whole moves, then by single steps. */
import { AdapterError } from "../adapter/Adapter.ts"
import { limitOf, Phase } from "../calm/phase.ts"
import { grace } from "../calm/Recovery.ts"
import { faultsOf, isStuck, stuckOf } from "../calm/Stuck.ts"
import { type Action, perform } from "../moves/actions.ts"
import type { Move } from "../moves/Move.ts"
import { play } from "../moves/play.ts"
import { ignoredIn } from "../run/ignoredIn.ts"
import type { Run } from "../run/Run.ts"
import { faultyActionsOf, guesses } from "./guesses.ts"
import { outlineOf } from "./outline.ts"

/** Replays confirm the result; an adapter with threads may need several. */
const maxReplays = 5
const maxRunsForMoves = 60
/** Up to this number of steps, the budget suffices to try each step alone. */
const longRun = 50
/** Each failure of the adapter may cost a timeout. */
const maxFailures = 3
/** A death after so long may come from an adapter's watchdog, and counts as a failure. */
const slowDeathMs = 5000
/** A calm phase gets this share of its limit while the faults are shrunk, and all such phases get so many steps. */
const calmShare = 1 / 3
const maxCalmSteps = 50_000

export interface Limits {
  /** The most runs, including the replays. */
  readonly runs?: number
  /** A further condition for a shorter run. */
  readonly accepts?: (run: Run) => boolean
}

const hasDied = (run: Run): boolean => run.violation?.stderr !== undefined

export interface Shrunk {
  /** The shortest run that has violated the rule, as it happened. */
  readonly run: Run
  readonly runs: number
  /** Whether a replay of that run has violated the rule again. It is absent if a signal has ended the shrinking. */
  readonly replays?: boolean
}

class Shrinker {
  best: Run
  runs = 0
  #failures = 0
  #calmSteps = 0
  #outlined = false
  /** The best runs so far. A stuck one has had only a short calm phase, unless it is the first. */
  readonly #bests: Array<Run>
  readonly #begin: () => Promise<Run>
  readonly #maxRuns: number
  readonly #accepts: (run: Run) => boolean

  constructor(failing: Run, begin: () => Promise<Run>, { accepts = () => true, runs = 200 }: Limits) {
    this.#maxRuns = runs - maxReplays
    this.#accepts = accepts
    this.best = failing
    this.#bests = [failing]
    this.#begin = begin
  }

  get #length(): number {
    return faultsOf(this.best).length
  }

  /** The shortest run that may be reported as it is. */
  get certain(): Run {
    return isStuck(this.best.violation) ? this.#bests[0]! : this.best
  }

  #within(limit: number): boolean {
    return this.runs < limit && this.#failures < maxFailures && this.#calmSteps < maxCalmSteps
  }

  /** Returns the run if it violates the same rule, and no further ignored one. A calm phase gets so many `limits`. */
  async #attempt(execute: (run: Run) => Promise<unknown>, limits: number): Promise<Run | undefined> {
    this.runs++
    try {
      const run = await this.#begin()
      const began = performance.now()
      await execute(run)
      const { violation } = this.best
      if (isStuck(violation)) {
        const ending = await new Phase(run, violation.calm).play(limits * limitOf(run.traits))
        this.#calmSteps += run.transcript.length - ending.from
        if (ending.result === "stuck") run.report(stuckOf(run, violation.calm, ending))
      }
      if (hasDied(run) && performance.now() - began >= slowDeathMs) this.#failures++
      if (run.finish()?.rule !== violation!.rule) return undefined
      if (hasDied(run) !== hasDied(this.best) || !this.#accepts(run)) return undefined
      if (ignoredIn(run).some((rule) => !this.best.violations.has(rule))) return undefined
      return run
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error
      this.#failures++
      return undefined
    }
  }

  /** A shorter failing run becomes the best. */
  async #fails(execute: (run: Run) => Promise<unknown>): Promise<boolean> {
    const run = await this.#attempt(execute, calmShare)
    if (run && faultsOf(run).length < this.#length) this.#bests.push(this.best = run)
    return run !== undefined
  }

  async #tryActions(actions: ReadonlyArray<Action>): Promise<void> {
    if (this.#within(this.#maxRuns)) await this.#fails((run) => perform(run, actions))
  }

  /** If the moves violate the rule, returns those that have taken a step. */
  async #tryMoves(moves: ReadonlyArray<Move>): Promise<Array<Move> | undefined> {
    const effective: Array<Move> = []
    const fails = this.#within(this.#maxRuns) && await this.#fails(async (run) => {
      for (const move of moves) {
        const before = run.transcript.length
        await play(run, move)
        if (run.transcript.length > before) effective.push(move)
      }
    })
    return fails ? effective : undefined
  }

  /** Deletes halves, quarters and so on. */
  async deleteMoves(all: ReadonlyArray<Move>): Promise<void> {
    const limit = Math.min(this.#maxRuns, this.runs + maxRunsForMoves)
    let moves = all
    for (let size = Math.ceil(moves.length / 2); size >= 1; size = size > 1 ? Math.ceil(size / 2) : 0) {
      for (let from = 0; from < moves.length && size < moves.length && this.#within(limit);) {
        const fewer = await this.#tryMoves(moves.toSpliced(from, size))
        if (fewer) moves = fewer
        else from += size
      }
    }
  }

  /** Returns whether the outline of the best run violates the rule, and has been shrunk. */
  async deleteFromOutline(): Promise<boolean> {
    const outline = await this.#tryMoves(outlineOf(this.best))
    if (outline) await this.deleteMoves(outline)
    this.#outlined = outline !== undefined
    return this.#outlined
  }

  /** Gives stuck runs the whole time, since a shorter one may only be slow. Each failure goes half the way back. */
  async confirm(): Promise<boolean> {
    for (let at = this.#bests.length - 1, left = maxReplays; left > 0; left--, at >>= 1) {
      const actions = faultyActionsOf(this.#bests[at]!)
      const run = await this.#attempt((run) => perform(run, actions), grace)
      this.best = run ?? this.#bests[0]!
      if (run) return true
    }
    return false
  }

  async replays(): Promise<boolean> {
    const actions = faultyActionsOf(this.best)
    for (let left = this.best.traits.deterministic ? 1 : maxReplays; left > 0; left--) {
      if (await this.#fails((run) => perform(run, actions))) return true
    }
    return false
  }

  async #guess(): Promise<void> {
    for (const guess of guesses) {
      const actions = guess(this.best)
      if (actions.length < faultyActionsOf(this.best).length) await this.#tryActions(actions)
    }
  }

  /** Deletes `size` neighbours at a time among the chosen actions, from the end. Deliveries go with their senders. */
  async #deleteActions(size: number, chosen: (action: Action) => boolean): Promise<void> {
    for (let end = Infinity; end > 0 && this.#within(this.#maxRuns - guesses.length); end -= size) {
      const actions = faultyActionsOf(this.best)
      const candidates = actions.filter(chosen)
      end = Math.min(end, candidates.length)
      const deleted = candidates.slice(Math.max(0, end - size), end)
      if (deleted.length > 0) await this.#tryActions(actions.filter((action) => !deleted.includes(action)))
    }
    await this.#guess()
  }

  async deleteSteps(): Promise<void> {
    await this.#guess()
    for (let before = Infinity; this.#length < before;) {
      before = this.#length
      for (let parts = 2; parts <= 16 && this.#length > longRun; parts *= 2) {
        if (!this.#outlined) await this.deleteFromOutline()
        await this.#deleteActions(Math.ceil(this.#length / parts), () => true)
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
  begin: () => Promise<Run>,
  signal: AbortSignal | undefined,
  limits: Limits = {}
): Promise<Shrunk> => {
  const shrinker = new Shrinker(failing, begin, limits)
  try {
    if (!await shrinker.deleteFromOutline() && moves) await shrinker.deleteMoves(moves)
    await shrinker.deleteSteps()
    const replays = await (isStuck(failing.violation) ? shrinker.confirm() : shrinker.replays())
    return { run: shrinker.best, runs: shrinker.runs, replays }
  } catch (error) {
    if (!signal?.aborted) throw error
    return { run: shrinker.certain, runs: shrinker.runs }
  }
}
