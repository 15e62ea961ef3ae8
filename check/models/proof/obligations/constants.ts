/** The solver's symbols for the constants of the specification and of Logs.tla, and for two recursive operators. */
import { described, forall, some, symbol } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import {
  apply,
  asFormula,
  asGroup,
  asSequence,
  asSet,
  asTerm,
  field,
  filter,
  nil,
  once,
  record
} from "../symbolic/index.ts"
import type { Evaluator, Operator, Scope, Value } from "../symbolic/index.ts"
import { constants, everything } from "./unknowns.ts"

export const uninterpreted = (name: string, sort: string): Operator => (...args) =>
  symbol(name, args.map((arg) => asTerm(arg())), sort)

/** A term that identifies a sequence of entries, for the key of a Skolem symbol. */
const keyOf = (value: Value): Term => {
  const entries = asSequence(value)
  return forall("Int", (n) => symbol("has", [entries.length, n, asTerm(entries.at(n))], "Bool"))
}

const ofLogs = (evaluator: Evaluator): Scope => ({
  Ids: () => everything("Id"),
  Groups: () => everything("Group"),
  Logs: () => everything("Log"),
  Majority: (q, g) => symbol("Majority", [asGroup(q()), asGroup(g())], "Bool"),
  Empty: uninterpreted("Empty", "Log"),
  "\\preceq": uninterpreted("prefix", "Bool"),
  Length: uninterpreted("Length", "Int"),
  Cut: uninterpreted("Cut", "Log"),
  Last: uninterpreted("Last", "Entry"),
  TermOf: uninterpreted("TermOf", "Int"),
  Conf: uninterpreted("Conf", "Log"),
  Prior: uninterpreted("Prior", "Log"),
  Old: uninterpreted("Old", "Group"),
  New: uninterpreted("New", "Group"),
  Join: (l, entries) =>
    described(
      "Join",
      "Log",
      [asTerm(l()), keyOf(entries())],
      (r) => asFormula(evaluator.call("Joined", l(), entries(), r))
    )
})

const ofSpecification: Scope = {
  Nil: () => nil,
  ApplyAlone: uninterpreted("ApplyAlone", "Bool"),
  Settings: () =>
    record({
      ...constants("Settings", "Int", "maxBatchBytes maxInflight maxInflightBytes maxUncommittedBytes chunkSize lease"),
      ...constants("Settings", "Bool", "preVote checkQuorum")
    })
}

const recursive = (evaluator: Evaluator): Scope => ({
  // A size is an arbitrary number.
  sizeOf: (log, from, to) =>
    some("size", "Int", [
      keyOf(field(log(), "entries")),
      ...[field(log(), "lastIncludedIndex"), from(), to()].map((value) => asTerm(value))
    ]),
  // The obligations "link Replicate" prove this contract.
  Replicate: (s, j) => {
    const key = once(() => {
      const log = field(s(), "log")
      const rows = ["nextIndex", "matchIndex"].map((name) => apply(field(s(), name), [asTerm(j())]))
      return [j(), ...rows, keyOf(field(log, "entries")), evaluator.call("lastIndex", log)].map((x) => asTerm(x))
    })
    const isSent = (m: Value): Term =>
      some("sent", "Bool", [...key(), asTerm(field(m, "prevLogIndex")), asSequence(field(m, "entries")).length])
    return record({
      nextIndex: () =>
        described("Replicate", "Int", key(), (n) => asFormula(evaluator.call("GoesNoFurther", n, s(), j()))),
      // Any subset: a rule may test whether a message is among them.
      sends: () => filter(asSet(evaluator.call("AnyBatches", s(), j())), isSent)
    })
  }
})

export const constantsOf = (evaluator: Evaluator): Scope => ({
  ...ofLogs(evaluator),
  ...ofSpecification,
  ...recursive(evaluator)
})
