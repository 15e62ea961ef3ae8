/** Random executions of a protocol for fast-check. Every step is enabled, and a failure shrinks by omitting steps. */
import * as fc from "fast-check"
import { shrinksOf } from "../../support/fastCheck.ts"
import type { Shrinks } from "../../support/fastCheck.ts"
import { checkOptions, labelText, textOf } from "../finding/index.ts"
import type { Step } from "../finding/index.ts"
import { atRandom, choicesOf, following, omissions, targetOf } from "./moves.ts"
import type { Choices, Chooser, Move, Plan } from "./moves.ts"
import { Thrown, Twin } from "../twin/index.ts"
import type { Protocol, State } from "../twin/index.ts"

/** The initial state, as the step `Init`, and then each step with the state after it. */
export type Execution<S extends object> = ReadonlyArray<Step<S>>

export interface ExecutionOptions {
  /** The largest number of steps (default 100). An execution is shorter if no step changes its last state. */
  readonly length?: number | undefined
}

/** The steps call the user's functions on plain objects, so an execution is one that a program in Node could take. */
class Executions<S extends object> extends fc.Arbitrary<Execution<S>> {
  private readonly twin: Twin<S>
  private readonly length: number

  constructor(protocol: Protocol<S>, length: number) {
    super()
    this.twin = new Twin(protocol)
    this.length = length
  }

  generate(random: fc.Random): fc.Value<Execution<S>> {
    const { callers, init } = this.twin
    const below = (count: number): number => random.nextInt(0, count - 1)
    return this.walk(below(init.length), atRandom(callers, this.length, below))
  }

  canShrinkWithoutContext(_value: unknown): _value is Execution<S> {
    return false
  }

  shrink(_: Execution<S>, context: unknown): Shrinks<Execution<S>> {
    return shrinksOf(this.shorter(context as Plan))
  }

  private *shorter({ moves, start }: Plan): Generator<fc.Value<Execution<S>>> {
    for (const [at, size] of omissions(moves.length)) yield this.walk(start, following(moves.toSpliced(at, size)))
  }

  /** `moves` lead to the state. */
  private choicesIn(from: State<S>, moves: ReadonlyArray<Move>): Choices<S> {
    try {
      return choicesOf(from, this.twin.expand(from).flat())
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      const calls = ["Init", ...moves.map(([label]) => labelText(label))].join(", ")
      throw new Error(`${labelText(error.label)} throws after ${calls}: ${error.message}`, { cause: error.cause })
    } finally {
      this.twin.refuseChanges(from)
    }
  }

  private walk(start: number, choose: Chooser<S>): fc.Value<Execution<S>> {
    const { twin } = this
    let state = twin.init[start]!
    const execution = [state.step]
    const moves: Array<Move> = []
    twin.guarded(() => {
      for (;;) {
        let known: Choices<S> | undefined
        const choices = (): Choices<S> => known ??= this.choicesIn(state, moves)
        const move = choose(choices, moves.length)
        if (move === undefined) return
        state = targetOf(choices(), move)
        moves.push(move)
        execution.push(state.step)
      }
    })
    const finding = { verdict: "violated", title: "in this execution", counts: { steps: moves.length } } as const
    const text = (): string => textOf({ ...finding, behaviour: execution, notes: twin.notes, firstIndex: 0 })
    Object.defineProperty(execution, fc.toStringMethod, { value: text })
    return new fc.Value(Object.freeze(execution), { start, moves })
  }
}

/** Executions ignore `within` and check no property of the protocol: the test that receives them does the checking. */
export const executions = <S extends object>(
  protocol: Protocol<S>,
  options: ExecutionOptions = {}
): fc.Arbitrary<Execution<S>> => {
  checkOptions("executions", options)
  return new Executions(protocol, options.length ?? 100)
}
