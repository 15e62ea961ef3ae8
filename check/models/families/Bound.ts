/** A named bound of a model, which commands print and accept as a flag. */
import type { ModelSpec } from "../table/Table.ts"

export interface Bound<Spec> {
  /** What it bounds, for the help. */
  readonly about: string
  readonly least: number
  readonly most: number
  readonly of: (spec: Spec) => number
  readonly set: (spec: Spec, to: number) => Spec
}

/** Far more than any exploration gets through; within what TLC takes for a number. */
export const most = 1_000

/** The bound on how often something may happen. */
export const budget = <Spec extends ModelSpec>(name: string & keyof Spec["left"], about: string): Bound<Spec> => ({
  about: `maximum number of ${about}`,
  least: 0,
  most,
  of: ({ left }) => (left as Readonly<Record<string, number>>)[name]!,
  set: (spec, to) => ({ ...spec, left: { ...spec.left, [name]: to } })
})

// The descriptions of budgets that several families have.
export const restarts = "server crashes, each followed by a restart"
export const changes = "admin requests for a change"
export const calls = "client calls"
export const takes = "attempts to take the lock"
