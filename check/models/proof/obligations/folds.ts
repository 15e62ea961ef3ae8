/** The obligations of spec/proof/Folds.tla: a snapshot is the fold of its log. They build on the safety proof. */
import { number, plus, symbol } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asTerm, extreme, field, sequence, setOf } from "../symbolic/index.ts"
import type { Operator, Scope, Value } from "../symbolic/index.ts"
import { operandsOf, refuse } from "../tla/index.ts"
import { withFacts } from "./facts.ts"
import { definitionIn, namesOf } from "./modules.ts"
import { worldActions } from "./next.ts"
import type { Facts, Obligation } from "./Obligation.ts"
import { rulesOfNext } from "./rules.ts"
import type { Rule } from "./rules.ts"
import { Theory } from "./Theory.ts"
import type { Request } from "./Theory.ts"
import { anyGhost, anyMessage, anyServer, anyState, constant } from "./unknowns.ts"
import { propertyOf } from "./world.ts"

const s = anyServer("s")
const g = anyGhost("g")
const committed = field(g, "committed")
const k = constant("k", "Int")

/** `l` is the log of s. `G` and `H` are the committed log before and after a step. */
const values = { s, g, k, l: constant("l", "Log"), G: constant("G", "Log"), H: constant("H", "Log") }

/** Any sequence of pieces, as a function of `x`. */
const anyPieces = (name: string, x: Term): Value => {
  const length = extreme("Max", setOf([number(0), symbol(`${name}.length`, [x], "Int")]))
  return sequence(length, (n) => symbol(name, [x, n], "Value"), { unknown: true })
}

/** A recursive operator, for one first argument. It is any function of the second, except where it is unfolded. */
const recursive = (name: string, first: Value): Operator => (x, index) =>
  x() === first ? anyPieces(name, asTerm(index(), "Int")) : refuse(`${name} has an unexpected first argument`)

export const foldConstants: Scope = {
  Image: (l) => anyPieces("Image", asTerm(l(), "Log")),
  MachineAt: recursive("MachineAt", s),
  CommittedMachine: recursive("CommittedMachine", committed)
}

/** Each step of the rule keeps the invariant. `more` has further assumptions. */
export const keepsImages = (theory: Theory, facts: Facts, rule: Rule, more: readonly string[] = []): Obligation[] =>
  theory.claim(`fold rule ${rule.action}`, {
    facts,
    source: theory.request.source,
    values: { ...values, ...rule.values },
    given: [
      "StartsEmpty(G)",
      "HasImages(s, G)",
      ...rule.type === undefined ? [] : ["ChunkIsPiece(m, G)"],
      ...rule.operator === "TakeSnapshot" ? ["AppliedIsCommitted(s, l, G)", "IsOwnImage(s, l, index, data)"] : [],
      ...more
    ],
    goal: "\\A step \\in steps : KeepsImages(step, G)"
  })

/** The invariant holds at the start, and each step keeps it. */
function* invariance(theory: Theory, axioms: Facts): Generator<Obligation> {
  yield* theory.claim("fold start", {
    facts: axioms,
    values: { j: constant("j", "Id"), c: constant("c", "Value") },
    given: ["StartsEmpty(Empty)"],
    goal: "HasImages(InitServer(j, c), Empty)"
  })
  yield* theory.claim("fold lemma AppliedIsCommitted", {
    facts: withFacts(theory, axioms, namesOf(theory.modules).invariant),
    values,
    given: ["Is(s, A)", "HasAll(G, A)", "l = A.log[s.id]"],
    goal: "AppliedIsCommitted(s, l, G)"
  })
  for (const rule of rulesOfNext(theory)) yield* keepsImages(theory, axioms, rule)
  yield* theory.claim("fold log grows", {
    facts: axioms,
    values: { ...values, before: anyState("before") },
    given: ["HasAll(G, before)", "FactsGrow(before, A)", "HasAll(H, A)"],
    goal: "G \\preceq H"
  })
  yield* theory.claim("fold log keeps images", {
    facts: axioms,
    values: { ...values, m: anyMessage("InstallSnapshotRequest") },
    given: ["G \\preceq H"],
    goal: "(HasImages(s, G) => HasImages(s, H)) /\\ (ChunkIsPiece(m, G) => ChunkIsPiece(m, H))"
  })
}

/** The machine of World.tla meets the assumptions, and so the invariant implies SnapshotIsFold. */
function* machineOfWorld(theory: Theory, facts: Facts): Generator<Obligation> {
  const { evaluator, modules } = theory
  // The equation of an endless recursion could be contradictory, and would then prove anything.
  const unfolded = (name: string, first: Value) => (): Value => {
    const descending: Operator = (x, index) =>
      index() === plus(k, -1) ? recursive(name, first)(x, index) : refuse(`${name} may call itself only for k - 1`)
    return evaluator.unfolded(definitionIn(modules, name), { [name]: descending })(() => first, () => k)
  }
  // Each lemma is trivial below a bound on k, so it may be assumed of k - 1.
  yield* theory.claim("fold lemma MachineIsImage", {
    facts,
    values: { ...values, unfolded: unfolded("MachineAt", s) },
    given: [
      "Is(s, A)",
      "l = A.log[s.id]",
      "AppliedIsCommitted(s, l, G)",
      "HasImages(s, G)",
      "FoldsEntry(l, k)",
      "MachineAt(s, k) = unfolded",
      "MachineIsImage(s, l, k - 1)"
    ],
    goal: "MachineIsImage(s, l, k)"
  })
  yield* theory.claim("fold lemma CommittedIsImage", {
    facts,
    values: { ...values, unfolded: unfolded("CommittedMachine", committed) },
    given: [
      "HasEntries(g, G)",
      "StartsEmpty(G)",
      "FoldsEntry(G, k)",
      "CommittedMachine(g.committed, k) = unfolded",
      "CommittedIsImage(g, G, k - 1)"
    ],
    goal: "CommittedIsImage(g, G, k)"
  })
  for (const { name, rule } of worldActions(modules)) {
    if (rule?.operator !== "TakeSnapshot") continue
    const [server, index, data] = operandsOf(rule.node, rule.operator) ?? []
    if (server?.t !== "call" || !index || !data) refuse(`${name} must name its server in a LET`, rule.node)
    const scope = { [server.name]: () => s }
    yield* theory.claim(`fold arguments of ${name}`, {
      facts,
      values: { ...values, index: () => evaluator.value(index, scope), data: () => evaluator.value(data, scope) },
      given: ["MachineIsImage(s, l, index)"],
      goal: "IsOwnImage(s, l, index, data)"
    })
  }
  yield* theory.claim("fold property SnapshotIsFold", {
    facts,
    values,
    given: ["HasImages(s, G)", "\\A n \\in Int : CommittedIsImage(g, G, n)"],
    goal: () => propertyOf(theory, "SnapshotIsFold", s, anyServer("r"), g)
  })
}

export function* foldObligations(request: Request): Generator<Obligation> {
  const theory = new Theory(request, "Folds", foldConstants)
  const { indexes, order } = namesOf(theory.modules)
  const axioms = withFacts(theory, new Map(), [...order, ...indexes])
  yield* invariance(theory, axioms)
  yield* machineOfWorld(theory, axioms)
}
