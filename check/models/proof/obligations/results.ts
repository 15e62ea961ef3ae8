/**
 * The results that the rules of the store and the shards may have. A theorem demands little of a result that it does
 * not name, such as a reply other than OK. The server might take an unknown result for a success, so it is refused.
 */
import { eq, not, textOf, TRUE, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asSet, asTerm, each, field, isNil, isRecord, isTerm, kindOf } from "../symbolic/index.ts"
import type { Evaluator, Operator, Value } from "../symbolic/index.ts"
import { refuse } from "../tla/index.ts"
import type { Source } from "./Obligation.ts"

export const sessionStatuses: readonly string[] = ["OPENED", "OK", "STALE", "SESSION_EXPIRED"]
export const obstacles: readonly string[] = ["LOCKED", "RESERVED"]
export const votes: readonly string[] = ["yes", "no", "fenced", "unknown"]
const outcomes: readonly string[] = ["pending", "committed", "mismatch", "aborted", "unknown"]

/** Refuses an unknown result of the rule with this name. */
export type ResultCheck = (rule: string, result: Value, args?: readonly Operator[]) => void

export const refuseResult = (rule: string, found: string): never =>
  refuse(`the proof does not know this result of ${rule}: ${found}`)

const isWord = (value: Value): value is Term => isTerm(value) && value.sort === "Word"

const describe = (value: Value): string => {
  if (!isWord(value)) return isNil(value) ? "null" : kindOf(value)
  return textOf(value) === undefined ? "a computed string" : `"${textOf(value)}"`
}

/** The values of a conditional. The first branch of `IF x # w THEN x ELSE y` is never w. */
const branchesOf = (term: Term): Term[] => {
  if (term.op !== "ite") return [term]
  const [c, a, b] = term.args as [Term, Term, Term]
  const unless = (condition: Term, x: Term): Term[] => branchesOf(x).filter((w) => eq(x, w) !== condition)
  return [...new Set([...unless(not(c), a), ...unless(c, b)])]
}

/** A callback for `each` and `all`, which expect a formula. */
const visiting = (visit: (x: Value) => void) => (x: Value): Term => {
  visit(x)
  return TRUE
}

/** The result is one of these strings, or one of the terms `others`. */
export const wordIn = (words: readonly string[], others: readonly Term[] = []): ResultCheck => (rule, result) => {
  const known = new Set<Value>([...words.map(word), ...others])
  const check = (x: Value): void => {
    const unknown = (isWord(x) ? branchesOf(x) : [x]).find((branch) => !known.has(branch))
    if (unknown !== undefined) refuseResult(rule, describe(unknown))
  }
  each(result, visiting(check))
}

/** The result is a record whose field `name` passes the check. */
export const inField = (name: string, check: ResultCheck): ResultCheck => (rule, result) => {
  const checkShape = (x: Value): void =>
    isRecord(x) && name in x.fields ? check(rule, field(x, name)) : refuseResult(rule, describe(x))
  each(result, visiting(checkShape))
}

export const statusIn = (statuses: readonly string[]): ResultCheck => inField("status", wordIn(statuses))

/** `Serve` turns a request away, or gives one of the store's `statuses`. The server expects exactly one reply. */
export const repliesOfServe = (source: Source, statuses: readonly string[] = sessionStatuses): ResultCheck =>
  inField("says", (rule, says) => {
    if (source === "code" && asSet(says).only === undefined) refuseResult(rule, "no single reply")
    asSet(says).all(visiting((reply) => statusIn(["WRONG_GROUP", ...obstacles, ...statuses])(rule, reply)))
  })

export const firstOutcome: ResultCheck = inField("outcome", wordIn(outcomes))

/** A step may also keep its machine's outcome, which is known by induction. */
export const nextOutcome: ResultCheck = (rule, result, args) =>
  inField("outcome", wordIn(outcomes, branchesOf(asTerm(field(args![0]!(), "outcome")))))(rule, result)

/** Makes the evaluator check each result of these rules, from either source. No formula changes. */
export const checkResults = (evaluator: Evaluator, checks: Readonly<Record<string, ResultCheck>>): void => {
  for (const [rule, check] of Object.entries(checks)) {
    const operator = evaluator.operator(rule, {})
    evaluator.given[rule] = (...args) => {
      const result = operator(...args)
      check(rule, result, args)
      return result
    }
  }
}
