/** The obligations of spec/proof/Link.tla: each step of each rule is a sequence of abstract actions. */
import type { Term } from "../logic/index.ts"
import { abstractObligations } from "./abstract.ts"
import { checkExplanation, explainedIsSimulated } from "./explanation.ts"
import { lemmas, withFacts } from "./facts.ts"
import { definitionIn, listed, namesOf } from "./modules.ts"
import { worldActions } from "./next.ts"
import type { Facts, Obligation } from "./Obligation.ts"
import { rulesOfNext } from "./rules.ts"
import type { Rule } from "./rules.ts"
import type { Theory } from "./Theory.ts"
import { anyMessage, anyServer, constant } from "./unknowns.ts"

/** All that the safety proof establishes about a reachable abstract state A. Further proofs may use it. */
export const safetyFacts = (theory: Theory): Facts => {
  const lists = ["OrderAxioms", "Invariant", "Consequences", "IndexAxioms", "IndexLemmas"]
  return withFacts(theory, new Map(), lists.flatMap((list) => listed(theory.modules, list)))
}

/** Each step of the rule is a sequence of abstract actions. */
export function* isExplained(theory: Theory, facts: Facts, { action, given, values }: Rule): Generator<Obligation> {
  const { source } = theory.request
  const claim = { facts, values, given, source }
  const goal = "\\A step \\in steps : Explained(A, s, c, b, step)"
  yield* theory.claim(`rule ${action}`, { ...claim, goal, depth: 2 })
  if (source === "spec") return
  // A server hands every message to Handle, but Handle is proved only for the types that Next receives.
  const areReceived = (): Term => {
    const received = worldActions(theory.modules).flatMap(({ rule }) => rule?.type ?? []).map((type) => `"${type}"`)
    return theory.formula(`\\A step \\in steps : \\A m \\in step.sends : m.type \\in {${received.join(", ")}}`, values)
  }
  yield* theory.claim(`rule ${action}`, { ...claim, goal: areReceived, depth: 1 })
}

/** Proves the abstract Raft, then the link. Returns the same facts as `safetyFacts`. */
export function* linkObligations(theory: Theory): Generator<Obligation, Facts> {
  const { evaluator, modules } = theory
  const abstractFacts = yield* abstractObligations(theory)
  const withIndexes = withFacts(theory, abstractFacts, namesOf(modules).indexes)
  const facts = yield* lemmas(theory, "link", listed(modules, "IndexLemmas"), withIndexes)

  const s = anyServer("s")
  const j = constant("j", "Id")
  yield* theory.claim("link", {
    facts,
    values: { s, l: constant("l", "Log"), k: constant("k", "Int") },
    goal: "FindsConfiguration(s, l, k)",
    depth: 2
  })
  yield* theory.claim("link", {
    facts,
    values: { m: anyMessage("AppendEntriesRequest"), r: anyServer("r"), b: constant("b", "Log") },
    goal: "LeadersSpeakTruly(m, r, b, A)",
    depth: 3
  })
  // Induction over the recursion: the body satisfies the contract if the call inside it does.
  yield* theory.claim("link Replicate", {
    facts,
    values: { s, j, body: () => evaluator.unfolded(definitionIn(modules, "Replicate"))(() => s, () => j) },
    given: ["j \\in DOMAIN s.nextIndex"],
    goal: "Replicates(s, j, body)",
    depth: 2
  })
  checkExplanation(theory)
  yield* explainedIsSimulated(theory)

  for (const rule of rulesOfNext(theory)) yield* isExplained(theory, facts, rule)
  return facts
}
