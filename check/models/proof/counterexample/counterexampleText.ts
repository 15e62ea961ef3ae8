/** A counterexample for the terminal: what happens, which condition is false, and what that does and doesn't show. */
import type { Condition, Counterexample, RunCounterexample, StateCounterexample } from "./Counterexample.ts"

const indented = (lines: ReadonlyArray<string>): ReadonlyArray<string> => lines.map((line) => `  ${line}`)

const conditionLines = (
  { file, line, name, sentence }: Condition
): ReadonlyArray<string> => [`${name} (${file}:${line})`, ...indented(sentence.match(/\S.{0,99}(?=\s|$)|\S+/g) ?? [])]

const stateLines = (found: StateCounterexample): ReadonlyArray<string> => {
  const { action, condition, history, servers } = found
  const values = Object.entries(found.values).map(([name, value]) => `${name} = ${value}`).join(", ")
  return [
    "This state of the abstract Raft satisfies the invariant:",
    ...indented([...servers, ...history]),
    "",
    ...action === undefined ? [`With ${values}, this lemma is false in the state:`] : [
      `This action is enabled in the state, with ${values}:`,
      ...indented(conditionLines(action)),
      "After the action, this part of the invariant is false:"
    ],
    ...indented(conditionLines(condition)),
    "",
    "Notation: [t2 a] is an entry of term 2, and [t2 {s1 s2}->{s3}] is a joint configuration.",
    "The first configuration is {s1 s2 s3}.",
    "The state is not necessarily reachable: either the abstract Raft has a bug, or the invariant is too weak."
  ]
}

const runLines = (found: RunCounterexample): ReadonlyArray<string> => {
  const { after, before, falsehood, sends, settings, steps } = found
  const width = Math.max(...steps.map(({ event }) => event.length))
  const last = steps.length
  return [
    `Three servers start with empty logs${settings.length === 0 ? "" : ` (${settings.join(", ")})`}:`,
    ...steps.map(({ event, server }, n) => `${String(n + 1).padStart(4)}. ${event.padEnd(width)}  ${server}`),
    "",
    `Before step ${last}:`,
    ...indented(before),
    `After step ${last}:`,
    ...indented([after, ...sends.map((sent) => `sends ${sent}`)]),
    "",
    `Step ${last} breaks this condition:`,
    ...indented([falsehood.formula, ...indented(falsehood.values)]),
    ...falsehood.within.length === 0 ? [] : ["The condition is part of these definitions, innermost first:"],
    ...indented(falsehood.within.toReversed().flatMap(conditionLines)),
    "",
    "Notation: `s1 L t2 c1 [t1][t2 x]` is a leader (F follower, P pre-candidate, C candidate) in term 2 with",
    "commitIndex 1 and two entries; v= is a vote, {3/t2} a snapshot, and 3/t2 an index with its term.",
    `Step ${last} is reachable and breaks a condition that the proof relies on. That alone is no violation of safety:`,
    "either the rule has a bug, or the rule is safe for a reason that spec/proof/Link.tla does not state."
  ]
}

export const counterexampleText = (found: Counterexample): string =>
  [`Counterexample to ${found.refutes}`, "", ...found.kind === "state" ? stateLines(found) : runLines(found)].join("\n")
