// Collects the start and commit timestamps of transactions, which may exceed 2^53, and ranks them.
import type { Event } from "../../linearizability/files/formats/events.ts"
import type { Json } from "../../linearizability/history/Texts.ts"
import type { Timestamps } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

type Stamp = number | bigint

/** A number, or the digits of one; `undefined` for anything else. */
const stampOf = (value: Json | undefined): Stamp | undefined => {
  if (typeof value !== "string") return typeof value === "number" ? value : undefined
  if (!/^-?\d+(?:\.\d+)?$/.test(value)) return undefined
  return value.includes(".") || Number.isSafeInteger(Number(value)) ? Number(value) : BigInt(value)
}

export class TimestampRanks {
  readonly #starts = new Map<number, Stamp>()
  readonly #commits = new Map<number, Stamp>()
  #unreadable = 0

  /** How many timestamps were no numbers. */
  get unreadable(): number {
    return this.#unreadable
  }

  /** Takes the timestamps that an event of the transaction has. */
  add(transaction: number, { commitTs, startTs }: Event): void {
    this.#add(this.#starts, transaction, startTs)
    this.#add(this.#commits, transaction, commitTs)
  }

  #add(stamps: Map<number, Stamp>, transaction: number, value: Json | undefined): void {
    if (value === undefined || value === null) return
    const stamp = stampOf(value)
    if (stamp === undefined) this.#unreadable++
    else stamps.set(transaction, stamp)
  }

  /** The ranks for a history of `length` transactions; `undefined` if it has no timestamps. */
  ranks(length: number): Timestamps | undefined {
    const all = [...new Set([...this.#starts.values(), ...this.#commits.values()])]
    if (all.length === 0) return undefined
    const ranks = new Map(all.sort((a, b) => (a < b ? -1 : 1)).map((stamp, rank) => [stamp, rank]))
    const ranked = (stamps: ReadonlyMap<number, Stamp>): Int32Array => {
      const column = new Int32Array(length).fill(NONE)
      for (const [transaction, stamp] of stamps) column[transaction] = ranks.get(stamp)!
      return column
    }
    return { starts: ranked(this.#starts), commits: ranked(this.#commits) }
  }
}
