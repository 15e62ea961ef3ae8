/** A predicate or a mapping of the user. Its result is an integer; 1 stands for true. */
import { areEqual, mix } from "./Hash.ts"
import type { Lookups } from "./lookups.ts"
import type { State } from "./State.ts"
import { UserFunction } from "./UserFunction.ts"

/** What a predicate is about. An invariant is about a state, and the search ends where it is false. */
export type Kind = "state" | "invariant" | "step"

export class Observer<S extends object> extends UserFunction<S, number> {
  private readonly kind: Kind
  private readonly evaluate: (state: S, after: S) => number

  constructor(
    name: string,
    kind: Kind,
    evaluate: (state: S, after: S) => number,
    mayMisspell: boolean,
    lookups: Lookups
  ) {
    super(name, name, mayMisspell, lookups)
    this.kind = kind
    this.evaluate = evaluate
  }

  get isInvariant(): boolean {
    return this.kind === "invariant"
  }

  get isOfSteps(): boolean {
    return this.kind === "step"
  }

  digestAt(from: State<S>, steps: ReadonlyArray<State<S>>): number {
    if (!this.isOfSteps) return mix(this.at(from))
    return Number(steps.every((to) => areEqual(from, to) || this.at(from, to) === 1))
  }

  protected invoke(_: State<S> | undefined, state: S, after: S | undefined): number {
    return this.evaluate(state, after!)
  }

  /** A violation that only lookups by value show is tolerated, since it cannot give a false pass. */
  protected reconciled(inNode: number, byValue: number, miss: string): number | undefined {
    if (inNode === byValue) return inNode
    if (!this.isInvariant || byValue !== 0) return undefined
    if (!this.lookups.isOnCopy) this.assumedLookup = miss
    return byValue
  }
}
