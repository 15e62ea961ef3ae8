/** Generates random histories of transactions. */
import type { MicroOperation, Transaction } from "../../../tools/transactions/input/Transaction.ts"
import type { Workload } from "../../../tools/transactions/history/Transactions.ts"
import type { Random } from "../../../tools/support/Random.ts"

/** Where transactions read from: the state before them, one earlier state, any earlier state each time, or anything. */
const manners = ["serially", "snapshots", "loosely", "wildly"] as const

type State = Readonly<Record<string, ReadonlyArray<number>>>

export interface Variant {
  /** The initial value of registers. */
  readonly init?: number | null
  /** Some writes repeat an earlier value, or the initial one. */
  readonly repeats?: boolean
  /** The clock is coarse, an abort has no return, and a client goes on after an unknown outcome. */
  readonly casual?: boolean
}

/** A few transactions, executed serially by a database that keeps only some of its guarantees. */
export const randomTransactions = (
  random: Random,
  workload: Workload,
  count: number = 3 + random.below(3),
  { casual = false, init = null, repeats = false }: Variant = {}
): ReadonlyArray<Transaction> => {
  const keys = ["x", "y", "z"].slice(0, 1 + random.below(3))
  const manner = random.of(manners)
  const spread = random.below(6)
  const tick = casual ? random.of([20, 40, 1000]) : 1
  let states: ReadonlyArray<State> = [{}]
  let written = 0
  /** What aborted transactions wrote: some try once more. */
  const failed: Array<number> = []
  const last = new Map<number, number>()

  return Array.from({ length: count }, (_, n): Transaction => {
    const snapshot = manner === "snapshots" && random.percent(60) ? random.of(states) : states.at(-1)!
    let own: State = {}
    const operations = Array.from({ length: 1 + random.below(4) }, (): MicroOperation => {
      const key = random.of(keys)
      if (random.percent(50)) {
        const isRetry = failed.length > 0 && random.percent(70)
        const value = isRetry ? failed.pop()! : repeats && random.percent(30) ? random.below(written + 1) : ++written
        const before = workload === "append" ? (own[key] ?? states.at(-1)![key] ?? []) : []
        own = { ...own, [key]: [...before, value] }
        return [workload === "append" ? "append" : "w", key, value]
      }
      const state = manner === "loosely" || manner === "wildly" ? random.of(states) : snapshot
      let seen = own[key] ?? state[key] ?? []
      if (manner === "wildly" && random.percent(15)) seen = seen.slice(random.below(2), seen.length - random.below(2))
      return ["r", key, workload === "append" ? seen : seen.at(-1) ?? init]
    })
    const outcome = random.below(100)
    const [isAborted, isOpen] = [outcome < 8, outcome >= 8 && outcome < 22]
    if (isAborted) failed.push(...operations.flatMap(([name, , value]) => (name === "r" ? [] : [value as number])))
    // Somebody appended between two elements of others, or between his own and theirs.
    const torn = manner === "wildly" && random.percent(20) ? keys.filter((key) => (own[key]?.length ?? 0) > 1) : []
    for (const key of torn) own = { ...own, [key]: [...own[key]!.slice(0, -2), own[key]!.at(-1)!, own[key]!.at(-2)!] }
    if (isAborted || isOpen ? random.percent(isAborted ? 10 : 50) : true)
      states = [...states, { ...states.at(-1)!, ...own }]
    const call = Math.floor((10 * n - 10 * random.below(spread + 1)) / tick)
    const returned = Math.floor((10 * n + 1 + 10 * random.below(spread + 1)) / tick)
    const end = isOpen || (isAborted && casual) ? null : returned
    const free = [0, 1, 2].find((client) => (last.get(client) ?? -Infinity) <= call) ?? 3 + n
    last.set(free, end ?? (casual ? call : Infinity))
    return { client: free, operations, call, return: end, ...(isAborted ? { aborted: true } : {}) }
  })
}
