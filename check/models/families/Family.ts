/**
 * A family of models with one global state. One declaration gives the explorer's model, TLC's module and the text for a
 * reader. The playground bundles this module and every family, so they import no package.
 */
import { silent } from "../../tools/explorer/Model.ts"
import type { Model, Predicate } from "../../tools/explorer/Model.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import type { Wording } from "../scenarios/steps/Wording.ts"
import { checked, edgeLabel, nextOf } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { mustReach } from "../table/mustReach.ts"
import type { ModelSpec } from "../table/Table.ts"
import type { Bound } from "./Bound.ts"
import { variableOf } from "./Decode.ts"

export interface Family<Spec, W> {
  /** The bounds that flags may change, by the flag's name. */
  readonly bounds: Readonly<Record<string, Bound<Spec>>>
  /** The model that an entry of spec/models.json describes. */
  readonly define: (spec: Spec) => Definition<W>
}

/** One model of a family. `W` is its state, without the budgets. */
export interface Definition<W> {
  /** The name of the explorer's only actor. */
  readonly actor: string
  readonly init: W
  /** The budgets at the start. */
  readonly left: Readonly<Record<string, number>>
  readonly moves: ReadonlyArray<Move<W>>
  readonly properties: ReadonlyArray<Predicate<W, never, null>>
  /** The predicates that a model may list under `mustReach`. */
  readonly sometimes: ReadonlyMap<string, Predicate<W, never, null>>
  /** TLC's module. The argument is this definition. */
  readonly module: (outline: Outline) => Module
  /** The state that TLC's values of the variables stand for. */
  readonly decode: (variables: Variables) => W
  /** The state as text. */
  readonly lines: (world: W) => ReadonlyArray<string>
  /** Absent: steps are named after their actions. */
  readonly wording?: Wording<W>
}

/** An action of the specification, applied to one server, client or number. */
export interface Move<W> {
  readonly name: string
  readonly by: string | number
  /** The budget that a step uses up by one. */
  readonly spends?: string
  /** Whether equal successors are separate edges, because each consumes another message. */
  readonly perMessage?: boolean
  readonly next: (world: W) => ReadonlyArray<W>
}

/** The names that TLC's module takes from a definition. */
export interface Outline {
  readonly moves: ReadonlyArray<Pick<Move<never>, "name" | "by">>
  readonly properties: Parameters<typeof checked>[0]
}

export type Variables = Readonly<Record<string, Value>>

/** The successors of an action that has at most one. */
export const atMostOne = <W>(world: W | undefined): ReadonlyArray<W> => world === undefined ? [] : [world]

/** Decodes a state whose fields are the variables of these names. */
export const fieldsOf = <W>(variables: Variables, names: ReadonlyArray<string>): W =>
  Object.fromEntries(names.map((name) => [name, variableOf(variables, name)])) as W

export const explorerModel = <W>(spec: ModelSpec, definition: Definition<W>): Model<W, never, null> => ({
  name: spec.name,
  actors: [definition.actor],
  root: { actors: [definition.init], messages: [], left: { ...definition.left }, ghost: null },
  actions: definition.moves.map(({ by, name, next, perMessage = false, spends }) => ({
    name: edgeLabel(name, by),
    perMessage,
    ...(spends === undefined ? {} : { spends }),
    outcomes: (world: W) => next(world).map((actor) => ({ actor, sends: [] }))
  })),
  ...silent,
  properties: definition.properties,
  mustReach: mustReach(spec.name, spec.mustReach, definition.sometimes)
})

/** The specification `MCSpec`, whose steps are these moves. `init` and `vars` are as for `nextOf`. */
export const specificationOf = (moves: Outline["moves"], init?: string, vars?: string): string =>
  nextOf(moves.map(({ by, name }) => ({ id: by, actions: [name] })), init, vars)

/** The modules that TLC's module extends, and the values of their constants as TLA+ text. */
interface Instance {
  readonly extends: string
  /** The constants that a configuration file can state. */
  readonly constants: Readonly<Record<string, string | number>>
  /** The constants that need a definition in the module. */
  readonly defined: Readonly<Record<string, string>>
}

/** TLC's module for a specification that starts in `Init` and changes `vars`. */
export const tlcModule = ({ about, name }: ModelSpec, { moves, properties }: Outline, instance: Instance): Module => {
  const defined = Object.entries(instance.defined)
  const tla = [
    "---- MODULE MC ----",
    `\\* Model ${name}: ${about}`,
    `EXTENDS ${instance.extends}`,
    "",
    ...defined.map(([constant, value]) => `MC${constant} == ${value}`),
    `${specificationOf(moves)}====\n`
  ]
  const cfg = [
    "SPECIFICATION MCSpec",
    "CONSTANTS",
    ...Object.entries(instance.constants).map(([constant, value]) => `  ${constant} = ${value}`),
    ...defined.map(([constant]) => `  ${constant} <- MC${constant}`),
    "CHECK_DEADLOCK FALSE",
    checked(properties)
  ]
  return { name: "MC", tla: tla.join("\n"), cfg: cfg.join("\n") }
}
