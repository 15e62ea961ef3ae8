/** Runs the user's functions on plain objects, and keeps no value: a state's row has the hashes of its variables. */
import { stepOf } from "../finding/index.ts"
import type { Step } from "../finding/index.ts"
import { Plain } from "../twin/index.ts"
import type { PlainState, PlainStep } from "../twin/index.ts"
import { same } from "../values/index.ts"
import { hash, hashVariable } from "./fingerprint.ts"

export const areEqual = ({ row }: PlainState<unknown>, { row: other }: PlainState<unknown>): boolean => {
  for (let at = 0; at < row.length; at++) if (row[at] !== other[at]) return false
  return true
}

export class Hashed<S extends object> extends Plain<S> {
  /** The distinct initial states, as steps without a label. */
  readonly starts: ReadonlyArray<PlainStep<S>> = Array.from(
    Map.groupBy(this.init, ({ row }) => row.join()).values(),
    ([first]) => ({ object: first!.object, row: this.rowOf(first!.object), label: -1, args: [] })
  )

  behaviourOf(path: ReadonlyArray<PlainStep<S>>): ReadonlyArray<Step> {
    const { variables } = this.states
    return path.map(({ label, object }) =>
      stepOf(label, Object.freeze(Object.fromEntries(variables.map((name) => [name, same(object[name as keyof S])]))))
    )
  }

  protected override changedPath(name: string, value: unknown, row: Int32Array, place: number): string | undefined {
    hashVariable(value, name)
    return hash[0] === row[2 * place] && hash[1] === row[2 * place + 1] ? undefined : name
  }

  protected override setVariable(name: string, value: unknown, row: Int32Array, place: number): void {
    hashVariable(value, name)
    row[2 * place] = hash[0]!
    row[2 * place + 1] = hash[1]!
  }

  private rowOf(object: S): Int32Array {
    const { variables, width } = this.states
    const row = new Int32Array(2 * width)
    variables.forEach((name, place) => this.setVariable(name, object[name as keyof S], row, place))
    return row
  }
}
