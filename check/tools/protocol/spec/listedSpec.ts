/** A `Spec` whose whole graph is already known. It needs no Java, and checks no property. */
import type { Dump } from "../../tlc/readDump.ts"
import { numberOf, valueOf } from "../values/index.ts"
import type { Description, Edge, Spec } from "./Spec.ts"

const description: Description = {
  variables: ["index"],
  actions: [],
  modelValues: [],
  invariants: [],
  stepProperties: [],
  unchecked: [],
  notes: [],
  symmetry: false,
  view: false,
  constraint: false,
  checksDeadlock: false
}

const edgeOf = (label: string, index: number): Edge => ({
  label: numberOf([label]),
  to: numberOf({ index }),
  inside: true,
  sameAs: 0
})

/** The only variable is `index`, the number of the state. */
export const listedSpec = (name: string, { edges, initial }: Pick<Dump, "edges" | "initial">): Spec => {
  const bySource = Map.groupBy(edges, ([from]) => from)
  const edgesFrom = (state: number): ReadonlyArray<Edge> =>
    (bySource.get((valueOf(state) as { index: number }).index) ?? []).map(([, label, to]) => edgeOf(label, to))
  const close = async (): Promise<void> => {}
  return {
    name,
    nil: "Nil",
    describe: async () => description,
    init: async () => initial.map((index) => edgeOf("Init", index)),
    next: async (states) => states.map(edgesFrom),
    whyNot: async () => undefined,
    close,
    [Symbol.asyncDispose]: close
  }
}
