/** Simulates a test against a service, and returns its history. */
import { isDeepStrictEqual } from "node:util"
import type { Json, Operation } from "../../../entries/linearizability.ts"
import type { Random } from "../../../check/tools/support/Random.ts"
import type { Op, Service } from "./services.ts"
import { oneRead } from "./shapes.ts"
import type { Round } from "./shapes.ts"

/** When a call takes effect, from 0 at its call to 1 at its return. A pipeline also replies in the order of the calls. */
export const timings: Readonly<Record<string, (random: Random, op: Op) => number>> = {
  pipeline: () => 0,
  call: () => 0,
  "near-call": (random) => random.percent(5) ? random.fraction() : 0,
  between: (random) => random.fraction(),
  "near-return": (random) => 1 - random.fraction() / 10,
  return: () => 1,
  "late-give": (_, op) => Number(op === "give"),
  "local-reads": (_, op) => Number(op !== "look")
}

const MEAN_LATENCY = 1e6

/** The history of a correct service, in the order of its calls. One read follows the rounds. */
export const record = (
  { argument, init, program }: Service,
  rounds: ReadonlyArray<Round>,
  timing: string,
  random: Random
): ReadonlyArray<Operation> => {
  const history: Array<Operation> = []
  const effects: Array<{ readonly row: number; readonly time: number }> = []
  let call = 0
  let lastReply = 0
  for (const round of [...rounds, oneRead]) {
    let workers = round.map((calls, client) => ({ client, left: calls.toReversed(), time: lastReply }))
    for (; workers.length > 0; workers = workers.filter(({ left }) => left.length > 0)) {
      const worker = workers.reduce((a, b) => b.time < a.time ? b : a)
      const { id, latency = 0.1 + 1.8 * random.fraction(), op, timesOut = false } = worker.left.pop()!
      call = Math.max(call, worker.time) + 1
      worker.time = Math.max(call + Math.round(MEAN_LATENCY * latency), timing === "pipeline" ? lastReply + 2 : 0)
      lastReply = Math.max(lastReply, worker.time)
      const row = history.length
      const value = op === "read" ? null : argument(op, id, row + 1)
      const returned = timesOut ? null : worker.time
      history.push({ client: worker.client, op, key: "k", value, call, return: returned, output: null })
      if (timesOut && random.percent(50)) continue
      effects.push({ row, time: call + timings[timing]!(random, op) * (worker.time - call) })
    }
  }
  let state = init
  for (const { row } of effects.toSorted((a, b) => a.time - b.time)) {
    const x = history[row]!
    const [next, output] = program[x.op as Op](state, x.value)
    state = next
    if (x.return !== null) history[row] = { ...x, output: output as Json }
  }
  return history
}

/** Gives the call in `row` the reply of an equal call that had completed earlier, if one had another reply. */
export const withOldReply = (history: ReadonlyArray<Operation>, row: number): ReadonlyArray<Operation> | undefined => {
  const x = history[row]!
  const old = history.find((y) =>
    y.op === x.op && y.return !== null && y.return < x.call && isDeepStrictEqual(y.value, x.value)
    && !isDeepStrictEqual(y.output, x.output)
  )
  return old && history.with(row, { ...x, output: old.output })
}

/** The same history on each of several keys. */
export const onKeys = (history: ReadonlyArray<Operation>, keys: number): ReadonlyArray<Operation> =>
  Array.from({ length: keys }, (_, k) => history.map((x) => ({ ...x, key: `k${k}`, client: x.client * keys + k })))
    .flat()
