/** Random executions of a protocol for fast-check. Every step is enabled, and a failure shrinks by omitting steps. */
import * as fc from "fast-check"
import { labelText, stepOf, textOf } from "../finding/index.ts"
import type { Step } from "../finding/index.ts"
import { machineOf, Thrown } from "../twin/index.ts"
import type { Machine, Protocol } from "../twin/index.ts"
import { ProtocolError } from "../values/index.ts"

/** The initial state, as the step `Init`, and then each step with the state after it. */
export type Execution<S extends object> = ReadonlyArray<Step<S>>

export interface ExecutionOptions {
  /** The largest number of steps (default 100). An execution is shorter if no step changes its last state. */
  readonly length?: number | undefined
}

/** A step's label, and the index of one of the label's outcomes. */
type Move = readonly [label: number, outcome: number]

interface Plan {
  readonly start: number
  readonly moves: ReadonlyArray<Move>
}

/** Each execution favours some actions and neglects others: equal odds seldom reach deep states. */
const weights = [1, 10, 100]

/** A machine keeps every state that it has seen, so it is replaced after so many executions. */
const runsPerMachine = 200

class Executions<S extends object> extends fc.Arbitrary<Execution<S>> {
  private readonly protocol: Protocol<S>
  private readonly length: number
  private machine: Machine<S>
  private runs = 0

  constructor(protocol: Protocol<S>, length: number) {
    super()
    this.protocol = protocol
    this.length = length
    this.machine = machineOf(protocol)
  }

  generate(random: fc.Random): fc.Value<Execution<S>> {
    if (++this.runs % runsPerMachine === 0) this.machine = machineOf(this.protocol)
    const below = (count: number): number => random.nextInt(0, count - 1)
    const weightOf = new Map(this.machine.names.map((name) => [name, weights[below(weights.length)]!]))
    const start = below(this.machine.init.length)
    const moves: Array<Move> = []
    for (let state = this.machine.init[start]!; moves.length < this.length;) {
      const steps = [...this.stepsFrom(state, { start, moves })]
        .map(([label, targets]) => ({ label, targets, weight: weightOf.get(stepOf(label, {}).action)! }))
      if (steps.length === 0) break
      let lot = below(steps.reduce((sum, { weight }) => sum + weight, 0))
      const { label, targets } = steps.find(({ weight }) => (lot -= weight) < 0)!
      const outcome = below(targets.length)
      moves.push([label, outcome])
      state = targets[outcome]!
    }
    return this.run({ start, moves })
  }

  canShrinkWithoutContext(_value: unknown): _value is Execution<S> {
    return false
  }

  shrink(_: Execution<S>, context: unknown): fc.Stream<fc.Value<Execution<S>>> {
    return new fc.Stream(this.shorter(context as Plan))
  }

  /** The plan without a run of steps: long runs first, and then every single step and every pair of neighbours. */
  private *shorter({ moves, start }: Plan): Generator<fc.Value<Execution<S>>> {
    const without = (at: number, size: number) => this.run({ start, moves: moves.toSpliced(at, size) })
    for (let size = moves.length; size > 2; size >>= 1) {
      for (let at = moves.length - size; at >= 0; at -= size) yield without(at, size)
    }
    for (const size of [1, 2]) for (let at = moves.length - size; at >= 0; at--) yield without(at, size)
  }

  /** The targets of each label, without steps that change nothing. `plan` leads to the state. */
  private stepsFrom(state: number, plan: Plan): ReadonlyMap<number, ReadonlyArray<number>> {
    const steps = new Map<number, ReadonlyArray<number>>()
    try {
      this.machine.next(state, (label, to) => to !== state && steps.set(label, [...steps.get(label) ?? [], to]))
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      const calls = ["Init", ...plan.moves.map(([label]) => labelText(label))].join(", ")
      throw new Error(`${labelText(error.label)} throws after ${calls}: ${error.message}`, { cause: error.cause })
    }
    return steps
  }

  /** Follows a plan, and skips the moves that are no longer enabled. */
  private run({ moves, start }: Plan): fc.Value<Execution<S>> {
    let state = this.machine.init[start]!
    const execution = [stepOf(-1, this.machine.state(state))]
    const taken: Array<Move> = []
    for (const [label, outcome] of moves) {
      const targets = this.stepsFrom(state, { start, moves: taken }).get(label)
      if (targets === undefined) continue
      state = targets[outcome % targets.length]!
      taken.push([label, outcome])
      execution.push(stepOf(label, this.machine.state(state)))
    }
    const counts = { steps: taken.length }
    const text = (): string =>
      textOf({ verdict: "violated", title: "in this execution", counts, behaviour: execution, firstIndex: 0 })
    Object.defineProperty(execution, fc.toStringMethod, { value: text })
    return new fc.Value(Object.freeze(execution), { start, moves: taken })
  }
}

/** Executions ignore `within` and check no property of the protocol: the test that receives them does the checking. */
export const executions = <S extends object>(
  protocol: Protocol<S>,
  { length = 100 }: ExecutionOptions = {}
): fc.Arbitrary<Execution<S>> => {
  if (!Number.isInteger(length) || length < 1) {
    throw new ProtocolError(`length is ${length}: expected a positive integer`)
  }
  return new Executions(protocol, length)
}
