/** Reads every written key after a workload, to find the acknowledged commits that the database has lost. */
import { setTimeout as sleep } from "node:timers/promises"
import type { Step } from "./workloads.ts"

/** A write of a committed transaction. `line` is the line of the invocation in the history. */
export interface Write {
  readonly line: number
  readonly key: number
  readonly value: number
}

/** Returns all values that were written to each key, or `undefined` if the database is unavailable. */
export type ReadWritten = (keys: ReadonlyArray<number>) => Promise<ReadonlyArray<ReadonlyArray<number>> | undefined>

const keysPerRead = 64
/** A replica may lag, so a write is lost only if this many reads miss it. */
const rounds = 5
const pauseMs = 500

export class FinalReads {
  readonly #acknowledged = new Map<number, Array<Write>>()
  /** One missing write of each lost commit, by line. */
  readonly lost = new Map<number, Write>()

  /** The keys of a transaction with an unknown outcome are read too, but its writes may be missing. */
  add(line: number, steps: ReadonlyArray<Step>, outcome: "ok" | "info"): void {
    for (const [f, key, value] of steps) {
      if (f === "r") continue
      const acknowledged = this.#acknowledged.getOrInsert(key, [])
      if (outcome === "ok") acknowledged.push({ line, key, value: value as number })
    }
  }

  /** Adds to `lost`. Returns whether all reads succeeded. */
  async run(read: ReadWritten): Promise<boolean> {
    let keys = [...this.#acknowledged.keys()]
    for (let round = 1; round <= rounds && keys.length > 0; round++) {
      if (round > 1) await sleep(pauseMs)
      const missing: Array<Write> = []
      while (keys.length > 0) {
        const batch = keys.splice(0, keysPerRead)
        const written = await read(batch)
        if (written === undefined) return false
        for (const [n, key] of batch.entries()) {
          missing.push(...this.#acknowledged.get(key)!.filter(({ value }) => !written[n]!.includes(value)))
        }
      }
      if (round === rounds) missing.forEach((write) => this.lost.set(write.line, write))
      keys = [...new Set(missing.map(({ key }) => key))]
    }
    return true
  }
}
