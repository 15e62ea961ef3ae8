// The processes of an event history: clients and the nemesis.
import type { ClientNames } from "../../history/History.ts"
import type { Json } from "../../history/Texts.ts"

/** Whether a process is the nemesis, which injects faults and is not a client. */
export const isNemesis = (process: Json): boolean => process === ":nemesis" || process === "nemesis"

/** The name of a process that the history does not name. */
export const UNNAMED = "(unnamed)"

/** Numbers the processes. A numbered process keeps its number; a named process gets the next free one. */
export class Clients {
  /** By name; and by number, where a name had got that already. */
  readonly #numbers = new Map<Json, number>()
  readonly #names = new Map<number, string | number>()
  #next = 0

  /** `undefined`: this is neither a number nor a name. */
  numberOf(process: Json): number | undefined {
    if (typeof process === "string") {
      if (process === "" || process === ":") return undefined
      return /^\d{1,9}$/.test(process) ? this.numberOf(Number(process)) : this.#newNumber(process)
    }
    if (typeof process !== "number" || !Number.isInteger(process)) return undefined
    if (this.#names.size > 0 && this.#names.has(process)) return this.#newNumber(process)
    if (process >= this.#next) this.#next = process + 1
    return process
  }

  /** The number of a process, or the reason why it has none. All events without a process are those of one client. */
  clientOf(process: Json): number | string {
    const client = this.numberOf(process ?? UNNAMED)
    if (client === undefined) return `process ${JSON.stringify(process)} is neither an integer nor a name`
    return (client | 0) === client ? client : `process ${JSON.stringify(process)} is beyond 2^31`
  }

  /** The processes that are not called by their numbers. */
  get names(): ClientNames {
    return this.#names
  }

  /** The number of a new process with this name. */
  another(name: string | number): number {
    this.#names.set(this.#next, name)
    return this.#next++
  }

  #newNumber(process: string | number): number {
    if (!this.#numbers.has(process)) this.#numbers.set(process, this.another(process))
    return this.#numbers.get(process)!
  }
}
