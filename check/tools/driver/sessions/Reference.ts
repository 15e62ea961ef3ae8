/** What a correct store makes of the committed log, and the rules for a server's values and replies. */
import type { Call } from "../service/Calls.ts"
import { operationText, quote, valueAfter } from "../service/Client.ts"
import type { Breach } from "../service/Fault.ts"
import { keys } from "./Store.ts"

type Data = Readonly<Record<string, string>>

/** The entry that a server is applying. A no-op has no call. */
export interface Applying {
  readonly index: number
  readonly call: Call | undefined
}

export class Reference {
  /** By index, from 0. */
  readonly #states: Array<Data> = [Object.fromEntries(keys.map((key) => [key, ""]))]
  readonly #firstCopies = new Map<Call, number>()

  get committed(): number {
    return this.#states.length - 1
  }

  /** The index at which a call has taken effect. */
  indexOf(call: Call | undefined): number | undefined {
    return call && this.#firstCopies.get(call)
  }

  valueAt(index: number, key: string): string {
    return this.#states[index]![key]!
  }

  /** Only the first server that applies an index extends the log. */
  add({ call, index }: Applying): void {
    if (index <= this.committed) return
    const data = this.#states.at(-1)!
    if (call === undefined || this.#firstCopies.has(call)) return void this.#states.push(data)
    const { operation } = call
    this.#firstCopies.set(call, index)
    this.#states.push({ ...data, [operation.key]: valueAfter(data[operation.key]!, operation) })
  }

  /** Judges the values of a server that has the entries up to `index`. */
  judgeValues(values: ReadonlyArray<unknown>, index: number, applying: Applying | undefined): Breach | undefined {
    const key = keys.find((it, n) => values[n] !== this.valueAt(index, it))
    if (key === undefined) return undefined
    const wrong = `${key} is ${quote(values[keys.indexOf(key)])}, and must be ${quote(this.valueAt(index, key))}`
    if (applying === undefined)
      return { text: `leaves a wrong value: ${wrong} after entry ${index}`, section: "arrival" }
    const first = this.indexOf(applying.call) ?? index
    return first < index
      ? {
        text: `executes entry ${index}, a copy of entry ${first}: ${wrong}`,
        section: "sessions",
        symptom: "executedTwice"
      }
      : { text: `does not execute entry ${index} as it is written: ${wrong}`, section: "sessions" }
  }

  /** Judges a result for a call that is in progress. A get may return any value that its key has had meanwhile. */
  judgeResult(call: Call, value: unknown, applying: Applying | undefined): Breach | undefined {
    const { committed, operation: { key, op } } = call
    const index = this.indexOf(call)
    const right = index === undefined ? undefined : this.valueAt(index, key)
    const isRight = op === "get"
      ? this.#states.slice(committed).some((data) => data[key] === value)
      : right !== undefined && value === right
    if (isRight) return undefined
    const replies = `replies ${quote(value)} to c${call.client}'s ${operationText(call.operation)}`
    if (applying !== undefined && applying.call !== call) {
      return { text: `${replies}, although entry ${applying.index} holds another command`, section: "matching" }
    }
    if (index === undefined) {
      return op === "get"
        ? {
          text: `${replies} without the log, although ${key} was ${
            quote(this.valueAt(committed, key))
          } before the call`,
          section: "reads"
        }
        : { text: `${replies}, which is not committed`, section: "matching" }
    }
    const advice = applying?.index === index ? "" : ": a retry gets the saved reply"
    return { text: `${replies}, whose result at entry ${index} is ${quote(right)}${advice}`, section: "sessions" }
  }
}
