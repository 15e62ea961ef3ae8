/**
 * Compares translated rules with the running code. For steps of random executions, Z3 must prove that the translated
 * rule yields the result that src/raft has computed, and must not prove that it yields another one.
 *
 * The inputs of a step reach the translator as unknown values, as in the proof. Only the solver learns what they are.
 */
import {
  and,
  builtIn,
  eq,
  FALSE,
  forall,
  implies,
  ite,
  le,
  not,
  number,
  smt,
  sum,
  symbol,
  TRUE,
  word
} from "../../../../../check/models/proof/logic/index.ts"
import { asSet, merge, record, sequence, setOf, tuple } from "../../../../../check/models/proof/symbolic/index.ts"
import { parseExpression } from "../../../../../check/models/proof/tla/index.ts"
import { messageDefaults } from "../../../../../check/models/raft/MessageFields.ts"
import { fuzz } from "../../../../../check/runs/fuzz/Fuzz.ts"
import * as raft from "../../../../../src/raft/index.ts"

/** The call that each action makes. Receiving a message is `Handle(s, m)`. */
const calls = {
  TimeoutAction: "Timeout(s)",
  ClientRequestAction: "ClientRequest(s, values)",
  HeartbeatTimeoutAction: "HeartbeatTimeout(s, r.round)",
  ApplyAction: "Apply(s)",
  RestartAction: "Restart(s)",
  SnapshotAction: "TakeSnapshot(s, r.log.lastIncludedIndex, r.snapshot.data)",
  ChangeAction: "ChangeMembers(s, voters, learners, {})",
  FinishChangeAction: "FinishChange(s)",
  TransferAction: "TransferLeadership(s, j)",
  LeaderContactLostAction: "LeaderContactLost(s)",
  CheckQuorumAction: "CheckQuorum(s)"
}

/** Up to `each` steps of every kind. Steps differ in kind by their action, and by what they change and send. */
export const sampleSteps = async (each, seed = 2) => {
  const byKind = new Map()
  await fuzz({
    servers: 5,
    runs: 20,
    seed,
    shrink: false,
    onRun: ({ sent, taken }) => {
      for (const { action, before, consumed, step: { server: after, sends } } of taken) {
        if (action === "ReadAction" || before.log.pages.flat().length > 6) continue
        const changes = ["role", "log", "commitIndex"].filter((name) => after[name] !== before[name])
        // Unknown sizes decide whether a request is sent on at once, so only an unsent one has a single result.
        const isUnsent = action === "ClientRequestAction" && sends.length === 0
        const kind = [action, ...changes, isUnsent, sends[0]?.success, sends[0]?.done].join()
        const steps = byKind.get(kind) ?? []
        if (steps.length < each) byKind.set(kind, [...steps, { action, before, message: sent[consumed], after, sends }])
      }
    }
  })
  return [...byKind.values()].flat()
}

const id = (j) => symbol(j ?? "Nil", [], "Id")
const servers = ["s1", "s2", "s3", "s4", "s5"].map(id)
const ids = (list) => setOf(list.map(id))
const count = (has) => sum(servers.map((j) => [1, ite(has(j), number(1), number(0))]))
const majority = (q, g) => {
  const [part, whole] = [asSet(q()), asSet(g())]
  return not(le(sum([[2, count((j) => and(part.has(j), whole.has(j)))]]), count(whole.has)))
}
const distinct = builtIn("distinct", [id(null), ...servers], "Bool")
const extensional = forall(
  "Group",
  (g) => forall("Group", (h) => implies(and(...servers.map((j) => eq(asSet(g).has(j), asSet(h).has(j)))), eq(g, h)))
)

/** Converts values of src/raft. Numbers, strings, flags and lists become symbols, which `premises` determine. */
const converter = () => {
  const premises = []
  const hidden = (term) => {
    const unknown = symbol(`input${premises.length}`, [], term.sort)
    premises.push(eq(unknown, term))
    return unknown
  }
  const list = (items, sort) => {
    const length = hidden(number(items.length))
    const at = (n) => symbol(`${length.op}.at`, [n], sort)
    premises.push(...items.map((item, n) => eq(at(number(n + 1)), item)))
    return sequence(length, at, { unknown: true })
  }
  const table = (rows) => {
    const values = Object.entries(rows).map(([j, n]) => [id(j), hidden(number(n))])
    const at = (j) => values.reduce((rest, [key, n]) => merge(eq(j, key), n, rest), number(0))
    return { kind: "function", domain: [ids(Object.keys(rows))], at }
  }
  const words = (texts) => list(texts.map(word), "Word")
  const converted = (name, v) => {
    if (["id", "votedFor", "source", "dest"].includes(name)) return id(v)
    if (name === "type") return word(v)
    if (name === "data") return words(v)
    if (name === "entries") return list(v.map(entry), "Entry")
    if (typeof v === "object") return Array.isArray(v) ? ids(v) : table(v)
    return hidden(typeof v === "number" ? number(v) : typeof v === "string" ? word(v) : v ? TRUE : FALSE)
  }
  const fields = (plain, special = {}) =>
    record({
      ...Object.fromEntries(
        Object.keys(plain)
          .filter((name) => name !== "settings")
          .map((name) => [name, () => converted(name, plain[name])])
      ),
      ...special
    })
  const configuration = (c) => record({ voters: () => tuple(c.voters.map(ids)), learners: () => ids(c.learners) })
  const entry = (e) =>
    fields(e, e.type === "configuration" ? { value: () => configuration(raft.configurationIn(e)) } : {})
  const server = ({ log, partial, snapshot, ...rest }) =>
    fields(rest, {
      log: () =>
        fields({
          lastIncludedIndex: log.lastIncludedIndex,
          lastIncludedTerm: log.lastIncludedTerm,
          entries: log.pages.flat()
        }),
      partial: () => fields(partial),
      snapshot: () =>
        fields({ data: snapshot.data }, { configuration: () => configuration(raft.configurationOf(snapshot)) })
    })
  const message = ({ configuration: c, members, ...m }) =>
    fields(
      { ...messageDefaults.get(m.type), ...m },
      members ? { configuration: () => configuration(raft.configurationOf({ configuration: c, members })) } : {}
    )
  return { premises, fields, words, server, message }
}

// The translation leaves sizes unknown. So the length of a batch, and the nextIndex after it, are not compared.
const exactFields = [
  "id",
  "members",
  "currentTerm",
  "votedFor",
  "log",
  "snapshot",
  "role",
  "votesGranted",
  "commitIndex",
  "lastApplied",
  "leaderContact",
  "partial",
  "matchIndex",
  "pipelined",
  "snapshotOffset",
  "recentActive",
  "round",
  "answered",
  "handedOver"
]
const comparison = (action) =>
  parseExpression(
    `
  LET steps == ${calls[action] ?? "Handle(s, m)"}
      Alike(x, y) ==
        IF x.type # y.type THEN FALSE ELSE IF x.type # "AppendEntriesRequest" THEN x = y ELSE
        /\\ x.source = y.source /\\ x.dest = y.dest /\\ x.term = y.term /\\ x.leaderCommit = y.leaderCommit
        /\\ x.round = y.round /\\ x.prevLogIndex = y.prevLogIndex /\\ x.prevLogTerm = y.prevLogTerm
        /\\ \\A n \\in DOMAIN x.entries \\cap DOMAIN y.entries : x.entries[n] = y.entries[n]
  IN /\\ ${/ClientRequest|(Entries|Snapshot)Response/.test(action) ? "TRUE" : "steps # {}"}
     /\\ \\A step \\in steps :
          /\\ ${exactFields.map((name) => `step.server.${name} = r.${name}`).join(" /\\ ")}
          /\\ DOMAIN step.server.nextIndex = DOMAIN r.nextIndex
          /\\ \\A i \\in DOMAIN r.nextIndex \\ r.pipelined : step.server.nextIndex[i] = r.nextIndex[i]
          /\\ \\A y \\in sends : \\E z \\in step.sends : Alike(y, z)
          /\\ \\A z \\in step.sends : z.type # "AppendEntriesRequest" => \\E y \\in sends : Alike(y, z)`,
    "comparison"
  )

/** The premises, and the claim that the rule yields the step. */
const translated = (evaluator, rules, { action, before, message, after, sends }) => {
  const convert = converter()
  const settings = convert.fields({ lease: 0, ...before.settings })
  Object.assign(evaluator.given, { Majority: majority, Settings: () => settings })
  const appended = () => raft.entriesFrom(after.log, raft.lastIndex(before.log) + 1, raft.lastIndex(after.log))
  const inputs = {
    s: convert.server(before),
    r: convert.server(after),
    m: message && convert.message(message),
    sends: setOf(sends.map(convert.message)),
    values: action === "ClientRequestAction" && convert.words(appended().map(({ value }) => value)),
    j: id(sends[0]?.dest),
    voters: ids(raft.InForce(after).voters.at(-1)),
    learners: ids(raft.InForce(after).learners)
  }
  const scope = { ...rules, ...Object.fromEntries(Object.entries(inputs).map(([name, v]) => [name, () => v])) }
  const claim = evaluator.formula(comparison(action), scope)
  return { claim, premises: and(distinct, /Change/.test(action) ? extensional : TRUE, ...convert.premises) }
}

/**
 * The actions of the steps, by outcome:
 * - `only`: the real result is the only one that the translation allows.
 * - `possible`: the translation allows it and others.
 * - `undecided`: the solver found neither.
 * - `wrong`: the translation excludes the real result, or proves one with another commitIndex (tried once an action).
 *
 * `rules` replaces operators of the specification, such as `Handle`. The evaluator's `given` is changed.
 */
export const compareWithCode = async ({ evaluator, rules = {}, solver, steps }) => {
  const ask = async (rlimit, ...formulas) =>
    (await solver.ask(smt(formulas.map((formula) => [undefined, formula])).text, { rlimit })).verdict
  const falsified = new Set()
  const outcomeOf = async (step) => {
    const { claim, premises } = translated(evaluator, rules, step)
    if (await ask(1_000_000, premises, not(claim)) !== "unsat") {
      return { sat: "possible", unsat: "wrong", unknown: "undecided" }[await ask(300_000, premises, claim)]
    }
    if (falsified.has(step.action)) return "only"
    falsified.add(step.action)
    const after = { ...step.after, commitIndex: step.after.commitIndex + 1 }
    const other = translated(evaluator, rules, { ...step, after })
    return await ask(50_000, other.premises, not(other.claim)) === "unsat" ? "wrong" : "only"
  }
  const outcomes = { only: [], possible: [], undecided: [], wrong: [] }
  for (const step of steps) outcomes[await outcomeOf(step)].push(step.action)
  return outcomes
}
