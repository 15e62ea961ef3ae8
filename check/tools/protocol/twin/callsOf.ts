/** The loop that calls an action with each combination of its arguments. */
import { listOf } from "./Protocol.ts"
import type { Each } from "./Protocol.ts"
import type { Call } from "./State.ts"

/** An exception, and the call that threw it. An exception of a domain has no arguments. */
export class FailedCall {
  readonly call: Call
  readonly error: unknown

  constructor(call: Call, error: unknown) {
    this.call = call
    this.error = error
  }
}

let compiled = 0

/**
 * `take` gets each result other than `false`, with the index of its combination. `only` is the index of the one
 * combination to call, or -1 for all. Each action gets a loop of its own, into which Node can inline it. Equal
 * sources would share their code.
 */
export const callsOf = <S>(
  name: string,
  { domains, step }: Each<S>,
  take: (result: unknown, call: Call, index: number) => void
): (state: S, only: number) => void => {
  const args = domains.map((_, k) => `, arg${k}`).join("")
  const lists = domains.map((domain, k) =>
    `var list${k} = ${typeof domain === "function" ? `listOf(domains[${k}](state))` : `domains[${k}]`}`
  )
  const loops = domains.reduceRight(
    (inner, _, k) => `for (let i = 0; i < list${k}.length; i++) { var arg${k} = list${k}[i]; ${inner} }`,
    `const result = (++index === only || only < 0) && step(state${args})
    if (result !== false) take(result, [name${args}], index)
    if (index === only) return`
  )
  const source = `"use strict"; return function calls${compiled++}(state, only) {
    let index = -1
    try { ${lists.join(";")} } catch (error) { throw new FailedCall([name], error) }
    try { ${loops} } catch (error) { throw new FailedCall([name${args}], error) }
  }`
  const scope = { domains, FailedCall, listOf, name, step, take }
  return new Function(...Object.keys(scope), source)(...Object.values(scope)) as (state: S, only: number) => void
}
