/** Requests whose final form depends on the entries before them. The leader amends them when it appends them to its log. */
import type { Index } from "../../raft/Server.ts"
import type { AppliedEntry } from "./Replicated.ts"

/**
 * Gives the request that the leader logs in place of the submitted one. `unapplied` has the entries between the applied
 * state and the request, as they will be applied. The requests of one batch get the same list, which grows between them.
 */
export type Amend<State, Request, Reply> = (
  lastApplied: Index,
  unapplied: ReadonlyArray<AppliedEntry<State, Reply>>
) => Request

const amendment = Symbol("amendment")

/** The request carries the function, so that nothing on its way to the log can drop it. */
export const amended = <State, Request, Reply>(request: Request, amend: Amend<State, Request, Reply>): Request => ({
  ...request,
  [amendment]: amend
})

export const amendmentOf = <State, Request>(request: Request): Amend<State, Request, unknown> | undefined =>
  (request as { readonly [amendment]?: Amend<State, Request, unknown> })[amendment]
