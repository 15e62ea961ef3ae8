/** A `Spec` without Java, from a function that lists the steps of a state; and random ones. */
import { numberOf, valueOf } from "../../../../../check/tools/protocol/values/index.ts"

/** `steps(state)` gives `[action, args, next state]`. `bad` is the negation of the invariant Safe. */
export const fakeSpec = ({ actions, bad, init, inside = () => true, steps, view }) => {
  const edge = (label, to, properties) => ({
    label: numberOf(label),
    to: numberOf(to),
    inside: inside(to),
    sameAs: view === undefined ? 0 : numberOf([view(to)]) + 1,
    ...properties && bad?.(to) ? { violates: "Safe" } : {}
  })
  return {
    name: "Fake",
    describe: async () => ({
      variables: Object.keys(init[0]),
      invariants: bad === undefined ? [] : ["Safe"],
      stepProperties: [],
      unchecked: [],
      actions: actions.map((name) => ({ name, parameters: ["x"] })),
      modelValues: [],
      notes: [],
      view: view !== undefined
    }),
    init: async ({ properties } = {}) => init.map((state) => edge(["Init"], state, properties)),
    next: async (states, { action, properties } = {}) =>
      states.map((state) =>
        steps(valueOf(state))
          .filter(([name]) => action === undefined || name === action)
          .map(([name, args, to]) => edge([name, ...args], to, properties))
      ),
    whyNot: async () => "Fake.tla:1: FALSE"
  }
}

export const calls = [["A", 0], ["A", 1], ["B", 0], ["C", 0]]

/** States 0 to `size - 1`. `table[n][k]` lists the outcomes of `calls[k]`; state 0 has some for each call. */
export const randomTable = (random, size, maxOutcomes) =>
  Array.from({ length: size }, (_, n) =>
    calls.map(() => {
      const length = n > 0 && random.percent(45) ? 0 : 1 + random.below(maxOutcomes)
      return [...new Set(Array.from({ length }, () => random.below(size)))]
    }))

/** Two variables, so that an observation can be partial. */
export const stateOf = (n) => ({ low: n % 3, high: Math.floor(n / 3) })
const indexOf = ({ high, low }) => 3 * high + low

export const tableSpec = (table, { bad, init = [0] } = {}) =>
  fakeSpec({
    actions: ["A", "B", "C"],
    init: init.map(stateOf),
    bad: bad && ((state) => indexOf(state) === bad),
    steps: (state) =>
      calls.flatMap(([name, arg], k) => table[indexOf(state)][k].map((to) => [name, [arg], stateOf(to)]))
  })
