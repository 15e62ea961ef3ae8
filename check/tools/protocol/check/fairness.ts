// What the fairness of a specification means for a verdict on a temporal property.
import type { TlcReport } from "../../tlc/Report.ts"
import type { Gap, Watch } from "../finding/index.ts"
import { names } from "../spec/Model.ts"
import type { Model } from "../spec/Model.ts"
import { impossible } from "./reruns.ts"
import type { Rerun } from "./reruns.ts"

const Relation = /\[ \] \[ (.*?) \] _/g
/** A formula with one of these may forbid a step of an action that it applies. */
const Guard = /(?:^| )(?:\/ \\|\\land|IF|CASE|~)(?: |$)/
/** A prime, `<>` or `~>`; or `[]` outside CASE. */
const Restriction = /(?:^| )(?:'|< >|~ >)(?: |$)|^(?!.*\bCASE\b).*\[ \]/

/** These words, and the words of the formulas that `formulasOf` gives for each word that is reached. */
function reached(words: Iterable<string>, formulasOf: (word: string) => ReadonlyArray<string>): ReadonlySet<string> {
  const found = new Set(words)
  for (const word of found) {
    for (const mentioned of formulasOf(word).flatMap((formula) => formula.split(" "))) found.add(mentioned)
  }
  return found
}

/** Whether the specification has an action or a temporal formula besides its relation and that one's disjuncts. */
function mayBeUnsatisfiable(model: Model): boolean {
  const formulasOf = (name: string) => model.definitions.bodies(name).map((body) => body.join(" "))
  const isChoice = (formula: string): boolean => !Guard.test(formula)
  const specification = names(model, /^SPECIFICATION$/)
  const relations = [...reached(specification, formulasOf)].flatMap(formulasOf)
    .flatMap((formula) => [...formula.matchAll(Relation)].map(([, relation]) => relation!))
  const choices = relations.filter(isChoice).flatMap((relation) => relation.split(" "))
  const disjuncts = reached(choices, (name) => formulasOf(name).filter(isChoice))
  const others = (name: string) => disjuncts.has(name) ? [] : formulasOf(name).map((text) => text.replace(Relation, ""))
  return [...reached(specification, others)].flatMap(others).some((formula) => Restriction.test(formula))
}

/**
 * A specification whose fairness no behaviour satisfies has every temporal property. The usual cause is a fair action
 * that Next lacks or guards. Fairness of Next's own disjuncts is always satisfiable, and needs no further run. `report`
 * is that of a complete search without a violation. Only a fair behaviour removes the doubt.
 */
export async function fairnessDoubts(
  report: TlcReport,
  model: Model,
  rerun: Rerun,
  watch: Watch
): Promise<ReadonlyArray<Gap>> {
  if (report.liveness !== true || !mayBeUnsatisfiable(model)) return []
  const outcome = (await rerun([impossible], report.distinct))?.outcome
  if (outcome === "property") return []
  if (outcome === "ok") {
    return [{
      reason: "no behaviour satisfies the specification's fairness, so every temporal property holds vacuously"
    }]
  }
  const limit = watch.reached({})?.limit
  return [{ reason: "the search for a behaviour that satisfies the fairness did not finish", ...limit && { limit } }]
}

const translateAgain = 'translate again, or state its options in a comment such as "PlusCal options (-wf)"'

/** Why a counterexample with a loop may not exist, if the file's PlusCal translation is fairer than TLC's copy. */
export function lostFairness(model: Model): string | undefined {
  const { fairer = [] } = model.readable
  // A translation has its fairness in the definition Spec.
  if (fairer.length === 0 || !model.definitions.reachedFrom(names(model, /^SPECIFICATION$/)).has("Spec"))
    return undefined
  return `TLC's counterexample may not exist with the fairness of the PlusCal translation at ${fairer.join(", ")}: `
    + translateAgain
}

/** A property that has the `Spec` of such a translation demands less in TLC's copy than in the file. */
export function weakerProperties(model: Model): ReadonlyArray<Gap> {
  const { definitions, readable: { fairer = [], files } } = model
  const properties = names(model, /^PROPERT/)
  const formulas = [properties, ...[...definitions.reachedFrom(properties)].flatMap((name) => definitions.bodies(name))]
  const wordsBefore = formulas.flatMap((words) => words.flatMap((word, k) => word === "Spec" ? [words[k - 1]] : []))
  // The Spec of an instance is never that of the root module.
  const [root] = files.values()
  const places = fairer.filter((place) => wordsBefore.some((word) => word !== "!" || !place.startsWith(`${root}:`)))
  if (places.length === 0) return []
  return [{
    reason: `a property lacks the fairness of the PlusCal translation at ${places.join(", ")}: ${translateAgain}`
  }]
}

/** A refined module often has a Spec too. So a name stands for its first definition, unless it follows a `!`. */
function hasFairness(model: Model): boolean {
  const { definitions } = model
  const words = reached(names(model, /^SPECIFICATION$/), (name) => {
    const [body = []] = definitions.bodies(name)
    return body.flatMap((word, k) => body[k - 1] === "!" ? [...definitions.reachedFrom([word])] : [word])
  })
  return words.values().some((word) => /^[WS]F_/.test(word))
}

/** Why a counterexample may stay in its last state forever. */
export const stutteringNote = (model: Model): string =>
  hasFairness(model)
    ? "No fair action can take a step in the last state, so the behaviour may stop there."
    : "Only a fairness condition, such as WF_vars(Next), forces an enabled action to happen."
