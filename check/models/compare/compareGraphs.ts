/** Compares a model's explored graph with its specification, by the `equal` of check/tools/protocol. */
import type { Exploration } from "../../tools/explorer/Explore.ts"
import type { World } from "../../tools/explorer/Model.ts"
import type { Comparison } from "../../tools/protocol/equal/index.ts"
import { equal } from "../../tools/protocol/equal/index.ts"
import type { Limits } from "../../tools/protocol/finding/index.ts"
import type { Spec } from "../../tools/protocol/spec/index.ts"
import type { Machine } from "../../tools/protocol/twin/index.ts"
import { numberOf, pairsOf } from "../../tools/protocol/values/index.ts"
import type { TlaRecord, Value } from "../../tools/tlc/Value.ts"
import { cached } from "../families/Decode.ts"
import type { Layer } from "./Layer.ts"

/** A difference between the two graphs, and what each side has. */
export interface Difference {
  readonly what: string
  readonly tlc: string
  readonly typescript: string
  /** The path to the difference, and the fields that differ. */
  readonly detail?: ReadonlyArray<string>
}

/** The graph's states are its indices. Its labels are the names of the module's definitions, such as `Timeout_s1`. */
const machineOf = <A, M, G>({ graph, result }: Exploration<A, M, G>, layer: Layer<A, M, G>) => {
  const labels = Object.keys(result.labels)
  const names = (label: string) => layer.model.actors.map((actor) => layer.edgeLabel(label, actor))
  const numbers = new Map(labels.map((label) => [label, names(label).map((name) => numberOf([name]))]))
  return {
    names: labels.flatMap(names),
    init: [0],
    state: (index) => ({ index }),
    next: (from, take) => {
      for (const { actor, label, to } of graph.edgesFrom(from)) take(numbers.get(label)![actor]!, to)
    }
  } satisfies Machine<{ readonly index: number }>
}

/** Converts values in normal form to the form of TLC's counterexamples, which the layers decode. */
const converter = (): (value: unknown) => Value => {
  const convert: (value: unknown) => Value = cached((value) => {
    if (value === null) return { $model: "Nil" }
    if (typeof value !== "object") return value as Value
    if (Array.isArray(value)) return value.map(convert)
    if (value instanceof Set) return { $set: Array.from(value, convert) }
    const pairs = pairsOf(value).map(([key, part]) => [convert(key), convert(part)] as const)
    return pairs.every(([key]) => typeof key === "string") ? Object.fromEntries(pairs) as TlaRecord : { $fcn: pairs }
  })
  return convert
}

/**
 * Whether both sides have the same states, and each labelled edge equally often. The same pass checks the
 * specification's invariants and step properties. The exploration must be complete.
 */
export const compareGraphs = async <A, M, G>(
  spec: Spec,
  exploration: Exploration<A, M, G>,
  layer: Layer<A, M, G>,
  limits: Limits = {}
): Promise<Comparison> => {
  const { graph } = exploration
  const machine = machineOf(exploration, layer)
  const convert = converter()
  const decode = (variables: object) => layer.worldOf(convert(variables) as TlaRecord)
  const found = await equal(spec, machine, {
    ...limits,
    exact: true,
    fromSpec: (variables) => ({ index: graph.indexOf(decode(variables)) ?? -1 })
  })
  if (found.verdict !== "violated" || found.property !== undefined) return found

  // Indices are quick to compare but explain nothing, so a second search finds the difference in whole states.
  const whole = ({ actors, ghost, left, messages }: World<A, M, G>) => ({
    ...Object.fromEntries(layer.model.actors.map((id, n) => [id, actors[n]])),
    messages: new Set(messages),
    left,
    ghost
  })
  const explained = await equal(spec, machine, {
    ...limits,
    exact: true,
    properties: false,
    toSpec: ({ index }) => whole(graph.world(index)),
    fromSpec: (variables) => whole(decode(variables))
  })
  return explained.verdict === "violated" ? explained : found
}

/** The difference that a violated comparison has found. */
export const differenceOf = ({ behaviour = [], detail = [], only, title }: Comparison): Difference => {
  const path = behaviour.slice(1).map(({ action }) => action)
  return {
    what: title,
    tlc: only === "code" ? "-" : "yes",
    typescript: only === "specification" ? "-" : "yes",
    detail: [...behaviour.length === 0 ? [] : [`after ${path.join(", ") || "the initial state"}`], ...detail]
  }
}
