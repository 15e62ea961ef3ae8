/** The violations that every kind of search reports. The search adds its counts and the behaviour. */
import { labelText } from "../finding/index.ts"
import type { Finding } from "../finding/index.ts"
import type { Thrown } from "../twin/index.ts"
import { ProtocolError } from "../values/index.ts"

export type Violation = Pick<Finding, "title" | "property" | "detail" | "loop">

export const violations = {
  invariant: (name: string): Violation => ({ title: `invariant ${name} is false`, property: name }),
  step: (name: string): Violation => ({ title: `step property ${name} is false`, property: name }),
  deadlock: (): Violation => ({ title: "deadlock: no action is enabled", property: "deadlock" }),
  /** `since` is the index of the state from which the second predicate is awaited. */
  liveness: (name: string, since: number): Violation => ({
    title: `liveness property ${name} is false`,
    property: name,
    detail: [`the first predicate is true in state ${since}, and the second is false from there on`]
  }),
  unreached: (names: ReadonlyArray<string>): Violation => ({
    title: `${names.join(", ")}: true in no reachable state`,
    property: names[0]!
  }),
  inAction: ({ label, message }: Thrown): Violation => ({ title: `${labelText(label)} throws`, detail: [message] }),
  inPredicate: (name: string, { message }: Thrown): Violation => ({
    title: `${name} throws`,
    property: name,
    detail: [message]
  })
}

export const nothingWithin = (): ProtocolError =>
  new ProtocolError("within is false in every initial state: nothing is explored")

export const nothingToCheck =
  "nothing to check: the protocol has no property in always, everyStep, sometimes or leadsTo"
