/** The obligations of spec/proof/Once.tla: sessions apply each command at most once. They use no fact about Raft. */
import { sessionRulesOf } from "../code/kv/index.ts"
import { symbol, word } from "../logic/index.ts"
import { field, record } from "../symbolic/index.ts"
import type { Operator, Rec, Value } from "../symbolic/index.ts"
import { refuse } from "../tla/index.ts"
import type { Obligation, Source, Sources } from "./Obligation.ts"
import { checkResults, inField, sessionStatuses, statusIn } from "./results.ts"
import { anyLock, anyOperation, anyStore, anyTokens, executeAt, Nullable, sessionsInSpec, symbols } from "./stores.ts"
import { Theory } from "./Theory.ts"
import type { Request } from "./Theory.ts"
import { anyFunction, constant, everything } from "./unknowns.ts"

/** Nothing is known of `executeAt`, so it serves as any machine. */
const AnyMachine: Operator = (kv, operation) =>
  executeAt(...["time", "ends", "data"].map((name) => () => field(kv(), name)), operation)

const anyState = (source: Source): Value =>
  record({
    kv: () => anyStore(source, "kv"),
    ...symbols("S", { index: "Int" }),
    answered: () => anyFunction("S.answered", ["Int", "Int", Nullable].map(everything), "Bool")
  })

/** The fields of each type of request, besides a command's operation. */
const requests: Record<string, Rec["fields"]> = {
  open: symbols("request", { timeout: "Int" }),
  command: symbols("request", { session: "Int", seq: "Int", first: "Int" })
}

const anyEntry = (type: string, operation?: Value): Value =>
  record({
    ...symbols("entry", { time: "Int" }),
    request: () => record({ type: () => word(type), ...requests[type], ...operation && { operation: () => operation } })
  })

/** A kind of entry, with the conditions that define it. */
type Kind = readonly [name: string, entry: Value, ...given: string[]]

// The theorem is proved of the shared rule with any machine, of the store's instance, and of the served machine.
const shared = {
  topic: "sessions",
  goal: "AtMostOnce(AnyMachine, S, entry, result)",
  result: "applyOn(AnyMachine, S.kv, index, entry)",
  // An operation without structure: the reader refuses a shared rule that looks into it.
  kinds: [["open", anyEntry("open")], ["command", anyEntry("command", symbol("operation", [], "Word"))]] as Kind[]
}
const store = {
  topic: "sessions store",
  goal: "AtMostOnce(storeMachine, S, IssuedAt(S, index, entry), result)",
  result: "apply(S.kv, index, entry)",
  kinds: [
    ["open", anyEntry("open")],
    ["command", anyEntry("command", anyOperation), `entry.request.operation.op # "lock"`],
    ["lock", anyEntry("command", anyLock)]
  ] as Kind[]
}
const served = { ...store, topic: "sessions served", result: "ServedRequest(S.kv, index, entry)" }

/** The theorem is proved of each type in `requests`, so the code may declare or test no other type. */
const checkRequestTypes = (sources: Sources): void => {
  const file = "src/kv/Sessions.ts"
  for (const [n, line] of sources.read(file).split("\n").entries()) {
    const types = line.match(/(?<=\btype\s*(?::|[!=]==)\s*(?:"[\w-]+"\s*\|\s*)*")[\w-]+/g) ?? []
    const other = types.find((type) => !Object.hasOwn(requests, type))
    if (other !== undefined) refuse(`the proof knows no request of the type ${other}`, { file, line: n + 1 })
  }
}

export function* sessionObligations(request: Request): Generator<Obligation> {
  const { source, sources } = request
  if (source !== "spec") checkRequestTypes(sources)
  const theory = new Theory(request, "Once", {
    Key: () => everything("Word"),
    Responses: () => everything(Nullable),
    ...anyTokens,
    ...source === "spec" ? { AnyMachine, ...sessionsInSpec } : sessionRulesOf(sources)
  })
  const [reply, noReply] = [inField("reply", statusIn(sessionStatuses)), inField("reply", statusIn(["NONE"]))]
  checkResults(theory.evaluator, {
    applyOn: reply,
    apply: reply,
    ...source === "code" && { ServedRequest: reply, ServedEpoch: noReply, ServedOther: noReply }
  })
  const claim = { facts: new Map(), source }
  yield* theory.claim("sessions start", { ...claim, goal: "OnceInvariant(NoneApplied)" })
  const step = (topic: string, entry: Value, result: string, goal: string, given: string[] = []): Obligation[] =>
    theory.claim(topic, {
      ...claim,
      values: { S: anyState(source), index: constant("entry.index", "Int"), entry },
      given: ["OnceInvariant(S)", "index > S.index", ...given],
      goal: `LET result == ${result} IN OnceInvariant(AfterEntry(S, index, result)) /\\ ${goal}`
        + " /\\ OffsetNeverFalls(S, result)",
      depth: 2
    })
  for (const { goal, kinds, result, topic } of source === "spec" ? [shared, store] : [shared, store, served]) {
    for (const [name, entry, ...given] of kinds) yield* step(`${topic} ${name}`, entry, result, goal, given)
  }
  if (source === "spec") return
  const goal = "OnceInvariant([NoneApplied EXCEPT !.kv = ServedInit])"
  yield* theory.claim("sessions served start", { ...claim, goal })
  const epoch = constant("entry.epoch", "Int")
  const executesNothing = `SameData(result.kv, S.kv) /\\ result.reply.status # "OK"`
  yield* step("sessions served epoch", epoch, "ServedEpoch(S.kv, index, entry)", executesNothing)
  yield* step("sessions served other", epoch, "ServedOther(S.kv, index)", executesNothing)
}
