/** Compares the twin's `within` with the configuration's constraint. They may differ, so the result is a note. */
import { amount } from "../../pages/text.ts"
import { Thrown } from "../twin/index.ts"
import type { Check } from "../twin/index.ts"
import type { Move } from "./Matcher.ts"

export class Bounds {
  readonly #within: Check
  /** For each state of the twin, whether a step inside the constraint leads to it. */
  readonly #isInside: Array<boolean | undefined> = []

  constructor(within: Check) {
    this.#within = within
  }

  add({ code, edge }: Move): void {
    this.#isInside[code] ||= edge.inside
  }

  note(): string {
    let [narrower, wider] = [0, 0]
    try {
      this.#isInside.forEach((isInside, state) => {
        if (this.#within.holds(state) === isInside) return
        if (isInside) narrower++
        else wider++
      })
    } catch (error) {
      if (!(error instanceof Thrown)) throw error
      return `the twin's within throws: ${error.message}`
    }
    if (narrower + wider === 0) return "the twin's within has the same bounds as the configuration"
    return `the twin's within differs from the configuration: explore ${
      [
        ...narrower > 0 ? [`stops at ${amount(narrower, "state")} inside the configuration's bounds`] : [],
        ...wider > 0 ? [`continues from ${amount(wider, "state")} beyond the constraint`] : []
      ].join(", and ")
    }`
  }
}
