/** The obligations of spec/proof/Commands.tla: a client has submitted each command in a log. They build on the safety proof. */
import { safetyFacts } from "./link.ts"
import type { Obligation } from "./Obligation.ts"
import { rulesOfNext } from "./rules.ts"
import { Theory } from "./Theory.ts"
import type { Request } from "./Theory.ts"
import { anyMessage, anyServer } from "./unknowns.ts"

export function* validityObligations(request: Request): Generator<Obligation> {
  const theory = new Theory(request, "Commands")
  const facts = safetyFacts(theory)
  yield* theory.claim("validity lemma SendsItsLog", {
    facts,
    values: { m: anyMessage("AppendEntriesRequest"), r: anyServer("r") },
    goal: "SendsItsLog(m, r)"
  })
  for (const { action, given, operator, type, values } of rulesOfNext(theory)) {
    const claim = operator === "ClientRequest"
      ? "IsSubmission(s, values, step)"
      : `OnlyCopies(s, ${type === undefined ? "{}" : "{m}"}, step)`
    const goal = `\\A step \\in steps : ${claim}`
    yield* theory.claim(`validity rule ${action}`, { facts, source: request.source, values, given, goal })
  }
}
