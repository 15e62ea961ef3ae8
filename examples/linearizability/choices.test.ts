import { expect, test } from "vitest"
import { canonical, checkLinearizable } from "lockstep/linearizability"
import type { Json, Model } from "lockstep/linearizability"

/** Each possible `[next state, output]`. `take` returns any free seat, or null, and `list` returns all free seats. */
const outcomes = (free: Array<number>, op: string): Array<[Array<number>, Json]> => {
  if (op === "list") return [[free, free]]
  return free.length === 0 ? [[free, null]] : free.map((seat, k) => [free.toSpliced(k, 1), seat])
}

/** The model's state lists the possible states in sorted order. `canonical` gives equal values the same JSON text. */
const seats: Model<Array<string>> = {
  name: "seats",
  init: [canonical([1, 2])],
  step: (states, x) => {
    const next = states.flatMap((state) => outcomes(JSON.parse(state), x.op))
      .filter(([, output]) => x.return === null || canonical(output) === canonical(x.output))
      .map(([state]) => canonical(state))
    return next.length === 0 ? undefined : [...new Set(next)].sort()
  }
}

test("a call that timed out may have taken either seat, but not both", () => {
  const timedOut = { client: 1, op: "take", key: "hall", value: null, call: 0, return: null, output: null }
  const list = { client: 2, op: "list", key: "hall", value: null, call: 10, return: 20 }
  const verdicts = [[1], [2], []].map((output) => checkLinearizable([timedOut, { ...list, output }], seats).verdict)
  expect(verdicts).toEqual(["ok", "ok", "illegal"])
})
