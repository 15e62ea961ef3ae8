// A Spec without Java. `next` gives the steps of a state as [action, ...args, target].
import type { Spec } from "../../../../../check/tools/protocol/spec/index.ts"
import { normal, numberOf, valueOf } from "../../../../../check/tools/protocol/values/index.ts"

const number = (value) => normal(numberOf(value))

export const fakeSpec = (module): Spec => {
  const { classOf, init, inside = () => true, invariant = () => true, next, ...described } = module
  const classes = new Map()
  const classNumber = (key) => classes.get(key) ?? classes.set(key, classes.size + 1).get(key)
  const edge = (label, to, request) => ({
    label: number(label),
    to: number(to),
    inside: inside(to),
    sameAs: classOf !== undefined && inside(to) ? classNumber(number(classOf(to))) : 0,
    ...request?.properties && !invariant(to) ? { violates: "Inv" } : {}
  })
  return {
    name: "Fake",
    nil: module.nil ?? "Nil",
    describe: async () => ({
      variables: Object.keys(init[0] ?? { x: 0 }),
      invariants: module.invariant === undefined ? [] : ["Inv"],
      stepProperties: [],
      unchecked: [],
      actions: [],
      modelValues: [],
      notes: [],
      constraint: module.inside !== undefined,
      symmetry: classOf !== undefined,
      view: false,
      checksDeadlock: false,
      ...described
    }),
    init: async (request) => init.map((state) => edge(["Init"], state, request)),
    next: async (states, request) =>
      states.map((state) => next(valueOf(state)).map((step) => edge(step.slice(0, -1), step.at(-1), request))),
    whyNot: async () => undefined,
    close: async () => {}
  }
}
