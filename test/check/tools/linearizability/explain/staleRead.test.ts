import { expect, test } from "vitest"
import { decideLinearizability } from "../../../../../check/tools/linearizability/check/check.ts"
import { describeCall } from "../../../../../check/tools/linearizability/history/describe.ts"
import type { Operation } from "../../../../../check/tools/linearizability/history/History.ts"
import type { Model } from "../../../../../check/tools/linearizability/history/Model.ts"
import type { Explanation } from "../../../../../check/tools/linearizability/history/Result.ts"
import type { Json } from "../../../../../check/tools/linearizability/history/Texts.ts"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"
import { long } from "../../../../support/long.ts"

type Call = readonly [op: string, value: Json, output?: Json, call?: number, returned?: number | null]

/** Operation `n` is of client `n`. Without times, the operations follow each other. */
const historyOf = (calls: ReadonlyArray<Call>): ReadonlyArray<Operation> =>
  calls.map(([op, value, output = null, call, returned], n) => (
    {
      client: n,
      op,
      key: "k",
      value,
      output,
      call: call ?? 10 * n,
      return: call === undefined ? 10 * n + 5 : returned!
    }
  ))

const explanationOf = (model: Model, history: ReadonlyArray<Operation>): Explanation | undefined => {
  const [key] = decideLinearizability(history, model, { timeoutMs: Infinity }).keys
  return key!.verdict === "illegal" ? key!.explanation : undefined
}

const reasonOf = (name: string, calls: ReadonlyArray<Call>): string =>
  explanationOf(models[name]!, historyOf(calls))!.reason

test.each<readonly [string, ReadonlyArray<Call>, string]>([
  ["register", [["write", 1], ["write", 2], ["read", null, 1]], "write(2) had overwritten"],
  ["cas", [["write", 1], ["cas", [1, 2], true], ["read", null, 1]], "cas(1, 2) -> true had overwritten"],
  ["kv", [["put", "p"], ["append", "q"], ["get", null, "p"]], 'append("q") had changed'],
  ["set", [["add", 1], ["add", 2], ["read", null, [1]]], "add(2) had changed"],
  ["counter", [["add", 1], ["add", 2], ["read", null, 1]], "add(2) had changed"],
  ["versioned", [["write", 7, 1], ["write", 8, 2], ["read", null, [1, 7]]], "write(8) -> 2 had overwritten"]
])("a stale read of model %s is named with its value and the write that it missed", (name, calls, write) => {
  const [op, , old] = calls[2]!
  expect(reasonOf(name, calls)).toBe(
    `a stale read: client 2's ${op}() returned the old value ${JSON.stringify(old)}, `
      + `although client 1's ${write} it and completed before the read began`
  )
})

test("a write that is still pending is not called completed", () => {
  expect(reasonOf("register", [["write", 1], ["write", 2, null, 10, null], ["read", null, 2], ["read", null, 1]])).toBe(
    "a stale read: client 3's read() returned the old value 1, although client 1's write(2) -> ? had overwritten it, "
      + "as client 2's read() -> 2 had seen before the read began"
  )
})

test("a write from before the old value was last written is not named", () => {
  const earlier: ReadonlyArray<Call> = [["write", 1], ["write", 2], ["write", 1]]
  expect(reasonOf("register", [...earlier, ["write", 2, null, 30, null], ["read", null, 2], ["read", null, 1]]))
    .toContain("although client 3's write(2) -> ? had overwritten it")
})

test.each<readonly [string, string, ReadonlyArray<Call>]>([
  ["a read from the future", "register", [["write", 1], ["read", null, 2], ["write", 2]]],
  ["a lost append", "kv", [["append", "p"], ["append", "q"], ["append", "r"], ["get", null, "pr"]]],
  ["a failed compare-and-set", "cas", [["write", 1], ["write", 2], ["cas", [2, 3], false]]],
  ["the value of a failed attempt", "cas", [["cas", [null, 1], false, 0, 90], ["write", 2], ["read", null, 1]]],
  ["an empty dequeue", "queue", [["enq", 1], ["deq", null, null]]]
])("%s is no stale read", (_, name, calls) => expect(reasonOf(name, calls)).not.toContain("stale"))

/** All orders that the model and the clock allow, by brute force. An order may omit operations of unknown outcome. */
function* ordersOf(model: Model, left: ReadonlyArray<Operation>, state: unknown): Generator<ReadonlyArray<number>> {
  if (left.every((x) => x.return === null)) yield []
  for (const x of left) {
    const after: unknown = left.some((y) => (y.return ?? Infinity) < x.call) ? undefined : model.step(state, x)
    if (after === undefined) continue
    for (const rest of ordersOf(model, left.filter((y) => y !== x), after)) yield [x.client, ...rest]
  }
}

test.each(["register", "cas", "kv", "counter", "set"])(
  "the claim agrees with brute force for model %s",
  long,
  (name) => {
    const model = models[name]!
    let seed = 46_337
    const below = (n: number): number => (seed = seed * 48_271 % 2_147_483_647) % n
    const text = (): string => "pqr"[below(3)]!
    const draws: Readonly<Record<string, () => ReadonlyArray<Call>>> = {
      register: () => [["write", below(4)], ["read", null, below(4)]],
      cas: () => [["write", below(3)], ["cas", [below(3), below(3)], below(2) === 0], ["read", null, below(3)]],
      kv: () => [["put", text()], ["append", text()], ["delete", null], ["get", null, text()], ["get", null, null]],
      counter: () => [["add", 1 + below(2)], ["read", null, below(4)]],
      set: () => [["add", below(2)], ["remove", below(2)], ["read", null, [0, 1].filter(() => below(2) === 0)]]
    }
    const counts = { stale: 0, other: 0 }
    for (let round = 0; round < 1000; round++) {
      // All times differ, so that the first return without an order is unique.
      const history = historyOf(Array.from({ length: 6 }, (_, n): Call => {
        const choices = draws[name]!()
        const [op, value, output = null] = choices[below(choices.length)]!
        return below(8) === 0
          ? [op, value, null, 10 * n, null]
          : [op, value, output, 10 * n, 10 * (n + below(3)) + n + 1]
      }))
      const explanation = explanationOf(model, history)
      if (explanation === undefined) continue
      const { blocked, reason } = explanation
      const read = history[blocked]!
      const early = history.flatMap((x): ReadonlyArray<Operation> => {
        if (x === read) return [{ ...x, call: -1 }]
        if ((x.return ?? Infinity) < read.return!) return [x]
        return x.call > read.return! || model.reads!(x) ? [] : [{ ...x, return: null, output: null }]
      })
      const orders = read.op === "read" || read.op === "get" ? [...ordersOf(model, early, model.init)] : []
      const context = `${reason} in ${JSON.stringify(history)}`
      if (reason.startsWith("a lost write")) {
        // The name "stale" gives way only if a later read still lacks the write, and has one that began afterwards.
        const [, lacked, prover] = /(?:lacks|has) "?(\w)"?.*?(?:client (\d)|writes of it)/.exec(reason)!
        const since = prover === undefined ? -1 : history[Number(prover)]!.return!
        const count = (x: Operation, value: Json): number =>
          JSON.stringify(x.output ?? "").split(String(value)).length - 1
        const isProof = (x: Operation): boolean =>
          x.call >= read.call && count(x, lacked!) <= (prover === undefined ? 1 : 0)
          && history.some((write) => write.call > since && write.value !== null && count(x, write.value) > 0)
        expect(history.some(isProof), context).toBe(true)
        continue
      }
      // A counter's read is called stale only if the other operations have an order.
      if (model.name === "counter" && explanationOf(model, history.filter((x) => x !== read)) !== undefined) {
        expect(reason.startsWith("a stale read"), context).toBe(false)
        counts.other++
        continue
      }
      expect(reason.startsWith("a stale read"), context).toBe(orders.length > 0)
      counts[orders.length > 0 ? "stale" : "other"]++
      if (orders.length === 0) continue
      const named = [...reason.matchAll(/client (\d)/g)].map(([, client]) => history[Number(client)]!)
      const [write, last] = [named[1]!, named.at(-1)!]
      expect(named[0], context).toBe(read)
      expect(reason, context).toContain(`old value ${JSON.stringify(read.output)}, although`)
      expect(reason, context).toContain(`although client ${write.client}'s ${describeCall(write)}`)
      expect(last.return ?? Infinity, context).toBeLessThan(read.call)
      /** The read precedes the write, and the old value is gone from that write up to the last named operation. */
      const bearsOut = (order: ReadonlyArray<number>): boolean => {
        const [from, to] = [order.indexOf(write.client), order.indexOf(last.client)]
        let state: unknown = model.init
        return from > order.indexOf(blocked) && order.slice(0, to + 1).every((client, n) => {
          state = model.step(state, early.find((x) => x.client === client)!)
          return n < from || model.step(state, read) === undefined
        })
      }
      expect(orders.some(bearsOut), context).toBe(true)
      if (reason.includes("completed")) expect(model.reads!(write), context).toBe(false)
    }
    expect(Math.min(counts.stale, counts.other)).toBeGreaterThan(10)
  }
)
