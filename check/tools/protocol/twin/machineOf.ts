/** The state machine of a protocol. States are numbered 0, 1, … in the order in which they are first reached. */
import { ProtocolError } from "../values/index.ts"
import { Batch } from "./Batch.ts"
import type { Machine } from "./Machine.ts"
import type { Protocol } from "./Protocol.ts"
import { Pure } from "./Pure.ts"
import { States } from "./States.ts"
import { describeResult, Steps } from "./Steps.ts"
import { validate } from "./validate.ts"

/** A predicate on a numbered state, or on a step from it to `after`. */
export interface Check {
  readonly name: string
  readonly holds: (state: number, after?: number) => boolean
}

export class Twin<S extends object> implements Machine<S> {
  readonly names: ReadonlyArray<string>
  readonly init: ReadonlyArray<number>
  readonly states: States<S>
  private readonly actions: ReadonlyArray<Steps<S>>
  private spare: Batch | undefined

  constructor(protocol: Protocol<S>) {
    validate(protocol)
    const states = this.states = new States(protocol.init[0]!)
    this.names = Object.keys(protocol.actions)
    this.init = [...new Set(protocol.init.map((state, k) => states.initial(state, `init[${k}]`)))]
    this.actions = Object.entries(protocol.actions).map(([name, action]) => new Steps(states, name, action))
  }

  state(state: number): S {
    return Object.freeze(this.states.object(state))
  }

  next(from: number, take: (label: number, to: number) => void): void {
    // `take` may call `next`, which then needs a batch of its own.
    const batch = this.spare ?? new Batch(this.states)
    this.spare = undefined
    batch.start(from)
    for (const action of this.actions) {
      const list = action.at(from)
      const { lists } = action
      batch.add(lists.items, lists.start(list), lists.start(list + 1))
    }
    batch.finish(take)
    this.spare = batch
  }

  /** The actions that had no step in any state so far. */
  neverEnabled(): ReadonlyArray<string> {
    return this.names.filter((_, k) => !this.actions[k]!.wasEnabled)
  }

  /** A predicate of the user. Like an action, it has a memo and is audited. */
  check(name: string, holds: (state: S, after: S) => boolean): Check {
    const evaluate = (_: number, state: S, after: S | undefined): number => Number(truthOf(holds(state, after!)))
    const pure = new Pure(this.states, { name, call: holds, evaluate })
    return { name, holds: (state, after) => pure.at(state, after) === 1 }
  }
}

const truthOf = (result: unknown): boolean => {
  if (typeof result === "boolean") return result
  throw new ProtocolError(`the result is ${describeResult(result)}: return true or false`)
}

export const machineOf = <S extends object>(protocol: Protocol<S>): Machine<S> => new Twin(protocol)
