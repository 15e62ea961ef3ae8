// A model from a plain sequential program. The program computes each output, so this file compares it with the recorded
// one, and allows any output where the outcome is unknown.
import type { Model } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"
import { isJson } from "../history/wellFormed.ts"
import { mayAnswer } from "./calls.ts"
import { anything } from "./shapes.ts"

/** One function for each operation. It takes the state and the operation's value, and returns the next state and the output. */
export type Program<State> = Readonly<Record<string, (state: State, value: never) => readonly [State, unknown]>>

export interface SequentialModel<State, Operations extends Program<State>> extends Model<State> {
  readonly program: Operations
}

/** A service without a result resolves to `undefined`, which is recorded as null. */
type Resolved<Output> = [Output] extends [null | undefined] ? void | null : Output

/** The asynchronous client of a program: one method for each operation, with that operation's value and output. */
export type ClientOf<Operations> = {
  readonly [Name in keyof Operations]: Operations[Name] extends
    (state: never, ...value: infer Value) => readonly [unknown, infer Output]
    ? (...value: Value) => Promise<Resolved<Output>>
    : never
}

/**
 * The model of a program, whose functions must be pure. States, values and outputs are JSON, unless `options` has `equal`
 * and `hash` for the states.
 *
 * ```ts
 * const account = sequential(0, {
 *   deposit: (balance, amount: number) => [balance + amount, null],
 *   withdraw: (balance, amount: number) => balance >= amount ? [balance - amount, true] : [balance, false]
 * })
 * ```
 */
export const sequential = <State, Operations extends Program<State>>(
  init: State,
  program: Operations,
  options: Partial<Pick<Model<NoInfer<State>>, "name" | "equal" | "hash">> = {}
): SequentialModel<State, Operations> => {
  const { name = "sequential" } = options
  // As JSON, every Map and Set is {}, so the search would take different states for the same.
  if (!isJson(init) && (options.equal === undefined || options.hash === undefined))
    throw new TypeError(
      `the state of model ${name} is not JSON: use plain objects and arrays, or define equal and hash`
    )
  return {
    ...options,
    name,
    init,
    program,
    operations: Object.fromEntries(Object.keys(program).map((op) => [op, { value: anything, output: anything }])),
    step: (state, x) => {
      const result: unknown = program[x.op]!(state, x.value as never)
      if (!Array.isArray(result) || result.length !== 2 || result[0] === undefined)
        throw new TypeError(`${x.op} of model ${name} must return [state, output], and the state must not be undefined`)
      const [next, output = null] = result as [State, Json | undefined]
      return mayAnswer(x, output) ? next : undefined
    }
  }
}
