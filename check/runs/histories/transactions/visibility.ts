/**
 * Brute force for monotonic atomic view, read atomic and causal consistency. It tries each commit order, and for each read
 * each version with the returned value. If a read must see a transaction that writes its key, then the version must be
 * that transaction's or a later one (Biswas & Enea 2019).
 */
import type { Json } from "../../../tools/linearizability/history/Texts.ts"
import type { Transaction } from "../../../tools/transactions/input/Transaction.ts"

/** Must `x` take effect before `y` begins? */
export type Precedes = (x: Transaction, y: Transaction) => boolean

/** A state of one key. A read of it observes `writers`: the one writer of a register, or all writers of a list. */
interface Version {
  readonly elements: ReadonlyArray<Json>
  readonly writers: ReadonlyArray<Commit>
}

/** A transaction at its position in the commit order. */
interface Commit {
  readonly transaction: Transaction
  readonly position: number
  /** The last version that it gave to each key. */
  readonly versions: Map<Json, Version>
  /** The transactions that it observed or follows, and their causes. */
  causes: ReadonlySet<Commit>
}

interface Read {
  readonly key: Json
  /** The versions with the returned value. There are several only if values are repeated. */
  readonly candidates: ReadonlyArray<Version>
}

/** `level` is the name of one of the three levels, with any prefix. */
export const hasCommitOrder = (
  level: string,
  transactions: ReadonlyArray<Transaction>,
  precedes: Precedes,
  init: Json
): boolean => {
  const initial: Version = { elements: init === null ? [] : [init], writers: [] }
  const from = (rest: ReadonlyArray<Transaction>, order: ReadonlyArray<Commit>): boolean =>
    rest.every((x) => x.return === null) || rest.some((transaction) => {
      if (rest.some((y) => precedes(y, transaction))) return false
      const commit: Commit = { transaction, position: order.length, versions: new Map(), causes: new Set() }
      const reads = execute(commit, order, initial)
      const followed = order.filter((earlier) => precedes(earlier.transaction, transaction))
      return choices(reads).some((chosen) => {
        const observed = chosen.map(({ writers }) => writers.filter((writer) => writer !== commit))
        const direct = [...observed.flat(), ...followed]
        commit.causes = new Set(direct.flatMap((cause) => [cause, ...cause.causes]))
        const mustSee = (n: number): ReadonlyArray<Commit> => {
          if (level.endsWith("monotonic-atomic-view")) return observed.slice(0, n).flat()
          return level.endsWith("read-atomic") ? direct : [...commit.causes]
        }
        const isAllowed = reads.every(({ key }, n) => {
          const source = chosen[n]!.writers.at(-1)?.position ?? -1
          return mustSee(n).every(({ position, versions }) => !versions.has(key) || position <= source)
        })
        return isAllowed && from(rest.filter((y) => y !== transaction), [...order, commit])
      })
    })
  return from(transactions.filter((x) => x.aborted !== true), [])
}

/** Fills in the versions of a commit, and returns its reads. The reads of a transaction of unknown outcome are unknown. */
const execute = (commit: Commit, order: ReadonlyArray<Commit>, initial: Version): ReadonlyArray<Read> => {
  const { transaction, versions } = commit
  const reads: Array<Read> = []
  for (const [name, key, value] of transaction.operations) {
    const own = versions.get(key)
    const visible = own === undefined
      ? [initial, ...order.flatMap((earlier) => earlier.versions.get(key) ?? [])]
      : [own]
    if (name === "w") versions.set(key, { elements: [value], writers: [commit] })
    else if (name === "append") {
      const { elements, writers } = visible.at(-1)!
      versions.set(key, { elements: [...elements, value], writers: [...writers, commit] })
    } else if (transaction.return !== null) {
      const seen: ReadonlyArray<Json> = Array.isArray(value) ? value : value === null ? [] : [value]
      const isSeen = ({ elements }: Version): boolean =>
        elements.length === seen.length && elements.every((element, n) => element === seen[n])
      reads.push({ key, candidates: visible.filter(isSeen) })
    }
  }
  return reads
}

/** Each way to give every read one of its candidates. */
const choices = (reads: ReadonlyArray<Read>): ReadonlyArray<ReadonlyArray<Version>> =>
  reads.reduce<ReadonlyArray<ReadonlyArray<Version>>>(
    (ways, { candidates }) => ways.flatMap((way) => candidates.map((version) => [...way, version])),
    [[]]
  )
