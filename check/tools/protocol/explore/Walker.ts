/** Takes walks, and checks every property along them. */
import { Stopped } from "../finding/Budget.ts"
import type { Counts, Watch, Witness } from "../finding/index.ts"
import { DependsOnPath } from "../twin/comparePaths.ts"
import type { State } from "../twin/index.ts"
import { duplicatesIn } from "../twin/Snapshot.ts"
import { Violated } from "./Checks.ts"
import type { Checks } from "./Checks.ts"
import { Graph } from "./Graph.ts"
import { checkLiveness } from "./liveness.ts"
import type { Lasso } from "./liveness.ts"
import { choicesOf, targetOf } from "./moves.ts"
import type { Choices, Chooser, Move, Plan } from "./moves.ts"
import type { Violation } from "./violations.ts"

/** A walk reads the clock once for so many steps. */
const stepsPerLook = 32

/** The settings of the walks that follow a search. */
export interface AfterSearch {
  /** The counts of that search. */
  readonly counts: Counts
  /** No random walk begins after so many steps. */
  readonly steps: number
  /** Paths of that search. Further walks take their moves in other orders. */
  readonly plans: Iterable<Plan>
  /** No walk enters a state that has more duplicates in a Set. */
  readonly duplicates: number
}

export interface Walk<S> extends Plan {
  /** The initial state, and the state after each move. */
  readonly path: ReadonlyArray<State<S>>
  /** For `leadsTo`, the counterexample is a lasso through the walk's states. Otherwise it is the walk. */
  readonly counterexample?: { readonly violation: Violation; readonly path: ReadonlyArray<State<S>> }
}

export class Walker<S extends object> {
  readonly witnesses: Array<Witness> = []
  /** What progress reports. `maxStates` limits the steps. */
  readonly counts = { walks: 0, steps: 0 }
  private readonly checks: Checks<S>
  private readonly watch: Watch
  private readonly afterSearch: AfterSearch | undefined

  constructor(checks: Checks<S>, watch: Watch, afterSearch?: AfterSearch) {
    this.afterSearch = afterSearch
    this.checks = checks
    this.watch = watch
  }

  /** Ends at a violation, outside `within`, or where `choose` has no move. Throws a `Stopped` at a limit. */
  async walk(start: number, choose: Chooser<S>): Promise<Walk<S>> {
    const { checks, checks: { twin }, counts } = this
    const path = [twin.starts[start]!]
    const graph = checks.leadsTo.length > 0 ? new Graph(checks, [...path]) : undefined
    const moves: Array<Move> = []
    const advance = (): boolean => {
      for (let k = 0; k < stepsPerLook; k++) {
        const choices = this.visit(path, graph)
        const move = choose(() => choices, moves.length)
        if (move === undefined) return false
        moves.push(move)
        path.push(targetOf(choices, move))
        counts.steps++
      }
      return true
    }
    try {
      // Liveness is checked at the end, and whenever the walk has doubled its length.
      for (let goesOn = true, checked = 0; goesOn;) {
        await this.pause()
        goesOn = twin.guarded(advance)
        if (graph === undefined || (goesOn && moves.length < 2 * checked)) continue
        checked = moves.length
        const counterexample = await this.lassoIn(graph)
        if (counterexample !== undefined) return { start, moves, path, counterexample }
      }
      return { start, moves, path }
    } catch (error) {
      if (!(error instanceof Violated)) throw error
      return { start, moves, path, counterexample: { violation: error.violation, path } }
    }
  }

  private readonly pause = async (): Promise<void> => {
    const { counts, watch } = this
    const stopped = watch.isDue(counts.steps) && await watch.check({ ...this.afterSearch?.counts, ...counts })
    if (stopped) throw new Stopped(stopped)
  }

  /** A lasso that Node cannot take is no counterexample. */
  private async lassoIn(graph: Graph<S>): Promise<Lasso<S> | undefined> {
    try {
      return (await checkLiveness(graph, this.pause)).lasso
    } catch (error) {
      if (error instanceof DependsOnPath) return undefined
      throw error
    }
  }

  /** Checks the path's last step and state. The result is the steps that the walk may take next. */
  private visit(path: ReadonlyArray<State<S>>, graph: Graph<S> | undefined): Choices<S> {
    const { afterSearch, checks } = this
    const state = path.at(-1)!
    checks.state(state, (property) => this.witnesses.push({ property, behaviour: path.map(({ step }) => step) }))
    if (path.length > 1) checks.step(path.at(-2)!, state)
    const isWithin = checks.isWithin(state)
    const steps = isWithin ? checks.steps(state).flat() : []
    if (isWithin) graph?.add(state, steps)
    checks.twin.refuseChanges(state)
    const allowed = afterSearch ? steps.filter(({ parts }) => duplicatesIn(parts) <= afterSearch.duplicates) : steps
    return choicesOf(state, allowed)
  }
}
