/** Takes walks on plain objects, and checks every property along them. */
import { Stopped } from "../finding/Budget.ts"
import type { Watch, Witness } from "../finding/index.ts"
import type { PlainStep, Protocol } from "../twin/index.ts"
import { Violated } from "./Checks.ts"
import type { Checks } from "./Checks.ts"
import { areEqual } from "./Hashed.ts"
import { Lassos } from "./Lassos.ts"
import { targetOf } from "./moves.ts"
import type { Choices, Chooser, Move, Plan } from "./moves.ts"
import type { Violation } from "./violations.ts"

/** A walk reads the clock once for so many steps. */
const stepsPerLook = 32

export interface Walk<S> extends Plan {
  /** The initial state, and the state after each move. */
  readonly path: ReadonlyArray<PlainStep<S>>
  readonly violation?: Violation
}

export class Walker<S extends object> {
  readonly witnesses: Array<Witness> = []
  /** What progress reports. `maxStates` limits the steps. */
  readonly counts = { walks: 0, steps: 0 }
  private readonly checks: Checks<S>
  private readonly lassos: Lassos<S>
  private readonly watch: Watch

  constructor(protocol: Protocol<S>, checks: Checks<S>, watch: Watch) {
    this.checks = checks
    this.lassos = new Lassos(protocol, checks)
    this.watch = watch
  }

  /** Ends at a violation, outside `within`, or where `choose` has no move. Throws a `Stopped` at a limit. */
  async walk(start: number, choose: Chooser<S>): Promise<Walk<S>> {
    const { checks: { plain }, counts, watch } = this
    const path = [plain.starts[start]!]
    const moves: Array<Move> = []
    const advance = (): boolean => {
      for (let k = 0; k < stepsPerLook; k++) {
        const choices = this.visit(path)
        const move = choose(() => choices, moves.length)
        if (move === undefined) return false
        moves.push(move)
        path.push(targetOf(choices, move))
        counts.steps++
      }
      return true
    }
    try {
      do {
        const stopped = watch.isDue(counts.steps) && await watch.check({ ...counts })
        if (stopped) throw new Stopped(stopped)
      } while (plain.guarded(advance))
      return { start, moves, path }
    } catch (error) {
      if (!(error instanceof Violated)) throw error
      for (const state of path) plain.refuseChanges(state)
      return { start, moves, path, violation: error.violation }
    }
  }

  /** Checks the path's last step and state. The result is the steps that change that state. */
  private visit(path: ReadonlyArray<PlainStep<S>>): Choices<S> {
    const { checks, checks: { plain } } = this
    const state = path.at(-1)!
    checks.state(state, (property) => this.witnesses.push({ property, behaviour: plain.behaviourOf(path) }))
    if (path.length > 1) checks.step(path.at(-2)!, state)
    const isWithin = checks.isWithin(state)
    const steps = isWithin ? checks.steps(state).flat().filter((step) => !areEqual(step, state)) : []
    if (isWithin) this.lassos.visit(path, steps)
    plain.refuseChanges(state)
    return Map.groupBy(steps, ({ label }) => label)
  }
}
