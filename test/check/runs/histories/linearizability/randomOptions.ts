// Compares the procedures, and the whole checker, with brute force under random options.
import { expect } from "vitest"
import { BruteForce } from "../../../../../check/runs/histories/linearizability/bruteForce.ts"
import { campaign } from "../../../../../check/runs/histories/linearizability/campaign.ts"
import { randomHistories } from "../../../../../check/runs/histories/linearizability/randomHistories.ts"
import { vocabularies } from "../../../../../check/runs/histories/linearizability/vocabularies.ts"
import { decideLinearizability } from "../../../../../check/tools/linearizability/check/check.ts"
import { refute } from "../../../tools/linearizability/refute.ts"
import { History } from "../../../../../check/tools/linearizability/history/History.ts"
import type { Operation } from "../../../../../check/tools/linearizability/history/History.ts"
import type { Model } from "../../../../../check/tools/linearizability/history/Model.ts"
import type { Json } from "../../../../../check/tools/linearizability/history/Texts.ts"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"
import { beginningWith } from "../../../../../check/tools/linearizability/models/initialValue.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"

/** Values that the vocabularies write too, prefixes and concatenations of those, and values that nobody writes. */
const values: ReadonlyArray<Json> = [null, "", "a", "ab", "1", "1;", "1;2;", "z", 0, 1, 2, -3, 0.5, [], [1], [2, 1, 1]]

const initialValuesOf = (model: Model): ReadonlyArray<Json> =>
  values.filter((value) => beginningWith(model, value) !== undefined)

export const modelsWithInit = Object.keys(models).filter((name) => initialValuesOf(models[name]!).length > 0)

/** Each procedure alone, on so many histories for each initial value. */
export const compareProcedures = (model: string, histories: number, seed: number): void => {
  for (const [k, init] of initialValuesOf(models[model]!).entries()) {
    const report = campaign({ model, histories, seed: 100 * seed + k, init })
    expect(report.disagreement, `--init ${JSON.stringify(init)}`).toBeUndefined()
    expect(Math.min(report.ok, report.illegal)).toBeGreaterThan(0)
  }
}

/** The checker with its replay and explanations. The history may come from another initial state than the check's. */
export const compareChecker = (name: string, histories: number, seed: number): void => {
  const random = new Random(seed)
  const verdicts = new Set<string>()
  for (let k = 0; k < histories; k++) {
    const model = withRandomStart(name, random)
    const recorded = random.percent(70) ? model : withRandomStart(name, random)
    const made = randomHistories({ ...vocabularies[name]!, model: recorded }, random, 1).operations()
    const operations = withRandomFlags(made, model, random)
    const order = new BruteForce(model).order(History.of(operations), [...operations.keys()])
    const { keys: [key], verdict } = decideLinearizability(operations, model, { timeoutMs: Infinity })
    const context = JSON.stringify({ init: model.init as unknown, operations })
    expect(verdict, context).toBe(order === undefined ? "illegal" : "ok")
    if (key?.verdict === "ok") expect(refute(key.witness, operations, model), context).toBeUndefined()
    verdicts.add(verdict)
  }
  expect(verdicts).toEqual(new Set(["ok", "illegal"]))
}

/** The model with `--init`, or as `{ ...model, init }` in the state that a few operations lead to. */
const withRandomStart = (name: string, random: Random): Model => {
  const { call, model } = vocabularies[name]!
  if (model.from !== undefined && random.percent(60)) return beginningWith(model, random.of(initialValuesOf(model)))!
  let init: unknown = model.init
  for (let steps = random.below(4); steps > 0; steps--) {
    const made = call(init, 0, random, () => 1 + random.below(3), random.below(5))
    init = model.step(init, { ...made, client: 0, key: "", call: 0, return: 0 })
  }
  return { ...model, init }
}

/** Flags reach a procedure only as changes to reads: `--nil` and `--fail` drop results, `--stale-bound` moves calls. */
const withRandomFlags = (operations: ReadonlyArray<Operation>, model: Model, random: Random): Array<Operation> => {
  const [dropped, bound] = [random.of([0, 0, 30]), random.of([0, 0, 3, 3000])]
  return operations.map((x) => {
    if (x.return === null || model.reads?.(x) !== true) return x
    return random.percent(dropped) ? { ...x, return: null, output: null } : { ...x, call: x.call - bound }
  })
}
