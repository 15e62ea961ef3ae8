/** What tools need of a model, whatever its layer: how it is explored, by us and by TLC, and how it is shown. */
import type { Model, World } from "../../tools/explorer/Model.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { clocksLayer } from "./ClocksLayer.ts"
import { controllerLayer } from "./ControllerLayer.ts"
import { diskLayer } from "./DiskLayer.ts"
import { epochsLayer } from "./EpochsLayer.ts"
import { identityLayer } from "./IdentityLayer.ts"
import { kvLayer } from "./KVLayer.ts"
import { locksLayer } from "./LocksLayer.ts"
import { logTimeLayer } from "./LogTimeLayer.ts"
import type { Module } from "../table/Module.ts"
import { oneOfTwoLayer } from "./OneOfTwoLayer.ts"
import { raftLayer } from "./RaftLayer.ts"
import { readsLayer } from "./ReadsLayer.ts"
import { savingLayer } from "./SavingLayer.ts"
import { shardsLayer } from "./ShardsLayer.ts"
import type { ModelSpec } from "../table/Table.ts"
import { transactionsLayer } from "./TransactionsLayer.ts"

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
  /** A counterexample as people read it. `title` is one line: what it shows. */
  readonly told: (worlds: ReadonlyArray<World<A, M, G>>, title: string) => Telling
}

/** A counterexample as text. */
export interface Telling {
  readonly text: string
}

/** A layer whose worlds are only handed on. */
export type AnyLayer = Layer<unknown, unknown, unknown>

export const layerOf = (spec: ModelSpec): AnyLayer => {
  switch (spec.layer) {
    case "raft":
      return raftLayer(spec) as unknown as AnyLayer
    case "clocks":
      return clocksLayer(spec) as unknown as AnyLayer
    case "saving":
      return savingLayer(spec) as unknown as AnyLayer
    case "reads":
      return readsLayer(spec) as unknown as AnyLayer
    case "one-of-two":
      return oneOfTwoLayer(spec) as unknown as AnyLayer
    case "kv":
      return kvLayer(spec) as unknown as AnyLayer
    case "disk":
      return diskLayer(spec) as unknown as AnyLayer
    case "identity":
      return identityLayer(spec) as unknown as AnyLayer
    case "shards":
      return shardsLayer(spec) as unknown as AnyLayer
    case "controller":
      return controllerLayer(spec) as unknown as AnyLayer
    case "transactions":
      return transactionsLayer(spec) as unknown as AnyLayer
    case "epochs":
      return epochsLayer(spec) as unknown as AnyLayer
    case "log-time":
      return logTimeLayer(spec) as unknown as AnyLayer
    case "locks":
      return locksLayer(spec) as unknown as AnyLayer
  }
}

/** For threads that build a model themselves. */
export const layerModule = import.meta.url

export const modelOf = (spec: ModelSpec): Model<unknown, unknown, unknown> =>
  // The comparison with TLC would show a change in place.
  ({ ...layerOf(spec).model, isKnownPure: true })
