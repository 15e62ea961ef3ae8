/**
 * The audit of order for a search that keeps its states, as `equal` does. The first arrival of a known state in another
 * order must have the results of the kept one. Its steps are arrivals too.
 */
import { areSameSteps } from "./Caller.ts"
import { DependsOnPath } from "./comparePaths.ts"
import type { IsExpanded } from "./comparePaths.ts"
import { Thrown } from "./Machine.ts"
import type { State } from "./State.ts"
import type { Twin } from "./Twin.ts"

type StepsByAction<S> = ReadonlyArray<ReadonlyArray<State<S>>>

export class Repeats<S extends object> {
  private readonly twin: Twin<S>
  private readonly keptOf: (state: State<S>) => State<S> | undefined
  private readonly isExpanded: IsExpanded<S>
  /** The kept states that have had a repeat. */
  private readonly repeated = new Set<State<S>>()
  /** The repeats by their kept states: those that wait for the search, and those that can be compared. */
  private readonly waiting = new Map<State<S>, State<S>>()
  private readonly due = new Map<State<S>, State<S>>()
  private odd: DependsOnPath | undefined

  constructor(twin: Twin<S>, keptOf: (state: State<S>) => State<S> | undefined, isExpanded: IsExpanded<S>) {
    this.twin = twin
    this.keptOf = keptOf
    this.isExpanded = isExpanded
  }

  arrive(state: State<S>): void {
    const kept = this.keptOf(state)
    if (kept === undefined || state.isHidden || kept.order === state.order || this.repeated.has(kept)) return
    this.repeated.add(kept)
    const queue = this.isExpanded(kept) ? this.due : this.waiting
    queue.set(kept, state)
  }

  /** Must be called for each expanded state, once the targets of its steps are kept. */
  visit(from: State<S>, steps: StepsByAction<S>): void {
    const { due, twin, waiting } = this
    for (const own of steps) for (const to of own) this.arrive(to)
    const own = waiting.get(from)
    if (waiting.delete(from)) due.set(from, own!)
    if (due.size === 0) return
    twin.guarded(() => {
      for (const [kept, repeat] of due) {
        this.compareSteps(kept === from ? steps : twin.callers.map((caller) => caller.at(kept)), repeat, kept)
      }
    })
    due.clear()
  }

  /** Compares the states that the search has not expanded, and returns the first difference of all. */
  finish(): DependsOnPath | undefined {
    this.twin.guarded(() => this.waiting.forEach((repeat, kept) => this.compareObservers(kept, [], repeat, [])))
    return this.odd
  }

  private compareSteps(expected: StepsByAction<S>, repeat: State<S>, kept: State<S>): void {
    const found = this.twin.callers.flatMap((caller, action) => {
      try {
        const steps = caller.at(repeat)
        if (areSameSteps(expected[action]!, steps)) return steps
      } catch (error) {
        if (!(error instanceof Thrown)) throw error
      }
      this.odd ??= new DependsOnPath(caller.title)
      return []
    })
    this.compareObservers(kept, expected.flat(), repeat, found)
    for (const to of found) this.arrive(to)
  }

  private compareObservers(
    kept: State<S>,
    keptSteps: ReadonlyArray<State<S>>,
    repeat: State<S>,
    steps: ReadonlyArray<State<S>>
  ): void {
    const { observers, sample } = this.twin
    const [expected, found] = [sample.resultsIn(kept, observers, keptSteps), sample.resultsIn(repeat, observers, steps)]
    const odd = observers.find((_, k) => expected[k] !== found[k])
    if (odd !== undefined) this.odd ??= new DependsOnPath(odd.title)
  }
}
