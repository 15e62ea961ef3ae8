/** The interface between a model of any layer and the tools that explore it, give it to TLC and show it. */
import type { Model, World } from "../../tools/explorer/Model.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import type { Module } from "../table/Module.ts"

export interface Layer<A, M, G> {
  readonly model: Model<A, M, G>
  /** The model with nothing to find but this: a property, or a predicate to be reached. */
  readonly reduced: (name: string) => Model<A, M, G>
  /** What TLC is given. */
  readonly module: Module
  /** TLC's label of an edge, from ours and the actor's name. */
  readonly edgeLabel: (label: string, actor: string) => string
  /** Decodes a state of the specification. */
  readonly worldOf: (variables: { readonly [variable: string]: Value }) => World<A, M, G>
  /** For people: an actor's state, and a message, in a line. */
  readonly actorText: (actor: A) => string
  readonly messageText: (message: M) => string
  readonly worldLines: (world: World<A, M, G>) => ReadonlyArray<string>
  /** Why TLC's counterexample to a property is none in the code: a step that it lacks, or the property holds. */
  readonly refuted: (worlds: ReadonlyArray<World<A, M, G>>, property: string) => string | undefined
}

/** A layer whose worlds are only handed on. */
export type AnyLayer = Layer<unknown, unknown, unknown>
