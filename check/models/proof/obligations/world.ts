/** The obligations of Safety.tla: the whole cluster stays linked, and a linked cluster has the properties. */
import { and } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asFormula } from "../symbolic/index.ts"
import type { Value } from "../symbolic/index.ts"
import { operandsOf } from "../tla/index.ts"
import { abstractActions } from "./abstract.ts"
import { withFacts } from "./facts.ts"
import { definitionIn, isName, listed, namesOf } from "./modules.ts"
import { worldActions } from "./next.ts"
import type { Facts, Obligation } from "./Obligation.ts"
import { argumentsFor } from "./rules.ts"
import type { Theory } from "./Theory.ts"
import { anyGhost, anyMessage, anyServer, anyState, constant } from "./unknowns.ts"

/** Two servers, which may be the same; the ghost and its log; and the abstract state before a step. */
const values = {
  s: anyServer("s"),
  r: anyServer("r"),
  g: anyGhost("g"),
  G: constant("G", "Log"),
  before: anyState("before")
}

const start = (theory: Theory): Obligation[] => {
  const { indexes, order } = namesOf(theory.modules)
  return theory.claim("world start", {
    facts: withFacts(theory, new Map(), [...order, ...indexes]),
    values: { j: constant("j", "Id") },
    given: ["j # Nil"],
    goal: "(\\A s \\in FirstServers(j) : s.id = j /\\ Is(s, Start)) /\\ Remembers(FirstGhost, Empty, Start)",
    depth: 1
  })
}

/** An action of one server keeps the other servers linked, and all messages true. */
function* others(theory: Theory, facts: Facts): Generator<Obligation> {
  const types = worldActions(theory.modules).flatMap(({ rule }) => rule?.type ?? [])
  for (const { after: B, may, name, values: { v } } of abstractActions(theory)) {
    const claim = { facts, values: { ...values, B, v: v! }, given: [may] }
    const staysTrue = (type: string): Term =>
      theory.formula("Means(m, b, A) => Means(m, b, B)", { m: anyMessage(type), b: constant("b", "Log"), B })
    const topic = `world ${name} leaves`
    yield* theory.claim(`${topic} others`, { ...claim, given: [may, "s.id # v", "Is(s, A)"], goal: "Is(s, B)" })
    yield* theory.claim(`${topic} messages`, { ...claim, goal: () => and(...types.map(staysTrue)) })
    // By induction, FactsGrow holds across all actions of a step.
    yield* theory.claim(`${topic} facts`, {
      ...claim,
      goal: "FactsGrow(A, A) /\\ (FactsGrow(before, A) => FactsGrow(before, B))"
    })
  }
}

/** What `Take` does with the result r of a rule, and what the actions without a rule do. */
function* ghost(theory: Theory, facts: Facts): Generator<Obligation> {
  yield* theory.claim("world Settle", {
    facts,
    values,
    given: ["Is(r, A)"],
    goal: "Settle(r).id = r.id /\\ Is(Settle(r), A)"
  })
  yield* theory.claim("world ghost", {
    facts,
    values,
    given: ["Remembers(g, G, before)", "FactsGrow(before, A)", "Is(r, A)", "Reports(r, before, A)"],
    goal: "Remembers(Remember(g, Settle(r)), IF r.commitIndex > Length(G) THEN A.commit[r.id] ELSE G, A)",
    depth: 2
  })
  for (const { ghost: update, name } of worldActions(theory.modules)) {
    if (update === undefined) continue
    const after = (): Value => theory.evaluator.call(update.operator, values.g, ...Object.values(argumentsFor(update)))
    yield* theory.claim(`world ${name}`, {
      facts,
      values: { ...values, after },
      given: ["Remembers(g, G, A)"],
      goal: "Remembers(after, G, A)"
    })
  }
}

/**
 * A property of Properties.tla, for any one or two servers. The variable `servers` has no value here, so a property
 * that uses it in another way than these two is refused.
 */
export const propertyOf = ({ evaluator, modules }: Theory, name: string, s: Value, r: Value, g: Value): Term => {
  const { body } = definitionIn(modules, name)
  const scope = { ghost: () => g }
  const [predicate, range, extra] = operandsOf(body, "Pairwise") ?? operandsOf(body, "EachWith") ?? []
  if (predicate?.t !== "lambda" || !isName(range, "servers")) return evaluator.formula(body, scope)
  const second = extra === undefined ? r : evaluator.value(extra, scope)
  return asFormula(evaluator.unfolded(predicate, scope)(() => s, () => second))
}

export function* worldObligations(theory: Theory, facts: Facts): Generator<Obligation> {
  yield* start(theory)
  yield* others(theory, facts)
  yield* ghost(theory, facts)
  for (const name of listed(theory.modules, "Safety")) {
    yield* theory.claim(`property ${name}`, {
      facts,
      values,
      given: ["Is(s, A)", "Is(r, A)", "Remembers(g, G, A)"],
      goal: () => propertyOf(theory, name, values.s, values.r, values.g)
    })
  }
}
