/** A broken rule, with the call that has broken it. */
import type { Label } from "../explanation/stepRules.ts"
import type { Call } from "./Turn.ts"

export interface Fault {
  readonly rule: Label
  /** What the server does, without the subject. */
  readonly action: string
  readonly call: Call
  /** Default: the lesson of the rule. */
  readonly lesson?: string | undefined
}

export const fault = (rule: Label, call: Call, action: string, lesson?: string): Fault => ({
  rule,
  call,
  action,
  lesson
})
