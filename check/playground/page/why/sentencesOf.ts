/** The sentences that the panel shows above a rule. */
import type { Moment } from "../../../models/scenarios/runner/Stepper.ts"
import { sentenceInForce } from "../../figure2/sentenceInForce.ts"
import { rulesOf } from "../../figure2/rules.ts"
import { ruleSentences } from "./ruleSentences.ts"
import type { RuleName } from "./ruleView.ts"

export interface Sentence {
  /** The id of the rule in Figure 2. */
  readonly id?: string
  /** Backticks mark names of the code. */
  readonly text: string
}

/** The rule's own sentence, if it has one, and then those of Figure 2 as they hold at `moment`. */
export const sentencesOf = ({ file, name }: RuleName, moment?: Moment): ReadonlyArray<Sentence> => {
  const text = ruleSentences[file.replaceAll(/^.*\/|\.ts$/g, "")]?.[name]
  const figure = file.startsWith("src/raft/") ? rulesOf(name) : []
  return [
    ...text === undefined ? [] : [{ text }],
    ...figure.map((rule) => ({ id: rule.id, text: sentenceInForce(rule, moment) }))
  ]
}

/** The sentences that explain one call: those of the rules that fired, or else the rule's own, or else all. */
export const sentencesFor = (all: ReadonlyArray<Sentence>, fired: ReadonlySet<string>): ReadonlyArray<Sentence> =>
  [all.filter(({ id }) => id !== undefined && fired.has(id)), all.filter(({ id }) => id === undefined)]
    .find((some) => some.length > 0) ?? all
