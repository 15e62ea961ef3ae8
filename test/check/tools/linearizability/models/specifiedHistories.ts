// Generates small histories from a specification, and judges them by trying every order and every outcome.
import { isDeepStrictEqual } from "node:util"
import type { Json, Operation } from "../../../../../entries/linearizability.ts"
import type { Random } from "../../../../../check/tools/support/Random.ts"
import { CHOSEN_OUTCOMES } from "./specifications.ts"
import type { Request, Specification } from "./specifications.ts"

/** `completed` stands for `OnlineChecker.complete` without an output. */
export type Hidden = "timeout" | "applied" | "completed"

export interface Call extends Request {
  readonly start: number
  /** Infinity if the call may take effect at any later time. */
  readonly end: number
  readonly output: Json
  /** How the reply was hidden, if it was. */
  readonly hidden?: Hidden | undefined
}

/** A correct history of 4 to 8 calls. Call `i` takes effect at the time `100 * i`, and no two times are equal. */
export const correctHistory = (specification: Specification, random: Random, ways: ReadonlyArray<Hidden>) => {
  const length = 4 + random.below(5)
  const [overlap, hiddenShare, areValuesDistinct] = [random.of([1, 2, 3]), random.of([15, 40]), random.percent(50)]
  const history: Array<Call> = []
  let state = random.of(specification.initial.slice(0, CHOSEN_OUTCOMES))
  while (history.length < length) {
    const i = history.length
    const [op, value = null] = random.of(specification.calls(1 + (areValuesDistinct ? i : random.below(2))))
    const request = { client: random.below(3), op, value }
    const outcomes = specification.outcomes(state, request).slice(0, CHOSEN_OUTCOMES)
    if (outcomes.length === 0) continue
    const [output, next] = random.of(outcomes)
    const hidden = random.percent(hiddenShare) ? random.of(ways) : undefined
    if (hidden !== "timeout" || random.percent(70)) state = next
    const start = 100 * (i - random.below(overlap)) - 1 - i
    const end = hidden === "timeout" || hidden === "applied" ? Infinity : 100 * (i + random.below(overlap)) + 1 + i
    history.push({ ...request, start, end, output, hidden })
  }
  return history
}

/** Drops some calls, and gives others the output of the same operation in another history. */
export const altered = (history: ReadonlyArray<Call>, other: ReadonlyArray<Call>, random: Random) =>
  history.filter((_, i) => i === 1 || random.percent(80)).map((call) => {
    const donors = other.filter(({ op }) => op === call.op)
    return donors.length > 0 && random.percent(40) ? { ...call, output: random.of(donors).output } : call
  })

export const operationOf = ({ client, end, hidden, op, output, start, value }: Call): Operation => ({
  client,
  op,
  key: "k",
  value,
  call: start,
  ...hidden === undefined ? { return: end, output } : { return: null, output: null },
  ...hidden === "applied" && { applied: true }
})

/** The states that a call can lead to from any of `states`. */
export const statesAfter = (specification: Specification, states: ReadonlyArray<unknown>, call: Call) => {
  const next = states.flatMap((state) => specification.outcomes(state, call))
    .filter(([output]) => call.hidden !== undefined || isDeepStrictEqual(output, call.output))
  return [...new Map(next.map(([, state]) => [JSON.stringify(state), state])).values()]
}

type Precedes = (a: Call, b: Call) => boolean

export const inRealTime: Precedes = (a, b) => a.end < b.start
export const inClientOrder: Precedes = (a, b) => a.client === b.client && a.end < b.start

/** `ok` if the specification allows some order that respects `precedes`. Only a timed-out call may be left out. */
export const bruteForce = (specification: Specification, history: ReadonlyArray<Call>, precedes: Precedes) => {
  const visited = new Set<string>()
  const canFinish = (states: ReadonlyArray<unknown>, left: ReadonlyArray<Call>): boolean => {
    const place = JSON.stringify([states, left.map(({ start }) => start)])
    if (states.length === 0 || visited.has(place)) return false
    visited.add(place)
    return left.every(({ hidden }) => hidden === "timeout")
      || left.some((call, k) =>
        !left.some((other) => precedes(other, call))
        && canFinish(statesAfter(specification, states, call), left.toSpliced(k, 1))
      )
  }
  return canFinish(specification.initial, history) ? "ok" : "illegal"
}
