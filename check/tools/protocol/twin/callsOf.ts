/** The loop that calls an action with each combination of its arguments. */

type List = ReadonlyArray<unknown>

/** `take` gets each result other than `false`. `at` has the current argument's index in each domain. */
export type Calls<S> = (state: S, domains: ReadonlyArray<List>, at: Int32Array, take: (result: unknown) => void) => void

let compiled = 0

/** Each action gets a loop of its own, into which Node can inline it. Equal sources would share their code. */
export const callsOf = <S>(step: (state: S, ...args: List) => unknown, arity: number): Calls<S> => {
  const levels = Array.from({ length: arity }, (_, k) => k)
  const body = levels.reduceRight(
    (inner, k) =>
      `for (let i = 0, domain = domains[${k}]; i < domain.length; i++) {
        const arg${k} = domain[at[${k}] = i]
        ${inner}
      }`,
    `const result = step(state${levels.map((k) => `, arg${k}`).join("")})
    if (result !== false) take(result)`
  )
  const source = `"use strict"; return function calls${compiled++}(state, domains, at, take) { ${body} }`
  return new Function("step", source)(step) as Calls<S>
}
