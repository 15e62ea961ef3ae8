/**
 * A violation for its reader. The violation's own rule and reason say which check has failed, and never change:
 * `--known`, `--ignore` and saved runs match them.
 */
import { lessons } from "../../conformance/lessons.ts"
import { type CitedRule, citedTexts } from "../../conformance/ruleTexts.ts"
import { lagText } from "../calm/lag.ts"
import { isStuck, type Stuck } from "../calm/Stuck.ts"
import type { Exchange } from "../run/Run.ts"
import { driverRuleTexts, nameOf, type Rule, type Violation } from "../run/Violation.ts"
import { alternatives } from "./alternatives.ts"
import { causeOf, namesSnapshot } from "./causes.ts"
import { isLabel, type Label, stepTexts } from "./stepRules.ts"

export interface Explanation {
  /** The rule that the step breaks, and its text. */
  readonly rule: Rule | Label
  readonly text: string
  readonly reason: string
  /** A name for `lockstep playground --lesson`. */
  readonly lesson: string
  /** Of a starter: the student's method that has the mistake. */
  readonly handler?: string
}

const texts = { ...driverRuleTexts, ...citedTexts }

export const driverLessons: Readonly<Record<Rule | CitedRule, string>> = {
  ...lessons,
  WriteLost: "partition",
  AppliedDiffers: "log-repair",
  NotLinearizable: "sessions",
  StaleRead: "read-index",
  AppliedUncommitted: "replication",
  ApplyOrder: "replication",
  MachineDiffers: "applied",
  Step: "how-raft-agrees",
  Stuck: "log-repair",
  Error: "how-raft-agrees"
}

const stuckLesson = ({ awaited, cycle, states }: Stuck): string | undefined => {
  if (awaited === "read") return "read-index"
  if (!states.some(({ leader }) => leader)) return "election"
  return cycle.some(({ text }) => namesSnapshot(text)) ? "snapshots" : undefined
}

/** The lesson of a rule that several kinds of step can violate. */
const lessonOfStep = (violation: Violation, transcript: ReadonlyArray<Exchange>): string | undefined => {
  if (isStuck(violation)) return stuckLesson(violation)
  const { reason, rule, step } = violation
  if (rule === "Fig2.L4" && !reason.includes("Figure 8")) return "late-reply"
  const isRestart = transcript[step]?.step.op === "start"
  return (rule === "votedFor" || rule === "currentTerm") && !isRestart ? "election" : undefined
}

export const explanationOf = (violation: Violation, transcript: ReadonlyArray<Exchange>): Explanation => {
  const breach = violation.rule === "Step" ? transcript[violation.step]?.outcome.breach : undefined
  if (breach !== undefined && isLabel(breach.rule)) {
    const { callers, handler, helpers, lesson, rule, step } = breach
    const caller = callers.length === 0 ? "" : `, called by \`${callers.toReversed().join("` in `")}\``
    const when = step === violation.step ? "" : `, in step ${step + 1}`
    const others = helpers.length === 0 ? "" : `, or in ${alternatives(helpers)}, whose results it uses`
    const reason = `${violation.reason}. The mistake is in \`${handler}\`${caller}${when}${others}`
    return { rule, text: stepTexts[rule], reason, lesson, handler }
  }
  const cause = causeOf(violation, transcript)
  const { rule } = cause ?? violation
  return {
    rule,
    text: isStuck(violation) && violation.lag ? lagText(violation.lag) : texts[rule],
    reason: cause === undefined ? violation.reason : `${nameOf(violation.server)} ${cause.action}`,
    lesson: cause?.lesson ?? lessonOfStep(violation, transcript) ?? driverLessons[rule]
  }
}
