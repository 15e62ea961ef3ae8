/** The obligations of spec/proof/Tails.tla: the theorems hold if leaders send entries while they save them. */
import { asSet, once, record, setBy } from "../symbolic/index.ts"
import type { Value } from "../symbolic/index.ts"
import { abstractActions } from "./abstract.ts"
import { foldConstants, keepsImages } from "./folds.ts"
import { isExplained, safetyFacts } from "./link.ts"
import { definitionIn } from "./modules.ts"
import type { Facts, Obligation } from "./Obligation.ts"
import { anyExplanation, keepsRounds } from "./reads.ts"
import { operatorsIn, rulesOfNext } from "./rules.ts"
import type { Rule } from "./rules.ts"
import { Theory } from "./Theory.ts"
import type { Request } from "./Theory.ts"
import { anyRecords, anyServer, constant } from "./unknowns.ts"

/** The operators of Unsaved.tla. With the source "code", they are read from src/raft. */
export const tailOperators = ["Uncounted", "CountSaved", "MaySendUnsaved"]

/** The rules of UncountedAction. Each other rule of `Next` is proved not to append. */
const appending = ["ClientRequest", "ChangeMembers", "FinishChange"]

/** The server before and after a step, and an earlier state `d` with the log `l`. */
const values = {
  s: anyServer("s"),
  r: anyServer("r"),
  d: anyServer("d"),
  l: constant("l", "Log"),
  saved: constant("saved", "Int")
}

/** The steps of the rule that append, after Uncounted. Its other steps are those of `Next`, by OthersAreUnchanged. */
const uncounted = (theory: Theory, rule: Rule): Rule => {
  const steps = once(() => asSet(theory.value("{step \\in steps : Appends(s, step.server)}", rule.values)))
  const wrapped = (step: Value) => asSet(theory.evaluator.call("Uncounted", values.s, step))
  return {
    ...rule,
    action: `Uncounted${rule.action}`,
    values: { ...rule.values, steps: setBy((holds) => steps().all((step) => wrapped(step).all(holds))) }
  }
}

/** A rule without a message. Its expression for the steps may use `values`, `index` and `term`. */
const ruleOf = (
  theory: Theory,
  action: string,
  operator: string,
  args: string,
  given: readonly string[] = []
): Rule => {
  const all = { ...values, index: constant("index", "Int"), term: constant("term", "Int") }
  const steps = once(() => theory.value(`${operator}(${args})`, all))
  return {
    action,
    operator,
    type: undefined,
    values: { ...all, c: constant("m.source", "Id"), b: constant("b", "Log"), steps },
    given: ["Is(s, A)", ...given]
  }
}

/** The rules of the three further actions. `early` are those of UncountedAction. */
export const rulesOfTails = (
  theory: Theory,
  ofNext: readonly Rule[]
): { readonly early: readonly Rule[]; readonly count: Rule; readonly crash: Rule } => ({
  early: ofNext.filter(({ operator }) => appending.includes(operator)).map((rule) => uncounted(theory, rule)),
  count: ruleOf(theory, "CountSavedAction", "CountSaved", "s, index, term"),
  crash: ruleOf(theory, "CrashAction", "Restart", "d", ["d.id = s.id", "IsFallback(d, l, A)"])
})

/** Each step of the rule has the property, which is about `s` and the new server `r`. */
const eachStep = (theory: Theory, facts: Facts, { action, given, values }: Rule, property: string): Obligation[] =>
  theory.claim(`tail rule ${action}`, {
    facts,
    values,
    given,
    goal: `\\A step \\in steps : LET r == step.server IN ${property}`,
    source: theory.request.source
  })

function* fallbacks(theory: Theory, facts: Facts): Generator<Obligation> {
  const step = record({
    server: () => values.r,
    // The field `rest` stands for the other fields of a message. A rule that reads one of them is refused.
    sends: () => anyRecords("sends", { type: "Word", leaderCommit: "Int", rest: "Word" }),
    resetElectionTimer: () => constant("resets", "Bool")
  })
  for (const name of ["OthersAreUnchanged", "RemainingIsFallback", "FallbackStays"]) {
    yield* theory.claim(`tail ${name}`, {
      facts,
      values: { ...values, step, x: () => anyExplanation(theory, values.s, values.r) },
      goal: `${name}(${definitionIn(theory.modules, name).params.join(", ")})`,
      source: theory.request.source
    })
  }
  for (const { after: B, may, name, values: { v } } of abstractActions(theory)) {
    const goal = "OthersLeaveFallback(d, l, v, A, B)"
    yield* theory.claim(`tail action ${name}`, { facts, values: { ...values, B, v: v! }, given: [may], goal })
  }
}

export function* tailObligations(request: Request): Generator<Obligation> {
  const theory = new Theory(request, "Tails", foldConstants)
  Object.assign(theory.evaluator.given, operatorsIn(theory, [...tailOperators, "Restart"]))
  const facts = safetyFacts(theory)
  const ofNext = rulesOfNext(theory)
  const { count, crash, early } = rulesOfTails(theory, ofNext)

  for (const rule of [...early, count, crash]) {
    const [ofRounds, ofImages] = rule === crash ? [rule.given, ["HasImages(d, G)"]] : [[], []]
    yield* isExplained(theory, facts, rule)
    yield* keepsRounds(theory, facts, rule, ofRounds)
    yield* keepsImages(theory, facts, rule, ofImages)
  }
  for (const rule of ofNext) {
    const appendsNothing = appending.includes(rule.operator) ? "" : " /\\ ~ Appends(s, r)"
    yield* eachStep(theory, facts, rule, `CountsOnlySaved(s, r, SavedFirst(s, r))${appendsNothing}`)
  }
  for (const rule of early) yield* eachStep(theory, facts, rule, "CountsOnlySaved(s, r, 0)")
  yield* eachStep(theory, facts, count, "CountsOnlySaved(s, r, index)")
  yield* fallbacks(theory, facts)
}
