// Goal: the isolation checker answers for sequential consistency only where both mean the same. Method: small random
// histories, on which it and the search are compared with the definition.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { checkSequential, History } from "../../../../entries/linearizability.ts"
import { models } from "../../../../check/tools/linearizability/models/index.ts"
import type { Json, Model, Operation } from "../../../../entries/linearizability.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { decideSequential } from "../../../../check/tools/transactions/sequentialConsistency.ts"
import { defaults, verifyHistories } from "../../../../cli/common/verifying.ts"
import type { VerifyFlags } from "../../../../cli/common/verifying.ts"
import { long } from "../../../support/long.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

/** Tries every order. `left` is sorted by call. */
const hasOrder = (model: Model, left: ReadonlyArray<Operation>, states: Readonly<Record<string, unknown>>): boolean =>
  left.every((x) => x.return === null && x.applied !== true) || left.some((x, i) => {
    const mustWait = left.slice(0, i).some((y) => y.client === x.client && (y.return ?? Infinity) <= x.call)
    const after: unknown = mustWait ? undefined : model.step(states[x.key] ?? model.init, x)
    return after !== undefined && hasOrder(model, left.toSpliced(i, 1), { ...states, [x.key]: after })
  })

/** A few operations overlap their client's next, fail, time out, or repeat a value. */
const randomHistory = (random: Random, model: Model): ReadonlyArray<Operation> => {
  const isMap = model.name.startsWith("kv")
  const clock = [0, 0, 0]
  const values: Record<string, Array<Json>> = { x: [JSON.parse(model.init)], y: [JSON.parse(model.init)] }
  const calls = Array.from({ length: 4 + random.below(5) }, (_, n): Operation => {
    const [client, key] = [random.below(3), random.of(["x", "y"])]
    const call = clock[client]! + random.below(2)
    const x = { client, key, call, return: call + random.below(3), value: null, output: null }
    clock[client] = random.percent(95) ? x.return : call
    if (random.percent(55)) return { ...x, op: isMap ? "get" : "read" }
    const value = random.percent(5)
      ? random.of(values[key]!) ?? "v"
      : isMap
      ? `v${n}`
      : random.of<Json>([n, [n], `${n}`])
    const from = random.of(values[key]!)
    values[key]!.push(value)
    if (model.name === "register" || random.percent(75)) return { ...x, op: isMap ? "put" : "write", value }
    return { ...x, op: "cas", value: [from, value], output: random.percent(90) }
  })
  return calls.map((x): Operation => {
    if (random.percent(10))
      return { ...x, return: null, output: null, ...random.of([{}, {}, { applied: true }, { applied: false }]) }
    return x.value === null ? { ...x, output: random.of(values[x.key]!) } : x
  }).sort((x, y) => x.call - y.call)
}

test.each<readonly [string, Model]>([
  ...["register", "cas", "kv", "kv-empty"].map((name) => [name, models[name]!] as const),
  ["cas that begins with 1", models["cas"]!.from!(1)!]
])("both checkers agree with the definition for model %s", long, (_, model) => {
  const random = new Random(11)
  const counts = { ok: 0, illegal: 0, declined: 0 }
  for (let round = 0; round < 400; round++) {
    const history = randomHistory(random, model)
    const expected = hasOrder(model, history.filter((x) => x.applied !== false), {}) ? "ok" : "illegal"
    const found = decideSequential(History.of(history), model)?.verdict
    counts[found ?? "declined"]++
    expect([found ?? expected, checkSequential(history, model).verdict], JSON.stringify(history)).toEqual([
      expected,
      expected
    ])
  }
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(30)
})

test("verify finds a read that goes back among 300 operations", async () => {
  const random = new Random(1)
  const writes = Array.from(
    { length: 298 },
    (_, n) => ({ client: random.below(8), op: "write", key: `k${n % 3}`, value: n })
  )
  const reads = [3, 0].map((output) => ({ client: 9, op: "read", key: "k0", output }))
  const calls = [...writes.map((x) => (x.value <= 3 ? { ...x, client: 8 } : x)), ...reads]
  const file = join(temporaryDirectory(), "history.jsonl")
  writeFileSync(file, calls.map((x, n) => JSON.stringify({ ...x, call: n, return: n + 1 })).join("\n"))
  const flags = { ...defaults, level: undefined, consistency: "sequential", timeout: 60, memory: 64, paths: [file] }
  const { only } = await verifyHistories(flags as unknown as VerifyFlags, new AbortController().signal)
  expect(only).toMatchObject({ promise: "sequential consistency", verdict: "illegal" })
  expect(only!.bad[0]!.reason).toContain("client 9's read() -> 0 on k0 (line 300)")
})
