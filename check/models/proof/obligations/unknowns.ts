/** Arbitrary servers, messages, ghosts and abstract states. Only the types of their fields are assumed. */
import { forall, implies, le, minus, number, plus, some, symbol, TRUE, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asTerm, field, image, record, sequence, setWhere } from "../symbolic/index.ts"
import type { Fun, Rec, Sets, Value } from "../symbolic/index.ts"

export const constant = (name: string, sort: string): Term => symbol(name, [], sort)

/** The set of all values of a sort. */
export const everything = (sort: string): Sets => setWhere(sort, () => TRUE, { infinite: true })

const fields = (names: string, value: (name: string) => Value): Rec["fields"] =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, () => value(name)]))

/** Fields of one sort. `names` is separated by spaces. */
export const constants = (prefix: string, sort: string, names: string): Rec["fields"] =>
  fields(names, (name) => constant(`${prefix}.${name}`, sort))

export const anyIds = (name: string): Sets => setWhere("Id", (j) => symbol(name, [j], "Bool"))

export const anyFunction = (name: string, domain: readonly Sets[], sort: string): Fun => ({
  kind: "function",
  domain,
  at: (...args) => symbol(name, args, sort),
  unknown: true
})

/** Element n is `element(base + n)`: an entry is named by its index, since an offset would hide it from triggers. */
export const anySequence = (name: string, element: (k: Term) => Value, base: Term = number(0)): Fun => {
  const end = some(`${name}.end`, "Int", [base], (k) => le(base, k))
  return sequence(minus(end, base), (n) => element(plus(base, n)), { unknown: true })
}

const anyEntries = (name: string, base: Term): Fun => anySequence(name, (k) => symbol(name, [k], "Entry"), base)

export const anyWords = (name: string): Fun => anySequence(name, (k) => symbol(name, [k], "Word"))

/** An arbitrary record with fields of these sorts, as a function of `args`. */
export const anyRecord = (name: string, sorts: Readonly<Record<string, string>>, ...args: Term[]): Value =>
  record(
    Object.fromEntries(Object.entries(sorts).map(([key, sort]) => [key, () => symbol(`${name}.${key}`, args, sort)]))
  )

/** An arbitrary set of such records. */
export const anyRecords = (name: string, sorts: Readonly<Record<string, string>>): Sets =>
  image(setWhere("Int", (k) => symbol(name, [k], "Bool"), { infinite: true }), (k) => anyRecord(name, sorts, asTerm(k)))

/** A server of spec/Server.tla. */
export const anyServer = (s: string): Value =>
  record({
    ...constants(s, "Id", "id votedFor"),
    ...constants(s, "Word", "role"),
    ...constants(s, "Int", "currentTerm commitIndex lastApplied round"),
    ...constants(s, "Bool", "leaderContact handedOver"),
    ...fields("members votesGranted pipelined recentActive", (name) => anyIds(`${s}.${name}`)),
    ...fields(
      "nextIndex matchIndex snapshotOffset answered",
      (name) => anyFunction(`${s}.${name}`, [anyIds(`${s}.${name}.has`)], "Int")
    ),
    log: () =>
      record({
        ...constants(s, "Int", "lastIncludedIndex lastIncludedTerm"),
        entries: () => anyEntries(`${s}.entryAt`, constant(`${s}.lastIncludedIndex`, "Int"))
      }),
    snapshot: () => record({ ...constants(s, "Value", "configuration"), data: () => anyWords(`${s}.data`) }),
    partial: () =>
      record({
        ...constants(`${s}.partial`, "Int", "lastIncludedIndex"),
        data: () => anyWords(`${s}.partial.data`)
      })
  })

/** A message of one type. It has the fields of all types. */
export const anyMessage = (type: string): Value =>
  record({
    type: () => word(type),
    ...constants("m", "Id", "source dest"),
    ...constants("m", "Value", "configuration"),
    ...constants("m", "Bool", "transfer voteGranted success done"),
    ...constants(
      "m",
      "Int",
      `term lastLogIndex lastLogTerm prevLogIndex prevLogTerm leaderCommit round matchIndex
    rejectedIndex conflictTerm conflictIndex lastIncludedIndex lastIncludedTerm offset`
    ),
    entries: () => anyEntries("m.entryAt", constant("m.prevLogIndex", "Int")),
    data: () => anyWords("m.data")
  })

/** A result of ReadIndex. */
export const anyRead = (name: string): Value =>
  record({ ...constants(name, "Id", "leader"), ...constants(name, "Int", "term index round") })

/** The ghost of spec/World.tla. Its reads are opaque, so a formula that depends on them is refused. */
export const anyGhost = (g: string): Value => {
  const hasLed = (term: Term, leader: Term): Term => symbol(`${g}.leaders`, [term, leader], "Bool")
  return record({
    committed: () =>
      anySequence(`${g}.committed`, (k) =>
        record({
          entry: () => symbol(`${g}.entry`, [k], "Entry"),
          term: () => symbol(`${g}.term`, [k], "Int"),
          configuration: () => symbol(`${g}.configuration`, [k], "Value")
        })),
    leaders: () => ({
      kind: "set",
      has: (x) => hasLed(asTerm(field(x, "term")), asTerm(field(x, "leader"))),
      all: (holds) =>
        forall(
          "Int",
          (t) => forall("Id", (c) => implies(hasLed(t, c), holds(record({ term: () => t, leader: () => c }))))
        )
    }),
    reads: () => constant(`${g}.reads`, "Word")
  })
}

/** A record of total functions. Each signature lists the sorts of the arguments, then the sort of the result. */
export const anyTables = (prefix: string, signatures: Readonly<Record<string, string>>): Value =>
  record(fields(Object.keys(signatures).join(" "), (name) => {
    const sorts = signatures[name]!.split(" ")
    return anyFunction(`${prefix}.${name}`, sorts.slice(0, -1).map(everything), sorts.at(-1)!)
  }))

/** A state of spec/proof/Abstract.tla. */
export const anyState = (name: string): Value =>
  anyTables(name, {
    term: "Id Int",
    role: "Id Word",
    log: "Id Log",
    commit: "Id Log",
    asked: "Id Int Log Bool",
    voted: "Id Int Id Bool",
    leader: "Id Int Bool",
    won: "Id Int Log Group Bool",
    led: "Int Log Bool",
    acked: "Id Int Log Bool",
    counted: "Log Log Group Bool",
    known: "Log Int Bool"
  })
