/** The result of every tool: a verdict and, for a violation, a behaviour that leads to it. */
import { valueOf } from "../values/index.ts"

export type Verdict = "holds" | "violated" | "undecided"

/** What a tool has counted, by a plural noun: `{ states: 16, edges: 96 }`. */
export type Counts = Readonly<Record<string, number>>

/** The option that ended a search. */
export type LimitName = "signal" | "timeoutMs" | "memoryMb" | "maxStates" | "maxDepth"

/** An action with its arguments, and the state after it. The first step of a behaviour is `Init`. */
export interface Step<State extends object = object> {
  readonly action: string
  readonly args: ReadonlyArray<unknown>
  readonly state: State
}

/** A behaviour that ends in a state in which a predicate of `sometimes` is true. */
export interface Witness {
  readonly property: string
  readonly behaviour: ReadonlyArray<Step>
}

/** How the states were searched. */
export interface Method {
  readonly kind: "exhaustive" | "fingerprints" | "walks" | "distributed"
  /** The largest number of steps from an initial state. */
  readonly maxDepth?: number
  /** The seed of the walks. */
  readonly seed?: number
  /** The size of the hash by which `explore` knows a state. */
  readonly hashBits?: number
  /** An estimate of the probability that two states had one fingerprint, so that one of them was not explored. */
  readonly collisionChance?: number
}

export interface Finding {
  readonly verdict: Verdict
  /** One line: what holds, what is violated, or why the check is undecided. */
  readonly title: string
  readonly counts: Counts
  readonly method?: Method
  /** The name of the violated property, or of a `sometimes` that `within` leaves undecided. */
  readonly property?: string
  /** The limit at which the check ended undecided. */
  readonly limit?: LimitName
  readonly behaviour?: ReadonlyArray<Step>
  /** The index of the step that follows the last one, forever. The last index means that the behaviour stutters. */
  readonly loop?: number
  /** The index of an array's first item in paths such as `log[1]`: 1 as in TLA+ (the default), or 0 without a module. */
  readonly firstIndex?: 0 | 1
  /** What is wrong at the end of the behaviour, line by line. */
  readonly detail?: ReadonlyArray<string>
  /**
   * For each predicate of `sometimes` that was reached, unless the finding has a counterexample.
   *
   * Each has a shortest behaviour. A search that ends by a signal or at the memory limit has none.
   */
  readonly witnesses?: ReadonlyArray<Witness>
  /** What was not checked, and assumptions such as symmetry. */
  readonly notes?: ReadonlyArray<string>
}

/** `label` is the number of `[action, ...args]`, or negative for an initial state. */
export const stepOf = <State extends object>(label: number, state: State): Step<State> => {
  const [action, ...args] = label < 0 ? ["Init"] : valueOf(label) as [string, ...Array<unknown>]
  return { action, args, state }
}
