/** The obligations of Abstract.tla: the invariant implies the lemmas, holds at the start, and is inductive. */
import { and } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asFormula } from "../symbolic/index.ts"
import type { Value } from "../symbolic/index.ts"
import { operandsOf, refuse } from "../tla/index.ts"
import { constantsFor, lemmas, withFacts, witnesses } from "./facts.ts"
import { appliedTo, chainOf, definitionIn, isName, listed, namesOf } from "./modules.ts"
import type { Facts, Obligation } from "./Obligation.ts"
import { A } from "./Theory.ts"
import type { Theory } from "./Theory.ts"
import { constant } from "./unknowns.ts"

/** An action of an arbitrary server v in the state A, with arbitrary arguments. */
export interface AbstractAction {
  readonly name: string
  /** The name of its guard. */
  readonly guard: string
  /** The server and the other arguments, by name. */
  readonly values: Readonly<Record<string, Term>>
  /** The guard holds. */
  readonly may: Term
  readonly after: Value
}

/** One action for each disjunct of AbstractNext. */
export const abstractActions = (theory: Theory): AbstractAction[] => {
  const { body, params } = definitionIn(theory.modules, "AbstractNext")
  const form = "\\E v \\in Ids : \\/ \\E x \\in S : Guard(A, v, x) /\\ B = Action(A, v, x)"
  const misshapen = (): never => refuse(`AbstractNext(A, B) must have the form ${form}`, body)
  if (params.join() !== "A,B" || body.t !== "\\E" || body.bound.map(({ name }) => name).join() !== "v") misshapen()
  return chainOf(body.t === "\\E" ? body.body : misshapen(), "\\/").map((disjunct) => {
    if (disjunct.t !== "\\E") return misshapen()
    const values = { v: constant("v", "Id"), ...constantsFor(theory, disjunct.bound) }
    const names = ["A", ...Object.keys(values)]
    const [condition, effect] = operandsOf(disjunct.body, "/\\") ?? []
    const [next, result] = operandsOf(effect, "=") ?? []
    const guard = appliedTo(condition, names) ?? misshapen()
    const name = (isName(next, "B") ? appliedTo(result, names) : undefined) ?? misshapen()
    const args = [A, ...Object.values(values)]
    const may = asFormula(theory.evaluator.call(guard, ...args))
    return { name, guard, values, may, after: theory.evaluator.call(name, ...args) }
  })
}

/** Returns the facts about a state of the invariant: the axioms without indexes, the invariant and the lemmas. */
export function* abstractObligations(theory: Theory): Generator<Obligation, Facts> {
  const { invariant, order } = namesOf(theory.modules)
  const axioms = withFacts(theory, new Map(), order)
  const consequences = listed(theory.modules, "Consequences")
  const facts = yield* lemmas(theory, "lemma", consequences, withFacts(theory, axioms, invariant))

  const actions = abstractActions(theory)
  for (const part of invariant) {
    yield* theory.claim(`start ${part}`, { facts: axioms, goal: `${part}(Start)` })
    const before = theory.formula(`${part}(A)`)
    for (const { after, may, name, values } of actions) {
      const topic = `action ${name} keeps ${part}`
      const goal = theory.request.wanted(topic) ? theory.formula(`${part}(B)`, { B: after }) : before
      // An action that changes nothing that the part mentions leaves the same formula.
      if (goal === before) continue
      yield* theory.claim(topic, { facts, given: [and(may, ...witnesses(theory, name, values))], goal })
    }
  }
  return facts
}
