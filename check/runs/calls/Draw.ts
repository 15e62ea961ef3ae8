/** The random choices of an execution. */
import { Random } from "../../tools/support/Random.ts"

/** A reading of a real clock, in milliseconds since 1970. */
export const unixMs = 1_800_000_000_000

export class Draw extends Random {
  /** Both bounds are included. */
  between(from: number, to: number): number {
    return from + this.below(to - from + 1)
  }

  /** `n` or one of its neighbours, which tell `<` from `<=`. */
  near(n: number): number {
    return n + this.of([-1, 0, 0, 1])
  }

  boolean(): boolean {
    return this.percent(50)
  }

  subset<A>(all: ReadonlyArray<A>): Array<A> {
    return all.filter(() => this.boolean())
  }

  list<A>(maxLength: number, item: () => A): Array<A> {
    return Array.from({ length: this.between(0, maxLength) }, item)
  }

  /** Runs one action, with a probability in proportion to its weight. */
  weighted<A>(...actions: ReadonlyArray<readonly [weight: number, action: () => A]>): A {
    let rest = this.below(actions.reduce((sum, [weight]) => sum + weight, 0))
    return actions.find(([weight]) => (rest -= weight) < 0)![1]()
  }
}
