/** Finds the step at which a mutant or an edit acts, by running the same commands with the correct rules. */
import type { Moment } from "../../../models/scenarios/runner/Stepper.ts"
import { mutate } from "../../../zoo/mutants/Mutant.ts"
import type { Variant } from "../../../zoo/mutants/Mutant.ts"
import { data } from "../engine/data.ts"
import type { Engine } from "../engine/link.ts"
import { loadRules } from "../engine/loadRules.ts"
import type { Session } from "../session/session.ts"
import { differenceText } from "./differenceText.ts"

/** The correct rules' moment, as long as the runs agree. Then their difference at one step, and after it nothing. */
interface Comparison {
  readonly correct?: Moment
  readonly effect?: string
}

type Rules = Pick<Session, "edits" | "engine" | "mutant">

const comparisons = new WeakMap<Moment, Comparison>()
const engines = new Map<Variant | undefined, Engine>()

/** Some mutants change a variant of the rules that is correct by itself. The variant is not their bug. */
const correctEngine = (mutant: string | undefined): Engine => {
  const variant = data.mutants.find(({ id }) => id === mutant)?.given
  if (!engines.has(variant)) {
    const edits = Object.fromEntries(mutate(mutant ?? "", variant?.code ?? [], (file) => data.texts[file]!))
    engines.set(variant, loadRules({ edits }).engine)
  }
  return engines.get(variant)!
}

const compare = (rules: Rules, moment: Moment, before: Comparison | undefined): Comparison => {
  if (before !== undefined && before.correct === undefined) return {}
  const engine = correctEngine(rules.mutant)
  const refusal = before?.correct && engine.whyNot(before.correct, moment.line)
  if (refusal !== undefined) {
    return { effect: `The rules in src/ do not allow this step${moment.kind === "raft" ? `: ${refusal}` : ""}.` }
  }
  const correct = before?.correct ? engine.step(before.correct, moment.line).at(-1)! : engine.begin(moment.setup)
  const effect = differenceText({ engine: rules.engine, moment }, { engine, moment: correct })
  return effect === undefined ? { correct } : { effect }
}

/** What the changed rules do wrong at this moment, if it is the first of its run at which they differ. May be empty. */
export const bugEffectAt = (rules: Rules, moment: Moment): string | undefined => {
  if (rules.mutant === undefined && Object.keys(rules.edits).length === 0) return undefined
  const pending: Array<Moment> = []
  for (let at: Moment | undefined = moment; at !== undefined && !comparisons.has(at); at = at.parent) pending.push(at)
  for (const at of pending.reverse()) {
    comparisons.set(at, compare(rules, at, at.parent && comparisons.get(at.parent)))
  }
  return comparisons.get(moment)?.effect
}

export const bugActsAt = (rules: Rules, moment: Moment): boolean => bugEffectAt(rules, moment) !== undefined
