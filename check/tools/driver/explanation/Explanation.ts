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
import { causeOf, namesSnapshot } from "./causes.ts"

export interface Explanation {
  /** The rule that the step breaks, and its text. */
  readonly rule: Rule | CitedRule
  readonly text: string
  readonly reason: string
  /** A name for `lockstep playground --lesson`. */
  readonly lesson: string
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
  const cause = causeOf(violation, transcript)
  const { rule } = cause ?? violation
  return {
    rule,
    text: isStuck(violation) && violation.lag ? lagText(violation.lag) : texts[rule],
    reason: cause === undefined ? violation.reason : `${nameOf(violation.server)} ${cause.action}`,
    lesson: cause?.lesson ?? lessonOfStep(violation, transcript) ?? driverLessons[rule]
  }
}
