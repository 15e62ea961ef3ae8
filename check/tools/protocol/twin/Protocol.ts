/** A protocol in TypeScript: a state is a record of variables, and an action returns the variables that change. */
import { ProtocolError } from "../values/index.ts"

type Disabled = false | null | undefined

/** The variables that change; an array of them if the action has several outcomes; `false` if it is disabled. */
export type Outcome<S> = Partial<S> | ReadonlyArray<Partial<S> | Disabled> | Disabled

/** The values of an argument. They may depend on the state. */
export type Domain<S, A> = Iterable<A> | ((state: S) => Iterable<A>)

/** An action with arguments, as `each` returns it. */
export interface Each<S> {
  readonly domains: ReadonlyArray<Domain<S, unknown>>
  readonly step: (state: S, ...args: Array<never>) => Outcome<S>
}

export type Action<S> = ((state: S) => Outcome<S>) | Each<S>

export type Predicate<S> = (state: S) => boolean

export interface Protocol<S extends object> {
  readonly init: ReadonlyArray<S>
  /** Pure functions of the state, under the names of the specification's operators. */
  readonly actions: Readonly<Record<string, Action<NoInfer<S>>>>
  /** Invariants: each is true in every reachable state. */
  readonly always?: Readonly<Record<string, Predicate<S>>>
  /** Reachability: each is true in some reachable state. */
  readonly sometimes?: Readonly<Record<string, Predicate<S>>>
  /** Step properties: each is true of every step that changes the state, as `[][P]_vars` in TLA+. */
  readonly everyStep?: Readonly<Record<string, (before: S, after: S) => boolean>>
  /** Liveness: whenever the first predicate is true, the second is true then or later, as `P ~> Q` in TLA+. */
  readonly leadsTo?: Readonly<Record<string, readonly [Predicate<S>, Predicate<S>]>>
  /**
   * Weak fairness. `true` makes this action with these arguments fair; `false` or `undefined` does not. Any other
   * value names a process: the steps with the same value are fair together, as `WF_vars(A \/ B)`.
   */
  fair?(action: string, ...args: Array<unknown>): unknown
  /** Strong fairness, in the same form as `fair`. */
  stronglyFair?(action: string, ...args: Array<unknown>): unknown
  /** The state constraint of `explore`: a state outside it is checked, but its steps are not explored. */
  readonly within?: Predicate<S>
  /** Groups of interchangeable names, such as `[["a", "b"]]`: `explore` visits one state of each class of renamings. */
  readonly symmetry?: ReadonlyArray<ReadonlyArray<string>>
}

type Step<S, Args extends Array<unknown>> = (state: S, ...args: Args) => NoInfer<Outcome<S>>

/** An action with arguments: one step for each combination of values from the domains. */
export function each<S, const A>(a: Domain<S, A>, step: Step<S, [a: A]>): Each<S>
export function each<S, const A, const B>(a: Domain<S, A>, b: Domain<S, B>, step: Step<S, [a: A, b: B]>): Each<S>
export function each<S, const A, const B, const C>(
  a: Domain<S, A>,
  b: Domain<S, B>,
  c: Domain<S, C>,
  step: Step<S, [a: A, b: B, c: C]>
): Each<S>
export function each<S, const A, const B, const C, const D>(
  a: Domain<S, A>,
  b: Domain<S, B>,
  c: Domain<S, C>,
  d: Domain<S, D>,
  step: Step<S, [a: A, b: B, c: C, d: D]>
): Each<S>
export function each(...given: ReadonlyArray<unknown>): Each<unknown> {
  const step = given.at(-1)
  if (typeof step !== "function") throw new ProtocolError("the last argument of each() must be a function")
  const domains = given.slice(0, -1).map((domain) => typeof domain === "function" ? domain : listOf(domain))
  return { domains: domains as Each<unknown>["domains"], step: step as Each<unknown>["step"] }
}

/** The values of a domain. A string is refused, since it would count as its characters. */
export const listOf = (domain: unknown): ReadonlyArray<unknown> => {
  if (typeof domain === "object" && domain !== null && Symbol.iterator in domain) {
    return [...domain as Iterable<unknown>]
  }
  throw new ProtocolError(`a domain of each() must be an array or another iterable, not of type ${typeof domain}`)
}
