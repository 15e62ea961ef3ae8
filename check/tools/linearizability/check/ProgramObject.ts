import type { Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"
import { KeyOrderWatch, reversed } from "../models/KeyOrderWatch.ts"
import { bytesOf } from "./bytesOf.ts"
import type { Limits, OnlineKeyResult, Violation } from "./online.ts"
import { OnlineObject } from "./OnlineObject.ts"

type Event = (object: OnlineObject) => Violation | undefined

/** A `ProgramObject` can check its events again until it has had so many. */
const REPLAYABLE = 10_000

/**
 * An object whose model may see the order of keys. Once a call has another result on reversed keys, a new search checks
 * all events again. If they are too many or too large to remember, the object is given up as soon as its search is invalid.
 */
export class ProgramObject {
  readonly #limits: Limits
  readonly #watch: KeyOrderWatch
  readonly #begin: () => OnlineObject
  #object: OnlineObject
  #past: Array<Event> | undefined = []
  #pastBytes = 0

  constructor(key: string, model: Model, limits: Limits) {
    this.#limits = limits
    // The test runs on each step, also without a violation, so it tries only one order.
    this.#watch = new KeyOrderWatch(model, [reversed])
    this.#begin = () => new OnlineObject(key, this.#watch.reordering(), limits)
    this.#object = this.#begin()
  }

  get hasEnded(): boolean {
    return this.#object.hasEnded
  }

  get bytes(): number {
    return this.#object.bytes + (this.#past === undefined ? 0 : this.#pastBytes)
  }

  result(): OnlineKeyResult {
    const result = this.#object.result()
    return result.verdict === "unknown" ? { ...result, ...this.#watch.remedy } : result
  }

  invoke(x: Operation): number {
    const i = this.#object.result().operations
    this.#take((object) => void object.invoke(x), x.value)
    return i
  }

  complete(i: number, time: number, output: Json | undefined): Violation | undefined {
    return this.#take((object) => object.complete(i, time, output), output)
  }

  unknown(i: number): void {
    this.#take((object) => void object.unknown(i))
  }

  fail(i: number): Violation | undefined {
    return this.#take((object) => object.fail(i))
  }

  /** `held` is the value that the event keeps in memory. */
  #take(event: Event, held?: Json): Violation | undefined {
    if (this.#object.hasEnded) return event(this.#object)
    let violation = event(this.#object)
    const past = this.#past
    if (past === undefined) return this.#watch.isInvalid ? void this.#object.giveUp("memory") : violation
    past.push(event)
    this.#pastBytes += 300 + bytesOf(held)
    while (this.#watch.isSeen) {
      this.#watch.restart()
      this.#object = this.#begin()
      violation = past.map((each) => each(this.#object)).find((found) => found !== undefined)
    }
    const isNeeded = !this.#watch.isExact && !this.#object.hasEnded
    if (!isNeeded || past.length >= REPLAYABLE || this.bytes > this.#limits.memoryBytes) this.#past = undefined
    return violation
  }
}
