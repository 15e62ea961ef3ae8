/**
 * The obligations of spec/proof/Reads.tla: a read by ReadIndex that is stale when it begins is never confirmed. Those
 * of Served.tla follow them, with the same facts.
 */
import { field, record } from "../symbolic/index.ts"
import type { Value } from "../symbolic/index.ts"
import { Modules, refuse } from "../tla/index.ts"
import { abstractActions } from "./abstract.ts"
import { lemmas } from "./facts.ts"
import { safetyFacts } from "./link.ts"
import { definitionIn, listed } from "./modules.ts"
import { worldActions } from "./next.ts"
import type { Facts, Obligation } from "./Obligation.ts"
import { operatorsIn, rulesOfNext } from "./rules.ts"
import type { Rule } from "./rules.ts"
import { servedObligations } from "./served.ts"
import { Theory } from "./Theory.ts"
import type { Request, Values } from "./Theory.ts"
import { anyGhost, anyIds, anyRead, anyRecord, anyRecords, anyServer, anyTables, constant } from "./unknowns.ts"

/** The obligations are derived from these two definitions by hand, like those of frame.ts. */
const expected = new Modules({
  expected: String.raw`
ReadAction(i) ==
  /\ left.reads > 0
  /\ \E read \in ReadIndex(servers[i]) : ghost' = BeginRead(ghost, read)
  /\ left' = [left EXCEPT !.reads = @ - 1]
  /\ UNCHANGED <<servers, messages>>

ReadsAreFresh == \A read \in ghost.reads : ~ Confirmed(servers[read.leader], read)
`
})

const checkReadAction = (modules: Modules): void => {
  for (const name of expected.namesIn("expected")) {
    if (modules.text(name) === expected.text(name)) continue
    refuse(`the proof of reads relies on the text of ${name}, which has changed`, modules.placeOf(name))
  }
  for (const { ghost, name } of worldActions(modules)) {
    if (ghost === undefined || name === "ReadAction") continue
    refuse(`the proof of reads does not know what ${name} does to the ghost`, ghost.node)
  }
}

/** An arbitrary history of the rounds. */
export const H: Value = anyTables("H", { begun: "Id Int Int", seen: "Id Id Int Int" })

/** The explanation of an arbitrary step from s to r. */
export const anyExplanation = (theory: Theory, s: Value, r: Value): Value => {
  const sends = anyRecords("sends", { type: "Word", voteGranted: "Bool", success: "Bool", done: "Bool" })
  const step = record({ server: () => r, sends: () => sends })
  return theory.value("Explanation(A, s, c, b, step)", { s, step, c: constant("j", "Id"), b: constant("b", "Log") })
}

/** Arbitrary values for the parameters of the obligations, by name. */
const valuesIn = (theory: Theory): Values => {
  const [s, r] = [anyServer("s"), anyServer("r")]
  const ghost = anyGhost("g")
  return {
    s,
    r,
    i: constant("j", "Id"),
    m: anyRecord("m", { type: "Word", source: "Id", dest: "Id", term: "Int", round: "Int" }),
    x: () => anyExplanation(theory, s, r),
    g: record({
      committed: () => field(ghost, "committed"),
      reads: () => anyRecords("stale", { leader: "Id", term: "Int", index: "Int", round: "Int" })
    }),
    G: constant("G", "Log"),
    H,
    read: anyRead("read"),
    vouchers: anyIds("vouchers")
  }
}

/** The operators that begin and confirm a read. With the source "code", they are read from src/raft. */
export const readOperators = [
  "ReadIndex",
  "Confirmed",
  "Vouches",
  "ConfirmedBy",
  "Ticket",
  "BeginRound",
  "Vouched",
  "Told",
  "RoundIndex"
]

/** The obligations that Reads.tla states whole, and whether each depends on one of those operators. */
const statements: Readonly<Record<string, boolean>> = {
  RoundsStart: false,
  HistoryStays: false,
  OwnCommitsStay: false,
  SettlingChangesNothing: false,
  StaleIsOvertaken: true,
  OvertakenStays: false,
  VouchingChangesNothing: true,
  ConfirmingTakesQuorum: true,
  OvertakenLacksQuorum: false
}

/** Each step of the rule keeps the invariant of the rounds. `more` has further assumptions. */
export const keepsRounds = (theory: Theory, facts: Facts, rule: Rule, more: readonly string[] = []): Obligation[] => {
  const ofServer = ["TermAndRole(s, A)", "SeenWasBegun(H)", "CountsRounds(s, H)"]
  const ofMessage = rule.type === undefined ? [] : ["m.dest = s.id", "Means(m, b, A)", "NamesRound(m, H)"]
  return theory.claim(`reads rule ${rule.action}`, {
    facts,
    values: { H, ...rule.values },
    given: [...ofServer, ...ofMessage, ...more],
    goal: "\\A step \\in steps : KeepsRounds(H, s, step)",
    source: theory.request.source
  })
}

export function* readObligations(request: Request): Generator<Obligation> {
  const { source } = request
  const theory = new Theory(request, "Served")
  const { evaluator, modules } = theory
  checkReadAction(modules)
  Object.assign(evaluator.given, operatorsIn(theory, readOperators))
  const facts = yield* lemmas(theory, "reads lemma", listed(modules, "ReadLemmas"), safetyFacts(theory))
  const values = valuesIn(theory)

  for (const [name, readsSource] of Object.entries(statements)) {
    const goal = `${name}(${definitionIn(modules, name).params.join(", ")})`
    yield* theory.claim(`reads ${name}`, { facts, values, goal, source: readsSource ? source : "both" })
  }
  for (const { after: B, may, name, values: { v } } of abstractActions(theory)) {
    const goal = "OthersLeaveCommits(s, v, A, B)"
    yield* theory.claim(`reads action ${name}`, { facts, values: { ...values, B, v: v! }, given: [may], goal })
  }
  for (const rule of rulesOfNext(theory)) yield* keepsRounds(theory, facts, rule)
  yield* servedObligations(theory, facts, values)
}
