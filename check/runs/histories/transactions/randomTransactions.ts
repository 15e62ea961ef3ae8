/** Generates random histories of transactions. */
import type { MicroOperation, Transaction } from "../../../tools/transactions/input/Transaction.ts"
import type { Workload } from "../../../tools/transactions/history/Transactions.ts"
import type { Random } from "../../../tools/support/Random.ts"

/** Where transactions read from: the state before them, one earlier state, any earlier state each time, or anything. */
const manners = ["serially", "snapshots", "loosely", "wildly"] as const

/** What a lagging read still sees: nothing, what its transaction has seen, also its client's writes, or all that ended. */
const guarantees = ["none", "transaction", "client", "ended"] as const

type State = Readonly<Record<string, ReadonlyArray<number>>>

export interface Variant {
  /** The initial value of registers. */
  readonly init?: number | null
  /** Some writes repeat an earlier value, or the initial one. */
  readonly repeats?: boolean
  /** The clock is coarse, an abort has no return, and a client goes on after an unknown outcome. */
  readonly casual?: boolean
  /** Transactions are short, and each read is either fresh, or as stale as a weak guarantee allows. */
  readonly lagging?: boolean
}

/** A few transactions, executed serially by a database that keeps only some of its guarantees. */
export const randomTransactions = (
  random: Random,
  workload: Workload,
  count: number = 3 + random.below(3),
  variant: Variant = {}
): ReadonlyArray<Transaction> => {
  if (variant.lagging === true) return laggingTransactions(random, workload, count, variant)
  const { casual = false, init = null, repeats = false } = variant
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

/** An element of a list, or a value of a register, with the transaction that wrote it. */
interface Written {
  readonly value: number
  readonly writer: number
}

/** These histories often separate the levels from read committed to snapshot isolation. */
const laggingTransactions = (
  random: Random,
  workload: Workload,
  count: number,
  { casual = false, init = null, repeats = false }: Variant
): ReadonlyArray<Transaction> => {
  // In a chain, a transaction reads the latest write, and writes the next key. Otherwise it mostly only reads, or writes.
  const isChain = random.percent(45)
  const keys = ["x", "y", "z"].slice(0, random.of(isChain ? [2, 3, 3] : [1, 1, 2, 2]))
  const guarantee = random.of(isChain ? guarantees.slice(1) : ["none", "none", ...guarantees])
  const spread = random.of([0, 0, 1, 5])
  const tick = casual ? random.of([10, 20, 1000]) : 1
  const history: Array<Transaction> = []
  let logs = new Map<string, ReadonlyArray<Written>>(keys.map((key) => [key, []]))
  let written = 0
  let k = 0
  const last = new Map<number, number>()

  for (let n = 0; n < count; n++) {
    const call = Math.floor((10 * n - 10 * random.below(spread + 1)) / tick)
    const returned = Math.floor((10 * n + 1 + 10 * random.below(spread + 1)) / tick)
    const idle = [0, 1, 2].filter((client) => (last.get(client) ?? -Infinity) <= call)
    const client = idle.length === 0 ? 3 + n : random.percent(30) ? idle[0]! : random.of(idle)
    const isFollowed = (x: Transaction): boolean =>
      x.return !== null && (guarantee === "ended" ? x.return < call : guarantee === "client" && x.client === client)
    const seen = new Set([n, ...history.keys().filter((m) => isFollowed(history[m]!))])
    const own = new Map(logs)
    const isReader = n === count - 1 || (n > 1 && random.percent(30))
    const operations = Array.from(
      { length: n === 0 ? 1 + random.below(2) : random.of([1, 2, 2, 2, 2, 3]) },
      (_, step): MicroOperation => {
        if (step > 0 && random.percent(90)) k = (k + 1) % keys.length
        const [key, log] = [keys[k]!, own.get(keys[k]!)!]
        if (n === 0 || random.percent(isReader || (isChain && step === 0) ? 5 : 90)) {
          const value = repeats && random.percent(20) ? random.below(written + 1) : ++written
          own.set(key, [...log, { value, writer: n }])
          return [workload === "append" ? "append" : "w", key, value]
        }
        const least = log.findLastIndex(({ writer }) => guarantee === "none" ? writer === n : seen.has(writer)) + 1
        const isFresh = random.percent(step > 0 ? 10 : isChain ? 90 : 60)
        // Nil after a value violates even the weakest of these levels, so a read without guarantee avoids it.
        const oldest = guarantee === "none" && random.percent(80) ? Math.max(least, Math.min(log.length, 1)) : least
        let length = isFresh ? log.length : oldest + (random.percent(50) ? 0 : random.below(log.length - oldest + 1))
        while (length > 0 && log[length]?.writer === log[length - 1]!.writer) length++
        const part = log.slice(workload === "append" ? 0 : Math.max(length - 1, 0), length)
        for (const { writer } of part) seen.add(writer)
        return ["r", key, workload === "append" ? part.map(({ value }) => value) : part[0]?.value ?? init]
      }
    )
    const outcome = random.below(100)
    const [isAborted, isOpen] = [outcome < 4, outcome >= 4 && outcome < 14]
    if (!isAborted && (!isOpen || random.percent(80))) logs = own
    const end = isOpen || (isAborted && casual) ? null : returned
    last.set(client, end ?? (casual ? call : Infinity))
    history.push({ client, operations, call, return: end, ...(isAborted ? { aborted: true } : {}) })
  }
  // Two neighbours commit against the order of their times.
  if (count > 1 && random.percent(15)) {
    const n = random.below(count - 1)
    const [x, y] = [history[n]!, history[n + 1]!]
    history.splice(n, 2, { ...x, operations: y.operations }, { ...y, operations: x.operations })
  }
  return history
}
