/** The options and the result of `equal`. */
import type { Finding, Limits } from "../finding/index.ts"

export interface EqualOptions<S> extends Limits {
  /** Maps a state of the code to the module's variables (default: the state itself). */
  readonly toSpec?: ((state: S) => object) | undefined
  /** Maps the module's variables to what is compared, for code whose states are easier to decode than to encode. */
  readonly fromSpec?: ((variables: object) => object) | undefined
  /** Variables that only the module has. No guard of the module should read them. */
  readonly hidden?: ReadonlyArray<string> | undefined
  /**
   * The code may take fewer steps than the module, and steps that change nothing in `toSpec`. The names of steps are
   * not compared.
   */
  readonly refines?: boolean | undefined
  /** Each step occurs equally often on both sides, self-loops included, and the states correspond one to one. */
  readonly exact?: boolean | undefined
  /** Whether the configuration's invariants and step properties must be true (default true). */
  readonly properties?: boolean | undefined
}

/** `counts` has `states`, `generated` and `depth`, which are TLC's figures when the graphs are equal. */
export interface Comparison extends Finding {
  /** The side that has a step or an initial state that the other side lacks. */
  readonly only?: "code" | "specification"
}
