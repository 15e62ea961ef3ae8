/** Lets another panel ask the rule panel to show a rule. */
import { useLayoutEffect } from "preact/hooks"
import type { RuleName } from "./ruleView.ts"

export interface RuleRequest extends RuleName {
  /** The pane that is brought into view. */
  readonly language?: "typescript" | "tla"
}

let pending: RuleRequest | undefined
let serve: (() => void) | undefined

/** Shows the rule until the next step. If the rule panel is hidden, the request waits until the panel appears. */
export const openRule = (request: RuleRequest): void => {
  pending = request
  serve?.()
}

export const useRuleRequests = (open: (request: RuleRequest) => void): void =>
  useLayoutEffect(() => {
    serve = () => {
      const request = pending
      pending = undefined
      if (request !== undefined) open(request)
    }
    serve()
    return () => void (serve = undefined)
  })
