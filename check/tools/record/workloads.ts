/** Random transactions for Elle's two workloads. Each value is written only once. */
import type { Random } from "../support/Random.ts"

export const workloads = ["list-append", "rw-register"] as const
export type Workload = (typeof workloads)[number]

/** The value of a read is `null` before the read, and for a key that was never written. */
export type Step = readonly [f: "r" | "append" | "w", key: number, value: number | ReadonlyArray<number> | null]

/** The read of a key to which these values were written. */
export const readOf = (workload: Workload, key: number, written: ReadonlyArray<number>): Step => {
  const value = workload === "list-append" ? written : written.at(-1)!
  return ["r", key, written.length === 0 ? null : value]
}

/** Few keys are in use at a time, so that transactions conflict. */
const activeKeys = 8
/** A new key replaces one that has had this many writes, so that lists stay short. */
const writesPerKey = 24
const mostSteps = 4
/** The percentage of reads that go to a replaced key, to observe its last writes. */
const lateReads = 10

/** Returns a function that generates the next transaction. */
export const transactionsOf = (workload: Workload, random: Random): () => ReadonlyArray<Step> => {
  const write = workload === "list-append" ? "append" : "w"
  const slots = Array.from({ length: activeKeys }, (_, first) => ({ first, writes: 0 }))
  let values = 0
  const keyOf = ({ first, writes }: (typeof slots)[number]): number =>
    first + activeKeys * Math.floor(writes / writesPerKey)
  const nextStep = (): Step => {
    const slot = random.of(slots)
    const key = keyOf(slot)
    if (random.percent(50)) return ["r", key >= activeKeys && random.percent(lateReads) ? key - activeKeys : key, null]
    slot.writes++
    return [write, key, ++values]
  }
  return () => {
    const steps = Array.from({ length: 1 + random.below(mostSteps) }, nextStep)
    // Writes take their locks in the order of the keys: a deadlock would stall most clients until its detection.
    const writes = steps.filter(([f]) => f !== "r").sort((a, b) => a[1] - b[1])
    return steps.map((step) => step[0] === "r" ? step : writes.shift()!)
  }
}
