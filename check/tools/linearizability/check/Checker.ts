// Decides the objects of a history one by one, within a budget, and replays each order that a search finds.
import { ValueLabels } from "../../pages/ValueLabels.ts"
import type { Refutation } from "../explain/blocked.ts"
import type { Violation } from "../explain/explainAll.ts"
import { describeState } from "../history/describe.ts"
import { show } from "../history/History.ts"
import type { History, Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { partMaker } from "../history/parts.ts"
import type { Objects } from "../history/parts.ts"
import { OPEN } from "../history/Procedure.ts"
import type { Budget, Found, Part, Procedure } from "../history/Procedure.ts"
import { historyFor } from "../history/programs.ts"
import { withLabels } from "../history/reportLabels.ts"
import { uint8s } from "../history/scratch.ts"
import { withoutBorrowed } from "../models/derivedModels.ts"
import { KeyOrderWatch, maySeeKeyOrder, withKeyOrder } from "../models/KeyOrderWatch.ts"
import { hasCustomStep, isOwn } from "../models/validateModel.ts"
import { general } from "../procedures/race.ts"
import { shortSearch } from "../procedures/shortSearch.ts"
import { clearBudget, isExhausted, workDone } from "../procedures/work.ts"

/** What was found out about each object: an order of rows; that there is none; or which budget was used up. */
export type Decided = Int32Array | Refuted | { readonly reason: "time" | "memory"; readonly note?: string }

/** A refutation, which may come from the search with all keys in their recorded order. */
export type Refuted = Refutation & { readonly isAsRecorded?: true }

/** A watch, its first model, and the procedure for that model. */
interface SharedSearch {
  readonly watch: KeyOrderWatch
  readonly model: Model
  readonly procedure: Procedure
}

/** Decides the objects of one history. */
export class Checker {
  readonly objects: Objects
  readonly #history: History
  readonly #model: Model
  readonly #procedure: Procedure
  readonly #maySeeKeyOrder: boolean
  /** The watches of the objects that may need another round, or an explanation. */
  readonly #watches = new Map<number, KeyOrderWatch>()
  /** Objects share one watch and the cached steps of its first search, until an object needs more than that search. */
  #shared: SharedSearch | undefined
  /** The latest result whose order has passed its replay. */
  #replayed: Found | undefined
  readonly #part: (object: number) => Part
  #asRecorded: Checker | undefined

  constructor(history: History, given: Model, objects: Objects) {
    clearBudget()
    const model = withoutBorrowed(given)
    this.objects = objects
    this.#history = historyFor(history, model)
    this.#model = model
    this.#maySeeKeyOrder = model.procedure === undefined && maySeeKeyOrder(model)
    this.#procedure = model.procedure?.(history, model) ?? general(this.#history, model)
    this.#part = partMaker(history, objects)
  }

  /**
   * Decides some objects; the answer is by number of the object. It goes in rounds, each with more time than the last, so
   * that one hard object does not eat the time of the others.
   */
  decide(objects: Iterable<number>, budget: Budget): Array<Decided> {
    const decided: Array<Decided> = []
    let open = [...objects]
    for (let slice = 50; open.length > 0; slice *= 4) {
      const hard: Array<number> = []
      for (const o of open) {
        const deadline = open.length === 1 ? budget.deadline : Math.min(budget.deadline, performance.now() + slice)
        const answer = this.#decideOne(o, { ...budget, deadline })
        decided[o] = answer
        if ("reason" in answer && answer.reason === "time" && deadline < budget.deadline) hard.push(o)
      }
      open = hard
    }
    return decided
  }

  #decideOne(object: number, budget: Budget): Decided {
    const part = this.#part(object)
    const start = workDone()
    const found = this.#search(object, part, budget)
    if (found.verdict === "unknown") return { reason: found.reason, ...this.#watches.get(object)?.remedy }
    if (found.verdict === "illegal") {
      const refutation = { stuck: found.stuck, work: workDone() - start }
      if (!this.#mayNeedRecordedOrder(part)) return refutation
      const again = this.#inRecordedOrder().#decideOne(object, budget)
      if (!("stuck" in again)) return again
      // The search that got stuck first may have refused a correct call.
      const reach = ({ stuck }: Refutation): number => (stuck === undefined ? -1 : part.returns[stuck]!)
      return reach(again) > reach(refutation) ? { ...again, isAsRecorded: true } : refutation
    }
    const fault = found === this.#replayed ? undefined : this.#fault(part, found.order)
    if (fault !== undefined)
      throw new Error(
        `the linearizability checker is wrong${
          isOwn(this.#model) ? `, or model ${this.#model.name} is not pure` : ""
        }: ${fault}`
      )
    const witness = new Int32Array(found.order.length)
    for (let k = 0; k < witness.length; k++) witness[k] = part.rows[found.order[k]!]!
    return witness
  }

  #inRecordedOrder(): Checker {
    return (this.#asRecorded ??= new Checker(this.#history.asRecorded(), this.#model, this.objects))
  }

  /** Equal values share the order of keys of the first one, which a `step` that compares JSON texts may refuse. */
  #mayNeedRecordedOrder({ rows }: Part): boolean {
    const { reordered, reorderedOutputs } = this.#history
    return hasCustomStep(this.#model) && rows.some((row) => reordered.has(row) || reorderedOutputs.has(row))
  }

  #search(object: number, part: Part, budget: Budget): Found {
    if (!this.#maySeeKeyOrder) return this.#procedure(part, budget)
    const shared = this.#shared ??= this.#newShared()
    const watch = this.#watches.get(object) ?? shared.watch
    const search = (model: Model): Found =>
      (model === shared.model ? shared.procedure : general(this.#history, model))(part, budget)
    const found = watch.decide(search, (each) => {
      if (each.verdict === "ok" && this.#fault(part, each.order, watch.replaying) === undefined) this.#replayed = each
      return each === this.#replayed
    })
    if (found.verdict !== "ok" || watch.merging() !== shared.model) this.#shared = undefined
    if (found.verdict !== "ok") this.#watches.set(object, watch)
    if (found.verdict !== "illegal" || !watch.hasMerged) return found
    // A few other orders can miss a dependence on the order, so the exact search gets a short try, which must end in time.
    const again = shortSearch(this.#history, withKeyOrder(this.#model), part, budget)
    return again.verdict === "ok" || (again.verdict === "unknown" && isExhausted(budget)) ? again : found
  }

  #newShared(): SharedSearch {
    const watch = new KeyOrderWatch(this.#model)
    const model = watch.merging()
    return { watch, model, procedure: general(this.#history, model) }
  }

  /** What the explanation of an illegal object starts from. */
  violationOf(object: number, { isAsRecorded, ...refutation }: Refuted, budget: Budget): Violation {
    if (isAsRecorded === true) return this.#inRecordedOrder().violationOf(object, refutation, budget)
    const watch = this.#maySeeKeyOrder ? this.#watches.get(object) ?? new KeyOrderWatch(this.#model) : undefined
    const part = this.#part(object)
    const test = (each: Model): Found =>
      hasCustomStep(this.#model)
        ? shortSearch(this.#history, each, part, budget)
        : general(this.#history, each)(part, budget)
    const model = watch?.explaining(test) ?? this.#model
    const procedure = (): Procedure => (watch === undefined ? this.#procedure : general(this.#history, model))
    return { history: this.#history, given: this.#model, model, procedure, part: () => this.#part(object), refutation }
  }

  /** Why `order` is no linearization of `part`, or `undefined` when it is one. Shares nothing with how it was found. */
  #fault(part: Part, order: Int32Array, model: Model = this.#model): string | undefined {
    const { calls, returns, rows } = part
    const operation = (i: number) => this.#history.operation(rows[i]!)
    const placed = uint8s(rows.length)
    let latestCall = -1
    for (const i of order) {
      if (placed[i] === 1) return `${show(operation(i))} is placed twice`
      placed[i] = 1
      if (returns[i]! < latestCall) return `${show(operation(i))} comes after an operation called when it had returned`
      if (calls[i]! > latestCall) latestCall = calls[i]!
    }
    for (let i = 0; i < rows.length; i++) {
      if (placed[i] === 0 && returns[i] !== OPEN) return `${show(operation(i))} is missing`
    }
    if (this.#procedure.replay === undefined) return refuteByModel(model, order, operation)
    const wrong = this.#procedure.replay(part, order)
    return wrong === undefined ? undefined : `${show(operation(wrong))} is not allowed where it stands`
  }
}

/** Why the model does not allow the operations of one object in this order; `undefined` if it does. */
export const refuteByModel = (
  model: Model,
  order: ArrayLike<number>,
  operation: (i: number) => Operation
): string | undefined => {
  let state: unknown = model.init
  for (let k = 0; k < order.length; k++) {
    const x = operation(order[k]!)
    const after: unknown = model.step(state, x)
    if (after === undefined)
      return `${show(x)} is not allowed in state ${withLabels(new ValueLabels(), () => describeState(model, state))}`
    state = after
  }
  return undefined
}
