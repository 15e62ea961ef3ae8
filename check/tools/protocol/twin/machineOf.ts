/** The state machine of a protocol. States are numbered 0, 1, … in the order in which they are first reached. */
import { ProtocolError } from "../values/index.ts"
import type { Machine } from "./Machine.ts"
import type { Predicate, Protocol } from "./Protocol.ts"
import { Pure } from "./Pure.ts"
import { States } from "./States.ts"
import { describeResult, Steps } from "./Steps.ts"
import { validate } from "./validate.ts"

export class Twin<S extends object> implements Machine<S> {
  readonly names: ReadonlyArray<string>
  readonly init: ReadonlyArray<number>
  readonly states: States<S>
  private readonly actions: ReadonlyArray<Steps<S>>
  private readonly row: Int32Array

  constructor(protocol: Protocol<S>) {
    validate(protocol)
    const states = this.states = new States(protocol.init[0]!)
    this.names = Object.keys(protocol.actions)
    this.init = [...new Set(protocol.init.map((state, k) => states.initial(state, `init[${k}]`)))]
    this.actions = Object.entries(protocol.actions).map(([name, action]) => new Steps(states, name, action))
    this.row = new Int32Array(states.width)
  }

  state(state: number): S {
    return Object.freeze(this.states.object(state))
  }

  next(from: number, take: (label: number, to: number) => void): void {
    const { row, states: { rows, width } } = this
    for (const { lists, pure } of this.actions) {
      const list = pure.at(from)
      const steps = lists.items
      for (let k = lists.start(list), end = lists.start(list + 1); k < end;) {
        const label = steps[k++]!
        const { items } = rows
        for (let place = 0; place < width; place++) row[place] = items[from * width + place]!
        let changed = false
        for (let count = steps[k++]!; count > 0; count--, k += 2) {
          changed ||= row[steps[k]!] !== steps[k + 1]
          row[steps[k]!] = steps[k + 1]!
        }
        take(label, changed ? rows.add(row, 0, width) : from)
      }
    }
  }

  /** The actions that had no step in any state so far. */
  neverEnabled(): ReadonlyArray<string> {
    return this.names.filter((_, k) => !this.actions[k]!.wasEnabled)
  }

  /** A predicate on numbered states, with the same memo and the same checks as an action. */
  predicate(name: string, holds: Predicate<S>): (state: number) => boolean {
    const pure = new Pure(this.states, { name, call: holds, evaluate: (object) => Number(truthOf(holds(object))) })
    return (state) => pure.at(state) === 1
  }
}

export const truthOf = (result: unknown): boolean => {
  if (typeof result === "boolean") return result
  throw new ProtocolError(`the result is ${describeResult(result)}: return true or false`)
}

export const machineOf = <S extends object>(protocol: Protocol<S>): Machine<S> => new Twin(protocol)
