/** Finds the step at which a mutant or an edit acts, by running the same commands with the correct rules. */
import type { Moment } from "../../../models/story/Stepper.ts"
import type { Engine } from "../engine/link.ts"
import { loadRules } from "../engine/loadRules.ts"
import type { Session } from "../session/session.ts"

/** The correct rules' moment, as long as the runs agree. Then their difference at one step, and after it nothing. */
interface Comparison {
  readonly correct?: Moment
  readonly effect?: string
}

type Rules = Pick<Session, "edits" | "mutant">

const comparisons = new WeakMap<Moment, Comparison>()
let correctEngine: Engine | undefined

const compare = (moment: Moment, before: Comparison | undefined): Comparison => {
  if (before !== undefined && before.correct === undefined) return {}
  const engine = correctEngine ??= loadRules().engine
  const refusal = before?.correct && engine.whyNot(before.correct, moment.line)
  if (refusal !== undefined) return { effect: "The correct rules do not allow this step." }
  const correct = before?.correct ? engine.step(before.correct, moment.line).at(-1)! : engine.begin(moment.setup)
  const found = engine.differences(moment, correct)
  return found.length === 0 ? { correct } : { effect: `${found.join("; ")}.` }
}

/** What the changed rules do wrong at this moment, if it is the first of its run at which they differ. */
export const bugEffectAt = ({ edits, mutant }: Rules, moment: Moment): string | undefined => {
  if (mutant === undefined && Object.keys(edits).length === 0) return undefined
  const pending: Array<Moment> = []
  for (let at: Moment | undefined = moment; at !== undefined && !comparisons.has(at); at = at.parent) pending.push(at)
  for (const at of pending.reverse()) comparisons.set(at, compare(at, at.parent && comparisons.get(at.parent)))
  return comparisons.get(moment)?.effect
}

export const bugActsAt = (rules: Rules, moment: Moment): boolean => bugEffectAt(rules, moment) !== undefined
