/**
 * The obligations of spec/proof/Reads.tla: a read by ReadIndex that is stale when it begins is never confirmed. Those
 * of Served.tla follow them, with the same facts.
 */
import { rulesOf } from "../code/index.ts"
import { symbol } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asTerm, field, image, once, record, setWhere } from "../symbolic/index.ts"
import type { Sets, Value } from "../symbolic/index.ts"
import { Modules, refuse } from "../tla/index.ts"
import { abstractActions } from "./abstract.ts"
import { lemmas } from "./facts.ts"
import { safetyFacts } from "./link.ts"
import { definitionIn, listed } from "./modules.ts"
import { worldActions } from "./next.ts"
import type { Obligation } from "./Obligation.ts"
import { rulesOfNext } from "./rules.ts"
import { servedObligations } from "./served.ts"
import { Theory } from "./Theory.ts"
import type { Request, Values } from "./Theory.ts"
import { anyGhost, anyIds, anyRead, anyServer, anyTables, constant } from "./unknowns.ts"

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

/** An arbitrary record with fields of these sorts, as a function of `args`. */
const anyRecord = (name: string, sorts: Readonly<Record<string, string>>, ...args: Term[]): Value =>
  record(
    Object.fromEntries(Object.entries(sorts).map(([key, sort]) => [key, () => symbol(`${name}.${key}`, args, sort)]))
  )

/** An arbitrary set of such records. */
const anyRecords = (name: string, sorts: Readonly<Record<string, string>>): Sets =>
  image(setWhere("Int", (k) => symbol(name, [k], "Bool"), { infinite: true }), (k) => anyRecord(name, sorts, asTerm(k)))

/** Arbitrary values for the parameters of the obligations, by name. */
const valuesIn = (theory: Theory): Values => {
  const [s, r] = [anyServer("s"), anyServer("r")]
  const sends = anyRecords("sends", { type: "Word", voteGranted: "Bool", success: "Bool", done: "Bool" })
  const step = record({ server: () => r, sends: () => sends })
  const [c, b] = [constant("j", "Id"), constant("b", "Log")]
  const ghost = anyGhost("g")
  return {
    s,
    r,
    i: constant("j", "Id"),
    m: anyRecord("m", { type: "Word", source: "Id", dest: "Id", term: "Int", round: "Int" }),
    x: () => theory.value("Explanation(A, s, c, b, step)", { s, step, c, b }),
    g: record({
      committed: () => field(ghost, "committed"),
      reads: () => anyRecords("stale", { leader: "Id", term: "Int", index: "Int", round: "Int" })
    }),
    G: constant("G", "Log"),
    H: anyTables("H", { begun: "Id Int Int", seen: "Id Id Int Int" }),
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

export function* readObligations(request: Request): Generator<Obligation> {
  const { source, sources } = request
  const theory = new Theory(request, "Served")
  const { evaluator, modules } = theory
  checkReadAction(modules)
  if (source === "code") {
    const code = once(() => rulesOf(sources)(evaluator))
    for (const name of readOperators) {
      const missing = (): never => refuse(`the proof reads no rule ${name} from src/raft`, modules.placeOf(name))
      evaluator.given[name] = (...args) => (code()[name] ?? missing())(...args)
    }
  }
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
  const ofServer = ["TermAndRole(s, A)", "SeenWasBegun(H)", "CountsRounds(s, H)"]
  const ofMessage = ["m.dest = s.id", "Means(m, b, A)", "NamesRound(m, H)"]
  for (const rule of rulesOfNext(theory)) {
    yield* theory.claim(`reads rule ${rule.action}`, {
      facts,
      values: { H: values["H"]!, ...rule.values },
      given: rule.type === undefined ? ofServer : [...ofServer, ...ofMessage],
      goal: "\\A step \\in steps : KeepsRounds(H, s, step)",
      source
    })
  }
  yield* servedObligations(theory, facts, values)
}
