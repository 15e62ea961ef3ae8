// Goal: every specialized procedure is needed. Method: for each, a history that the checker decides, and that the
// fallback search does not decide with the same work.
import { afterEach, expect, test, vi } from "vitest"
import { simulate } from "../../../../../check/runs/histories/objects/simulate.ts"
import { checkLinearizable, History } from "../../../../../entries/linearizability.ts"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"
import type { Model, Operation } from "../../../../../entries/linearizability.ts"
import { ownProcedures } from "../../../../../check/tools/linearizability/models/derivedModels.ts"
import { kvCells } from "../../../../../check/tools/linearizability/models/kv.ts"
import { ownedLockCells } from "../../../../../check/tools/linearizability/models/lock.ts"
import { registerCells } from "../../../../../check/tools/linearizability/models/register.ts"
import type { Cells } from "../../../../../check/tools/linearizability/procedures/Cell.ts"
import { reader } from "../../../../../check/tools/linearizability/procedures/cells.ts"
import { depthFirstSteps } from "../../../../../check/tools/linearizability/procedures/depth.ts"
import { Machine } from "../../../../../check/tools/linearizability/procedures/machine.ts"
import { breadthFirst, general, race } from "../../../../../check/tools/linearizability/procedures/race.ts"
import { search } from "../../../../../check/tools/linearizability/procedures/search.ts"
import { workDone } from "../../../../../check/tools/linearizability/procedures/work.ts"
import { longHistory } from "./longHistory.ts"
import type { Settings } from "./longHistory.ts"

type Fallback = NonNullable<Model["procedure"]>

const depthOnly: Fallback = (history, model) => (part, budget) => {
  const machine = new Machine(model)
  return race(0, depthFirstSteps(part, machine.kindsOf(history, part), machine, budget.bytes), [], budget)
}

const breadthOnly: Fallback = (history, model) => (part, budget) =>
  race(0, breadthFirst(history, part, model, budget.bytes), [], budget)

const searchOnly = (compile: (history: History) => Cells): Fallback => (history) => (part, budget) => {
  const cells = compile(history)
  return race(0, search(cells)(reader(cells)(part), budget.bytes), [], budget)
}

afterEach(() => void vi.restoreAllMocks())

/** The clock follows the work of the searches. One tick is 4,096 steps of the search of cells. */
const verdicts = (operations: Iterable<Operation>, model: Model, fallback: Fallback, ticks: number): string => {
  const history = History.of([...operations])
  vi.spyOn(performance, "now").mockImplementation(() => workDone() / 2 ** 15)
  ownProcedures.add(fallback).add(model.procedure)
  return [model, { ...model, procedure: fallback }]
    .map((one) => checkLinearizable(history, one, { explanations: false, timeoutMs: ticks }).verdict).join(", ")
}

test.each<[string, Omit<Settings, "operations">]>([
  ["counting", { model: "counter", clients: 100, style: 1, lost: 2 }],
  ["fencing", { model: "fenced-lock", clients: 100, style: 2 }],
  ["fifo", { model: "queue", clients: 20 }],
  ["unorderedQueue", { model: "unordered-queue", clients: 50 }],
  ["numbered", { model: "shard", clients: 30 }],
  ["search", { model: "cas", clients: 50, values: 5 }],
  ["versionChain", { model: "versioned-kv", clients: 100, style: 4, lost: 5 }]
])("%s refutes a history that the general search does not", (_, settings) => {
  const history = longHistory({ ...settings, operations: 200, faulty: true })
  expect(verdicts(history, models[settings.model]!, general, 60)).toBe("illegal, unknown")
})

test.each<[string, Pick<Operation, "op" | "value" | "output">]>([
  ["growOnly", { op: "read", value: null, output: [] }],
  ["elementwise", { op: "contains", value: 0, output: false }]
])("%s finds a lost element that the general search does not", (engine, read) => {
  const common = { key: "", call: 0, return: 1, output: null }
  const adds = Array.from({ length: 30 }, (_, client) => ({ ...common, client, op: "add", value: client }))
  const removal = engine === "growOnly" ? [] : [{ ...common, client: 30, op: "remove", value: 1 }]
  const history = [...adds, ...removal, { ...common, ...read, client: 0, call: 2, return: 3 }]
  expect(verdicts(history, models["set"]!, general, 60)).toBe("illegal, unknown")
})

test("holders refutes a contended lock that the search of cells does not", () => {
  const history = simulate({ model: "lock", ops: 3000, clients: 200, fault: "twoowners", at: 0.9 })
  expect(verdicts(history, models["lock"]!, searchOnly(ownedLockCells), 10)).toBe("illegal, unknown")
})

test("distinct finds a stale read that the search of cells does not", () => {
  const history = simulate({ model: "register", ops: 3000, clients: 200, fault: "stale", at: 0.9 })
  expect(verdicts(history, models["register"]!, searchOnly(registerCells), 10)).toBe("illegal, unknown")
})

test("appends finds swapped appends that the search of cells does not", () => {
  const history = simulate({ model: "append", ops: 3000, clients: 200, timeout: 0.05, fault: "swap", at: 0.9 })
  expect(verdicts(history, models["kv-empty"]!, searchOnly((all) => kvCells(all, "")), 10)).toBe("illegal, unknown")
})

test("locally finds a late fault that the search of cells does not", () => {
  const history = simulate({ model: "cas", ops: 1000, clients: 30, values: 5, fault: "tail" })
  expect(verdicts(history, models["cas"]!, searchOnly(registerCells), 60)).toBe("illegal, unknown")
})

test("the general search needs breadth to refute a history, and depth to find an order", () => {
  const model = { ...models["cas"]!, procedure: general }
  const wrong = simulate({ model: "register", ops: 300, clients: 30, values: 5, fault: "tail" })
  expect(verdicts(wrong, model, depthOnly, 200)).toBe("illegal, unknown")
  const common = { key: "", op: "enq", call: 0, return: 1, output: null }
  const right = Array.from({ length: 20 }, (_, client) => ({ ...common, client, value: client }))
  expect(verdicts(right, { ...models["queue"]!, procedure: general }, breadthOnly, 10)).toBe("ok, unknown")
})
