// The version that each operation read or wrote, and the writer of each version. The dependency graph is built from
// this mapping.
import { MISSING, Pairs } from "../../linearizability/procedures/Pairs.ts"
import { Chains } from "./Chains.ts"
import type { Deadline } from "../history/Deadline.ts"
import { ABORTED, COMMITTED, INITIAL, READ, UNREAD, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

export interface Placement {
  readonly history: Transactions
  /** For all that is done with it. */
  readonly patience: Deadline
  /** Of each operation, its transaction. */
  readonly owners: Int32Array
  /** Of each operation, the version that it has read or made; NONE: nobody knows. */
  readonly versions: Int32Array
  /** Of each version, the write that made it; NONE: it was there at first, or nobody has written it. */
  readonly writers: Int32Array
  /** Of each object, what it had at first. */
  readonly initial: Int32Array
  /** Of each transaction: was it committed for sure? Where the outcome is unknown, somebody must have seen its writes. */
  readonly committed: Uint8Array
  /** Of each write: does its transaction write the same object again? */
  readonly isPassing: Uint8Array
  /** Of each operation, the one before it on the same object in the same transaction, or NONE. */
  readonly previous: Int32Array
  /** What reads of lists say about the order of versions. */
  readonly chains: Chains
  /** In lists, from this version on, versions were never read. */
  readonly firstUnseen: number
}

/** In place of a placement: a value that was read has two writes, neither aborted, so its writer is unknown. */
export interface Repeated {
  /** The first is NONE if the value is also the initial one. */
  readonly repeated: readonly [number, number]
}

export const place = (history: Transactions, patience: Deadline): Placement | Repeated => {
  const { keyCount, keys, kinds, length, outcomes, values } = history
  const operations = kinds.length
  const owners = new Int32Array(operations)
  for (let t = 0; t < length; t++) owners.fill(t, history.starts.at(t), history.endOf(t))
  const { repeats, table } = writesOf(history, patience)

  const seen = history.versions
  const initial = Int32Array.from({ length: keyCount }, (_, key) => seen.initial(key))
  const firstUnseen = seen.length
  const room = firstUnseen + operations
  const versions = new Int32Array(operations).fill(NONE)
  const writers = new Int32Array(room).fill(NONE)
  for (let v = 0; v < firstUnseen; v++) {
    if (seen.before(v) === NONE) continue
    const writer = table.get(seen.key(v), seen.value(v))
    if (writer === MISSING) continue
    if (repeats.has(writer)) return { repeated: [writer, repeats.get(writer)!] }
    writers[v] = writer
    if (versions[writer] === NONE) versions[writer] = v
  }
  let next = firstUnseen
  for (let i = 0; i < operations; i++) {
    if (kinds.at(i) !== WRITE || versions[i] !== NONE) continue
    versions[i] = next
    writers[next++] = i
  }
  // Only the reads of committed transactions count. A read commits its writer, whose reads then count too.
  const committed = new Uint8Array(length)
  const pending: Array<number> = []
  for (let t = length - 1; t >= 0; t--) {
    if (outcomes.at(t) !== COMMITTED) continue
    committed[t] = 1
    pending.push(t)
  }
  const isLive = (write: number): boolean => write >= 0 && outcomes.at(owners[write]!) !== ABORTED
  const commit = (write: number): void => {
    if (!isLive(write) || committed[owners[write]!] === 1) return
    committed[owners[write]!] = 1
    pending.push(owners[write]!)
  }
  for (let v = 0; v < firstUnseen; v++) commit(writers[v]!)
  for (let t = pending.pop(); t !== undefined; t = pending.pop()) {
    for (let i = history.starts.at(t), end = history.endOf(t); i < end; i++) {
      patience.spend()
      const read = values.at(i)
      if (kinds.at(i) !== READ || read === UNREAD) continue
      if (history.workload === "append") {
        versions[i] = read === INITIAL ? initial[keys.at(i)]! : read
        continue
      }
      const writer = table.get(keys.at(i), read)
      if (read === history.initial) {
        if (isLive(writer)) return { repeated: [NONE, writer] }
        versions[i] = initial[keys.at(i)]!
      } else if (writer !== MISSING) {
        if (repeats.has(writer)) return { repeated: [writer, repeats.get(writer)!] }
        versions[i] = versions[writer]!
        commit(writer)
      }
    }
  }
  const { isPassing, previous } = withinTransactions(history, owners)
  const chains = chainsOf(history, firstUnseen, next)
  const placement = {
    history,
    patience,
    owners,
    versions,
    writers,
    initial,
    firstUnseen,
    committed,
    isPassing,
    previous,
    chains
  }
  if (history.workload === "append") followOwn(placement)
  return placement
}

/** The first write of each value to each object, and for such a write a second one that is not aborted. */
const writesOf = (history: Transactions, patience: Deadline): { table: Pairs; repeats: Map<number, number> } => {
  const { keys, kinds, length, outcomes, values } = history
  let writes = 0
  for (let i = 0; i < kinds.length; i++) if (kinds.at(i) === WRITE) writes++
  const table = new Pairs(writes)
  const repeats = new Map<number, number>()
  const add = (t: number, isAborted: boolean): void => {
    for (let i = history.starts.at(t), end = history.endOf(t); i < end; i++) {
      patience.spend()
      if (kinds.at(i) !== WRITE) continue
      const other = table.get(keys.at(i), values.at(i))
      if (other === MISSING) table.set(keys.at(i), values.at(i), i)
      else if (!isAborted && !repeats.has(other)) repeats.set(other, i)
    }
  }
  // A retry may write the values of an aborted attempt, and a read of them is then a read from the retry.
  for (let t = 0; t < length; t++) if (outcomes.at(t) !== ABORTED) add(t, false)
  for (let t = 0; t < length; t++) if (outcomes.at(t) === ABORTED) add(t, true)
  return { table, repeats }
}

/** For a history in which no read returns a repeated value. */
export const placeAgain = (history: Transactions, patience: Deadline): Placement => {
  const placement = place(history, patience)
  if ("repeated" in placement)
    throw new Error(`writes ${placement.repeated.join(" and ")} are the same, and weren't before`)
  return placement
}

/** The transaction that made a version, or NONE. */
export const makerOf = ({ owners, writers }: Placement, version: number): number => {
  const writer = writers[version]!
  return writer === NONE ? NONE : owners[writer]!
}

const withinTransactions = ({ keyCount, keys, kinds }: Transactions, owners: Int32Array) => {
  const previous = new Int32Array(owners.length).fill(NONE)
  const isPassing = new Uint8Array(owners.length)
  const last = new Int32Array(keyCount).fill(NONE)
  const lastWrite = new Int32Array(keyCount).fill(NONE)
  for (let i = 0; i < owners.length; i++) {
    const key = keys.at(i)
    const before = last[key]!
    if (before !== NONE && owners[before] === owners[i]) previous[i] = before
    last[key] = i
    if (kinds.at(i) !== WRITE) continue
    const written = lastWrite[key]!
    if (written !== NONE && owners[written] === owners[i]) isPassing[written] = 1
    lastWrite[key] = i
  }
  return { previous, isPassing }
}

const chainsOf = ({ versions }: Transactions, firstUnseen: number, length: number): Chains => {
  const before = new Int32Array(length).fill(NONE)
  const after = new Int32Array(length).fill(NONE)
  for (let v = 0; v < firstUnseen; v++) {
    before[v] = versions.before(v)
    after[v] = versions.after(v)
  }
  return new Chains(before, after)
}

/** What a transaction appends last, and nobody has read, follows what it has appended before, if that was read. */
const followOwn = ({ chains, firstUnseen, history, isPassing, previous, versions }: Placement): void => {
  /** For each operation, the version of the last append up to it that was read, in its transaction and list. */
  const lastSeen = new Int32Array(versions.length)
  for (let i = 0; i < versions.length; i++) {
    const own = previous[i] === NONE ? NONE : lastSeen[previous[i]!]!
    const isWrite = history.kinds.at(i) === WRITE
    const isSeen = isWrite && versions[i]! < firstUnseen
    lastSeen[i] = isSeen ? versions[i]! : own
    if (isWrite && !isSeen && isPassing[i] === 0 && own !== NONE) chains.follow(versions[i]!, own)
  }
}
