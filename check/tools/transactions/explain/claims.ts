// The statements of an explanation as data, and their check against the history. The check reads only what clients
// saw, and none of the checker's conclusions. Numbers are operations, except in `from`, `to` and `value`.
import { ABORTED, COMMITTED, INITIAL, READ, UNREAD, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** Transaction `from` ended before transaction `to` began. */
interface Ended {
  readonly is: "ended"
  readonly from: number
  readonly to: number
}
/** The read returned the written value, or a list with the appended element. */
interface Observed {
  readonly is: "observed"
  readonly read: number
  readonly write: number
}
/** The read returned the initial value, or a list without the appended element. */
interface Missed {
  readonly is: "missed"
  readonly read: number
  readonly write: number
}
/** The writer read the same value of the register (`base`) before its write. */
interface Overwritten {
  readonly is: "overwritten"
  readonly read: number
  readonly base: number
  readonly write: number
}
/** The read returned the value of `order.first`, and `write` came later. */
interface Outdated {
  readonly is: "outdated"
  readonly read: number
  readonly write: number
  readonly order: Ordered
}
/** The list has the element of `first`, and not the element of `second` before it. */
interface Listed {
  readonly is: "listed"
  readonly read: number
  readonly first: number
  readonly second: number
}
/** The transaction of `second` read the value of `first` before its write. */
interface Updated {
  readonly is: "updated"
  readonly read: number
  readonly first: number
  readonly second: number
}
/** Two transactions wrote the same key, and the first one missed some write of the second one. */
interface Unaware {
  readonly is: "unaware"
  readonly first: number
  readonly second: number
  readonly miss: Miss
}

/**
 * Two writes to a register are in this order. `path` leads from the first writer to the second writer, or to the
 * transaction of `read`, which returned the second value. Without a path the order is an assumption.
 */
export interface Ordered {
  readonly is: "ordered"
  readonly first: number
  readonly second: number
  readonly path: ReadonlyArray<Dependency>
  readonly read?: number
}

/** The read returned the second write, although it must see the first: `path` leads from that writer to the reader. */
interface Superseded {
  readonly is: "superseded"
  readonly first: number
  readonly second: number
  readonly read: number
  readonly path: ReadonlyArray<Dependency>
}

export type Miss = Missed | Overwritten | Outdated

/** A reason why one transaction comes before another. */
export type Dependency = Ended | Observed | Miss | Listed | Updated | Unaware | Ordered | Superseded

/** A read that no order of transactions explains, or a fact that points to the cause of a cycle. */
export type Finding =
  | { readonly is: "unwritten"; readonly read: number; readonly value: number }
  | { readonly is: "aborted" | "duplicate" | "future"; readonly read: number; readonly write: number }
  | { readonly is: "lost" | "committed"; readonly read: number; readonly write: number }
  | { readonly is: "intermediate" | "reordered"; readonly read: number; readonly write: number; readonly later: number }
  | { readonly is: "diverged" | "inconsistent" | "sameBase"; readonly read: number; readonly other: number }

export type Claim = Dependency | Finding

/** The transaction that comes first by this dependency, and the one that comes second. */
export const endsOf = (history: Transactions, claim: Dependency): readonly [number, number] => {
  const owners = (first: number, second: number) => [history.ownerOf(first), history.ownerOf(second)] as const
  switch (claim.is) {
    case "ended":
      return [claim.from, claim.to]
    case "observed":
      return owners(claim.write, claim.read)
    case "missed":
    case "overwritten":
    case "outdated":
      return owners(claim.read, claim.write)
    case "unaware":
    case "listed":
    case "updated":
    case "ordered":
    case "superseded":
      return owners(claim.first, claim.second)
  }
}

/** Does the dependency rest on an order of writes that the history does not show? */
export const isAssumed = (claim: Dependency): boolean => {
  if (claim.is === "outdated") return isAssumed(claim.order)
  if (claim.is === "unaware") return isAssumed(claim.miss)
  return claim.is === "ordered" && (claim.path.length === 0 || claim.path.some(isAssumed))
}

/** The values that a read returned: the elements of a list, or the one value of a register. */
export const valuesRead = ({ values, versions, workload }: Transactions, read: number): ReadonlyArray<number> => {
  const value = values.at(read)
  if (value === UNREAD) return []
  if (workload !== "append") return [value]
  const elements: Array<number> = []
  for (let v = value; v !== INITIAL && versions.before(v) !== NONE; v = versions.before(v)) {
    elements.push(versions.value(v))
  }
  return elements.reverse()
}

/** The first position at which two lists differ; the length of the shorter one if the other begins with it. */
export const firstDifference = (a: ReadonlyArray<number>, b: ReadonlyArray<number>): number => {
  let n = 0
  while (n < a.length && n < b.length && a[n] === b[n]) n++
  return n
}

export const operationsOf = (history: Transactions, transaction: number): ReadonlyArray<number> => {
  const start = history.starts.at(transaction)
  return Array.from({ length: history.endOf(transaction) - start }, (_, n) => start + n)
}

/** The writes to the key of `operation` by its own transaction. */
export const ownWrites = (history: Transactions, operation: number): ReadonlyArray<number> =>
  operationsOf(history, history.ownerOf(operation))
    .filter((i) => history.kinds.at(i) === WRITE && history.keys.at(i) === history.keys.at(operation))

export const isTrue = (history: Transactions, claim: Claim): boolean => {
  const { calls, keys, kinds, outcomes, processes, returns, values } = history
  const isList = history.workload === "append"
  const owner = (i: number) => history.ownerOf(i)
  const seen = (read: number) => valuesRead(history, read)
  const position = (read: number, write: number) => seen(read).indexOf(values.at(write))
  const isLast = (read: number, write: number) => seen(read).at(-1) === values.at(write)
  const inOneTransaction = (first: number, second: number) => first < second && owner(first) === owner(second)
  const isRead = (i: number) => kinds.at(i) === READ && values.at(i) !== UNREAD && outcomes.at(owner(i)) !== ABORTED
  /** Are these answered reads, and writes, all of one key? */
  const are = (reads: ReadonlyArray<number>, writes: ReadonlyArray<number>) =>
    reads.every(isRead) && writes.every((i) => kinds.at(i) === WRITE)
    && new Set([...reads, ...writes].map((i) => keys.at(i))).size === 1
  const writesOf = (key: number, value: number) => {
    const found: Array<number> = []
    for (let i = 0; i < kinds.length; i++) {
      if (values.at(i) === value && keys.at(i) === key && kinds.at(i) === WRITE) found.push(i)
    }
    return found
  }
  const rivals = (write: number) =>
    writesOf(keys.at(write), values.at(write)).filter((i) => i !== write && outcomes.at(owner(i)) !== ABORTED)
  const holds = (other: Claim) => isTrue(history, other)

  switch (claim.is) {
    case "ended": {
      const { from, to } = claim
      if (outcomes.at(from) !== COMMITTED) return false
      if (processes.at(from) === processes.at(to)) return from < to
      return history.hasRealTime && returns.at(from) < calls.at(to)
    }
    case "observed":
      return are([claim.read], [claim.write]) && position(claim.read, claim.write) >= 0
    case "missed":
      return are([claim.read], [claim.write]) && position(claim.read, claim.write) < 0
        && (isList || values.at(claim.read) === history.initial)
    case "overwritten":
      return are([claim.read, claim.base], [claim.write]) && inOneTransaction(claim.base, claim.write)
        && values.at(claim.read) === values.at(claim.base)
    case "outdated":
      return claim.order.second === claim.write && holds({ is: "observed", read: claim.read, write: claim.order.first })
        && holds(claim.order)
    case "listed": {
      const [first, second] = [position(claim.read, claim.first), position(claim.read, claim.second)]
      return isList && are([claim.read], [claim.first, claim.second]) && first >= 0 && (second < 0 || first < second)
    }
    case "updated":
      return are([claim.read], [claim.first, claim.second]) && isLast(claim.read, claim.first)
        && inOneTransaction(claim.read, claim.second)
    case "unaware":
      return are([], [claim.first, claim.second]) && holds(claim.miss)
        && owner(claim.miss.read) === owner(claim.first) && owner(claim.miss.write) === owner(claim.second)
    case "ordered": {
      const { first, path, read, second } = claim
      const ends = path.map((step) => endsOf(history, step))
      const isConnected = ends.every(([from], n) => from === (ends[n - 1]?.[1] ?? owner(first)))
        && (path.length === 0 || ends.at(-1)![1] === owner(read ?? second))
      return are([], [first, second]) && owner(first) !== owner(second) && isConnected && path.every(holds)
        && (read === undefined || holds({ is: "observed", read, write: second }))
    }
    case "superseded":
      return claim.path.length > 0 && claim.path.every(({ is }) => is === "observed" || is === "ended")
        && holds({ ...claim, is: "ordered" })
    case "unwritten":
      return isRead(claim.read) && seen(claim.read).includes(claim.value) && (isList || claim.value !== history.initial)
        && writesOf(keys.at(claim.read), claim.value).length === 0
    case "aborted":
      return holds({ ...claim, is: "observed" }) && outcomes.at(owner(claim.write)) === ABORTED
        && rivals(claim.write).length === 0
    case "duplicate":
      return are([claim.read], [claim.write]) && rivals(claim.write).length === 0
        && seen(claim.read).filter((value) => value === values.at(claim.write)).length > 1
    case "future":
      return holds({ ...claim, is: "observed" }) && inOneTransaction(claim.read, claim.write)
    case "committed":
      return holds({ ...claim, is: "observed" }) && owner(claim.read) !== owner(claim.write)
    case "lost":
      return isList && holds({ ...claim, is: "missed" }) && !isInAnyList(history, claim.write)
        && holds({ is: "ended", from: owner(claim.write), to: owner(claim.read) })
    case "intermediate":
      return are([claim.read], [claim.write, claim.later])
        && position(claim.read, claim.write) >= 0 && (!isList || position(claim.read, claim.later) < 0)
        && inOneTransaction(claim.write, claim.later) && owner(claim.read) !== owner(claim.write)
    case "reordered":
      return inOneTransaction(claim.write, claim.later)
        && holds({ is: "listed", read: claim.read, first: claim.later, second: claim.write })
    case "diverged": {
      const [a, b] = [seen(claim.read), seen(claim.other)]
      return isList && are([claim.read, claim.other], []) && firstDifference(a, b) < Math.min(a.length, b.length)
    }
    case "inconsistent": {
      const { other, read } = claim
      if (!inOneTransaction(other, read)) return false
      const between = ownWrites(history, read).filter((i) => other < i && i < read).map((i) => values.at(i))
      if (kinds.at(other) === WRITE) {
        const isAbsent = isList && position(read, other) < 0
        return are([read], [other]) && (isAbsent || (between.length === 0 && !isLast(read, other)))
      }
      const expected = [...seen(other), ...between].slice(isList ? 0 : -1)
      return are([read, other], []) && expected.join() !== seen(read).join()
    }
    case "sameBase":
      return are([claim.read, claim.other], []) && owner(claim.read) !== owner(claim.other)
        && seen(claim.read).join() === seen(claim.other).join()
        && [claim.read, claim.other].every((read) => ownWrites(history, read).some((write) => write > read))
  }
}

const isInAnyList = ({ keys, values, versions }: Transactions, write: number): boolean => {
  for (let v = 0; v < versions.length; v++) {
    if (versions.value(v) === values.at(write) && versions.key(v) === keys.at(write) && versions.before(v) !== NONE) {
      return true
    }
  }
  return false
}
