// Checks that events are in the order of their times.
import type { Json } from "../../history/Texts.ts"
import { isFinerThanMillisecond, timeOf } from "../../history/timeOf.ts"
import type { Event } from "./events.ts"

/** A date may be tagged `#inst`. The order of events needs no microseconds. */
const timeIn = (time: Json): number => {
  if (typeof time === "number") return time
  if (typeof time === "string") return isFinerThanMillisecond(time) ? Date.parse(time) : Number(timeOf(time))
  return typeof time === "object" && time !== null && "#inst" in time ? timeIn(time["#inst"]!) : NaN
}

export class TimeOrder {
  #first = Infinity
  #latest = -Infinity
  /** The largest step back in time, its line, and whether that event has an index. */
  #back = 0
  #line = 0
  #hasIndex = false
  #unreadable: number | undefined

  add({ index = null, time: written = null }: Event, line: number): void {
    if (written === null) return
    const time = timeIn(written)
    if (Number.isNaN(time)) {
      this.#unreadable ??= line
      return
    }
    this.#first = Math.min(this.#first, time)
    this.#latest = Math.max(this.#latest, time)
    if (this.#latest - time <= this.#back) return
    this.#back = this.#latest - time
    this.#line = line
    this.#hasIndex = index !== null
  }

  /** Clients take their times shortly before or after their events are written, so small steps back are normal. */
  get #isFar(): boolean {
    return this.#back > 0 && this.#back > (this.#latest - this.#first) / 10
  }

  /** The reason to refuse the history, if events without an index are far from their places. */
  disorder(): { readonly line: number; readonly reason: string } | undefined {
    if (!this.#isFar || this.#hasIndex) return undefined
    const rule = "events must be in the order in which they happened, or have an index"
    return { line: this.#line, reason: `the time goes back by ${this.#back}: ${rule}` }
  }

  /** Names the times that were not honoured. */
  notes(): ReadonlyArray<string> {
    const order = `the order of the ${this.#hasIndex ? "indices" : "events"} counts`
    const isSaid = this.#hasIndex ? this.#isFar : this.#back > 0
    return [
      ...(isSaid ? [`line ${this.#line}: the time goes back by ${this.#back}; ${order}`] : []),
      ...(this.#unreadable === undefined ? [] : [`line ${this.#unreadable}: the time is no number or date; ${order}`])
    ]
  }
}
