/** Searches for the facts that prove an obligation. The result is only a hint, so nothing here is trusted. */
import type { Solver } from "./logic/Solver.ts"
import { queryOf } from "./obligations/index.ts"
import type { Obligation } from "./obligations/index.ts"
import { attempt, solverOptions } from "./prove.ts"

/**
 * A slice with which the solver proves the obligation within the limit. The search starts from the present slice. It
 * adds all facts except the `expansive` ones, whose instances keep creating new terms, and then those one at a time.
 */
export const findSlice = async (
  solver: Solver,
  obligation: Obligation,
  expansive: readonly string[],
  limit: number
): Promise<readonly string[] | undefined> => {
  const names = [...obligation.facts.keys()]
  const tame = names.filter((name) => !expansive.includes(name))
  const others = names.filter((name) => expansive.includes(name))
  const options = { ...solverOptions({ limit }), "produce-unsat-cores": true }
  for (const added of [[], tame, ...others.map((name) => [...tame, name])]) {
    const guess = [...new Set([...obligation.slice, ...added])]
    const query = queryOf({ ...obligation, slice: guess }, true)
    const { more, verdict } = await solver.ask(query, options, { unsat: "(get-unsat-core)" })
    if (verdict !== "unsat") continue
    const core = names.filter((name) => more.includes(`|by ${name}|`))
    // A fact outside the core may still have supplied the term that triggered another.
    for (const slice of [core, [...new Set([...obligation.slice, ...core])], guess]) {
      if ((await attempt(solver, queryOf({ ...obligation, slice }), { limit })).verdict === "unsat") return slice
    }
  }
  return undefined
}
