/**
 * A counterexample to an obligation of the abstract Raft. A proof attempt has only a slice of the facts, so its `sat`
 * shows nothing. The state found here satisfies all of them.
 */
import { setImmediate } from "node:timers/promises"
import { eq, not, symbol } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import type { Solver } from "../logic/Solver.ts"
import type { Obligation, Sources } from "../obligations/index.ts"
import { conditionOf } from "./conditionOf.ts"
import type { Condition, StateCounterexample } from "./Counterexample.ts"
import { describeState } from "./describeState.ts"
import { findState } from "./findState.ts"
import type { Size } from "./Universe.ts"

const file = "spec/proof/Abstract.tla"

/** Smallest first. */
const sizes: ReadonlyArray<Size> = [
  { logs: 2, lastTerm: 1, changes: false },
  { logs: 2, lastTerm: 1, changes: true },
  { logs: 2, lastTerm: 2, changes: false },
  { logs: 3, lastTerm: 1, changes: true },
  { logs: 3, lastTerm: 2, changes: true }
]

const differ = (a: string, b: string, sort: string): Term => not(eq(symbol(a, [], sort), symbol(b, [], sort)))

/** Tried first, by action: a commit of the empty log, or a server's vote for itself, shows a bug less clearly. */
const preferences: Readonly<Record<string, Term>> = {
  Commits: differ("e.Log", "Empty", "Log"),
  Votes: differ("c.Id", "v", "Id")
}

/** An action has its place and its sentence at its guard, which `AbstractNext` names. */
const actionOf = (texts: Readonly<Record<typeof file, string>>, name: string): Condition | undefined => {
  const [, guard = name] = new RegExp(String.raw`(\w+)\([^)]*\) /\\ B = ${name}\(`).exec(texts[file]) ?? []
  const found = conditionOf(texts, guard)
  return found && { ...found, name }
}

/** `undefined` if the obligation is not about an action or a lemma of Abstract.tla, or if no small state refutes it. */
export const explainAbstract = async (
  sources: Sources,
  { facts, given, goal, name }: Obligation,
  solver: Solver,
  signal?: AbortSignal
): Promise<StateCounterexample | undefined> => {
  const [, actionName, conditionName = ""] = /^(?:action (\w+) keeps|lemma) (\w+)$/.exec(name) ?? []
  const texts = { [file]: sources.read(file) }
  const condition = conditionOf(texts, conditionName)
  if (condition === undefined) return undefined
  const action = actionName === undefined ? undefined : actionOf(texts, actionName)
  const smallest = async (...more: ReadonlyArray<Term>) => {
    for (const size of sizes) {
      await setImmediate()
      signal?.throwIfAborted()
      const state = await findState(solver, facts.values(), [...given, not(goal), ...more], size)
      if (state !== undefined) return state
    }
    return undefined
  }
  const preference = preferences[actionName ?? ""]
  const state = (preference && await smallest(preference)) ?? await smallest()
  return state && { kind: "state", refutes: name, ...describeState(state), condition, ...action && { action } }
}
