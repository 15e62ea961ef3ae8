/** The violations of one run. */
import { lossRules } from "./Violation.ts"
import type { Rule, Violation } from "./Violation.ts"

export class Findings {
  /** By rule, in the order of their first violations; also the rules that are set aside. */
  readonly byRule = new Map<Rule, { readonly first: Violation; count: number }>()
  /** The first violation of a rule that is not set aside. */
  first: Violation | undefined
  /** The first violation that a client can see, even if its rule is set aside. */
  loss: Violation | undefined
  readonly #aside: ReadonlySet<Rule>

  constructor(aside: Iterable<Rule>) {
    this.#aside = new Set(aside)
  }

  add(violation: Violation): void {
    const { rule } = violation
    this.byRule.getOrInsert(rule, { first: violation, count: 0 }).count++
    if (!this.#aside.has(rule)) this.first ??= violation
    if (lossRules.includes(rule)) this.loss ??= violation
  }
}
