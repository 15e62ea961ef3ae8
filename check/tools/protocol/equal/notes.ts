/** The notes of a comparison: what it has not checked, and what it assumes. */
import { amount } from "../../pages/text.ts"
import { stepOf } from "../finding/index.ts"
import type { Description } from "../spec/index.ts"
import type { Machine, Protocol } from "../twin/index.ts"
import type { EqualOptions } from "./Comparison.ts"
import type { Matcher } from "./Matcher.ts"

/** "SYMMETRY", "VIEW", both, or the empty string. */
export const reductionOf = ({ symmetry, view }: Description): string =>
  [...symmetry ? ["SYMMETRY"] : [], ...view ? ["VIEW"] : []].join(" and ")

export const listed = (heading: string, names: Iterable<string>): ReadonlyArray<string> => {
  const list = [...names].join(", ")
  return list === "" ? [] : [`${heading}: ${list}`]
}

const when = (condition: unknown, note: string): ReadonlyArray<string> => condition ? [note] : []

const actionsOf = (labels: ReadonlySet<number>): ReadonlySet<string> =>
  new Set([...labels].map((label) => stepOf(label, {}).action))

const propertyNotes = <S extends object>(
  { checksDeadlock, invariants, stepProperties, unchecked }: Description,
  twin: Protocol<S> | Machine<S>,
  { properties = true, refines }: EqualOptions<S>,
  deadlocks: number
): ReadonlyArray<string> => {
  const safety = new Set([...invariants, ...stepProperties])
  const own = "actions" in twin
    ? Object.keys({ ...twin.sometimes, ...twin.leadsTo })
    : []
  const temporal = unchecked.map((name) => properties && safety.has(name) ? `the temporal part of ${name}` : name)
  return [
    ...properties ? listed(refines ? "checked on the steps that the code takes" : "also checked", safety) : [],
    ...listed("not checked (tlc checks them)", new Set([...properties ? [] : safety, ...temporal])),
    ...listed("the twin's sometimes and leadsTo are not checked (explore checks them)", own),
    ...when(
      "actions" in twin && (twin.fair ?? twin.stronglyFair),
      "the twin's fairness is not compared with the specification's"
    ),
    ...when(
      checksDeadlock && deadlocks > 0,
      `the specification has no step in ${amount(deadlocks, "state")}, which tlc reports as a deadlock`
    )
  ]
}

const graphNotes = <S extends object>(
  description: Description,
  { names }: Machine<S>,
  { exact, fromSpec, hidden = [], refines }: EqualOptions<S>,
  { pairs, tally }: Matcher<S>
): ReadonlyArray<string> => {
  const reduction = reductionOf(description)
  const { further, member } = pairs.count
  const reduced = pairs.hasSkippedMembers
    ? `under ${reduction}, one state of each class and ${amount(member, "other member")} were compared: `
      + `the code is assumed to treat the remaining members alike (remove ${reduction} to compare all)`
    : `under ${reduction}, the counts are of classes; the code was compared in all its states of each class`
  return [
    ...when(pairs.queue.at(-1)!.depth === 1, "no state beyond the initial ones was explored"),
    ...when(description.constraint, "the states beyond the configuration's constraint were not explored"),
    ...when(reduction !== "", reduced),
    ...listed("hidden, and not compared", hidden),
    ...when(fromSpec !== undefined && !exact, "only what fromSpec returns was compared"),
    ...listed("never enabled in the code", new Set(names).difference(actionsOf(tally.enabledInCode))),
    ...refines
      ? [
        "under refines, the names of steps are not compared, and the code need not make progress",
        ...listed(
          "enabled in the specification, and never taken by the code",
          actionsOf(tally.enabledInSpec).difference(actionsOf(tally.matched))
        )
      ]
      : [
        ...when(further > 0, `toSpec merges states with the same steps: the code has ${amount(further, "state")} more`),
        ...listed("steps that change no compared variable, in the specification only", actionsOf(tally.silentInSpec)),
        ...listed("steps that change nothing, in the code only", actionsOf(tally.silentInCode))
      ]
  ]
}

/** For a search that has ended without a mismatch. */
export const notesOf = <S extends object>(
  description: Description,
  twin: Protocol<S> | Machine<S>,
  code: Machine<S>,
  options: EqualOptions<S>,
  matcher: Matcher<S>
): ReadonlyArray<string> => [
  ...propertyNotes(description, twin, options, matcher.tally.deadlocks),
  ...graphNotes(description, code, options, matcher)
]
