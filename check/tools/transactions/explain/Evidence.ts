// Finds the operations that show an anomaly. The checker's data suggests claims; only true claims are returned.
import { isTrue, operationsOf, ownWrites, valuesRead } from "./claims.ts"
import type { Claim, Dependency, Finding, Miss, Ordered } from "./claims.ts"
import { RW, TIME, WR } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import type { Fault } from "../graph/readAnomalies.ts"
import { definitionOf, includes } from "../history/levels.ts"
import type { Level } from "../history/levels.ts"
import type { Placement } from "../graph/Placement.ts"
import { OPEN, READ, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** How deeply the reasons for an order of writes may nest. */
const DEPTH = 2
/** The number of keys, and of readers of a value, that are tried for an indirect reason. */
const TRIED = 8

/** The accesses of one transaction to one key. */
interface Access {
  firstRead: number
  firstWrite: number
  lastWrite: number
}

/** Is the first write assumed to come before the second? The first may be a read, for the write that it returned. */
export type Assumption = (first: number, second: number) => boolean

export type WritePair = readonly [number, number]

export class Evidence {
  readonly #placement: Placement
  readonly #history: Transactions
  /** The level whose rules a reason may use. */
  readonly #level: Level
  readonly #among: ReadonlyArray<number> | undefined
  readonly #hypothesis: WritePair | undefined
  readonly #links = new Map<string, Dependency | undefined>()
  readonly #accesses = new Map<number, ReadonlyMap<number, Access>>()
  readonly #reads = new Map<number, ReadonlyArray<number>>()

  /** With `among`, indirect reasons use these transactions only. They may assume that `hypothesis` is in order. */
  constructor(placement: Placement, level: Level, among?: ReadonlyArray<number>, hypothesis?: WritePair) {
    this.#among = among
    this.#hypothesis = hypothesis
    this.#placement = placement
    this.#history = placement.history
    this.#level = level
  }

  /** The reason for a step. An order of writes is assumed only if the history shows no reason. */
  dependency({ from, kind, to }: Step, assumes: Assumption = () => false): Dependency | undefined {
    if (kind === WR) return this.#observed(from, to)
    if (kind === TIME) return this.#ended(from, to)
    const shared = this.#shared(from, to)
    if (kind === RW) {
      return this.#miss(from, to, DEPTH)
        ?? this.#first(
          shared.flatMap(([{ firstRead: read }, { lastWrite: write }]) =>
            read !== NONE && this.#writeOf(read) !== NONE && assumes(read, write)
              ? [{ is: "outdated", read, write, order: assumed(this.#writeOf(read), write) } as const]
              : []
          )
        )
    }
    const written = shared.filter(([a]) => a.lastWrite !== NONE)
    const pairs = written.map(([a, b]) => [a.lastWrite, b.lastWrite] as const)
    return this.#first(written.values().flatMap(([a, b]) => this.#overwrites(a, b)))
      ?? this.#unaware(from, to, DEPTH)
      ?? this.#first(pairs.slice(0, TRIED).values().flatMap(([first, second]) => this.#orders(first, second, 0)))
      ?? this.#first(pairs.filter((pair) => assumes(...pair)).map((pair) => assumed(...pair)))
  }

  /** What is wrong with the read of a fault. */
  fault({ name, other, read }: Fault): Finding | undefined {
    const history = this.#history
    switch (name) {
      case "thin-air-read":
        return this.#first(this.#unwritten(read).map((value) => ({ is: "unwritten", read, value })))
      case "G1a":
        return this.#first([{ is: "aborted", read, write: other }])
      case "G1b": {
        const writes = { read, write: other, later: ownWrites(history, other).at(-1)! }
        return this.#first([{ is: "intermediate", ...writes }, { is: "reordered", ...writes }])
      }
      case "duplicate-elements":
        return this.#first([{ is: "duplicate", read, write: other }])
      case "future-read":
        return this.#first([{ is: "future", read, write: other }])
      case "internal":
        return this.#first([{ is: "inconsistent", read, other }])
      case "incompatible-order": {
        const writes = ownWrites(history, other)
        return this.#first(writes.slice(1).map((later, n) => ({ is: "reordered", read, write: writes[n]!, later })))
          ?? this.#first(this.#readsOf(read).map((rival) => ({ is: "diverged", read, other: rival })))
      }
    }
  }

  /** Facts that point to the cause of a cycle: a lost append, a lost update, the commit of an open transaction. */
  remarks(steps: ReadonlyArray<Step>, reasons: ReadonlyArray<Dependency | undefined>): ReadonlyArray<Finding> {
    const lost = reasons.flatMap((claim): ReadonlyArray<Finding> => {
      if (claim?.is === "missed") return [{ ...claim, is: "lost" }]
      return claim?.is === "listed" ? [{ is: "lost", read: claim.read, write: claim.second }] : []
    })
    const updates = steps.length === 2 ? this.#shared(steps[0]!.from, steps[0]!.to) : []
    const sameBase = updates.filter(([a, b]) => a.firstRead !== NONE && a.lastWrite !== NONE && b.firstRead !== NONE)
      .map(([a, b]): Finding => ({ is: "sameBase", read: a.firstRead, other: b.firstRead }))
    const leftOpen = steps.filter((_, n) => reasons[n]?.is !== "observed" && reasons[n]?.is !== "listed")
    return [this.#first(lost), this.#first(sameBase), ...leftOpen.map(({ from }) => this.commit(from))]
      .filter((finding) => finding !== undefined)
  }

  /** For a transaction of unknown outcome: a read that shows its commit. */
  commit(transaction: number): Finding | undefined {
    return this.#history.outcomes.at(transaction) === OPEN ? this.#first(this.#commits(transaction)) : undefined
  }

  #first<const A extends Claim>(claims: Iterable<A>): A | undefined {
    for (const claim of claims) if (isTrue(this.#history, claim)) return claim
    return undefined
  }

  /** A read of `from` that misses a write of `to`. Direct reasons come first. */
  #miss(from: number, to: number, depth: number): Miss | undefined {
    const isList = this.#history.workload === "append"
    const pairs = this.#shared(from, to).filter(([a]) => a.firstRead !== NONE)
      .map(([a, b]) => ({ read: a.firstRead, write: b.lastWrite, base: b.firstRead }))
    const direct = this.#first(pairs.flatMap(({ base, read, write }): ReadonlyArray<Miss> => [
      { is: "missed", read, write },
      ...(isList || base === NONE ? [] : [{ is: "overwritten", read, base, write } as const])
    ]))
    if (direct !== undefined || isList || depth === 0) return direct
    const foreign = pairs.filter(({ read }) => {
      const writer = this.#placement.owners[this.#writeOf(read)]
      return writer !== undefined && writer !== from && this.#among?.includes(writer) !== false
    })
    return this.#first(
      foreign.slice(0, TRIED).values().flatMap(({ read, write }) =>
        this.#orders(this.#writeOf(read), write, depth - 1)
          .map((order): Miss => ({ is: "outdated", read, write, order }))
      )
    )
  }

  /** Direct reasons why the write of `a` comes before the write of `b`. */
  *#overwrites(a: Access, b: Access): Generator<Dependency> {
    const { firstUnseen, versions } = this.#placement
    if (this.#history.workload === "append") {
      const [first, second] = [a.firstWrite, b.lastWrite]
      // The earliest read with both elements, or else the latest read with the first.
      const isSeen = versions[second]! < firstUnseen
      const least = Math.max(versions[first]!, isSeen ? versions[second]! : 0)
      const reads = this.#readsOf(first).filter((read) => versions[read]! >= least)
      const read = reads.at(isSeen ? 0 : -1)
      if (read !== undefined) yield { is: "listed", read, first, second }
    } else if (b.firstRead !== NONE) yield { is: "updated", read: b.firstRead, first: a.lastWrite, second: b.lastWrite }
  }

  /** From snapshot isolation upwards, the later of two writers of a key sees all writes of the earlier one. */
  #unaware(from: number, to: number, depth: number): Dependency | undefined {
    const written = this.#shared(from, to).filter(([a]) => a.lastWrite !== NONE)
    if (written.length === 0 || !includes(this.#level, "snapshot-isolation")) return undefined
    const miss = this.#miss(from, to, depth)
    if (miss === undefined) return undefined
    const [a, b] = written.find(([, { lastWrite }]) => lastWrite === miss.write) ?? written[0]!
    return this.#first([{ is: "unaware", first: a.lastWrite, second: b.lastWrite, miss }])
  }

  /** Indirect reasons why one write comes before another: a shortest path through readers of the two values. */
  *#orders(first: number, second: number, depth: number): Generator<Ordered> {
    const { owners, versions } = this.#placement
    const [a, b] = [owners[first]!, owners[second]!]
    if (a === b) return
    if (first === this.#hypothesis?.[0] && second === this.#hypothesis[1]) yield assumed(first, second)
    const order = { is: "ordered", first, second } as const
    const readsOf = (write: number) => this.#readsOf(write).filter((read) => versions[read] === versions[write])
    const goals = new Map(readsOf(second).slice(-TRIED).map((read) => [owners[read]!, read]))
    const others = this.#among ?? [b, ...goals.keys(), ...readsOf(first).slice(0, TRIED).map((read) => owners[read]!)]
    const paths = new Map<number, ReadonlyArray<Dependency>>([[a, []]])
    for (const [from, before] of paths) {
      for (const to of others) {
        const link = paths.has(to) ? undefined : this.#link(from, to)
        if (link === undefined) continue
        const path = [...before, link]
        paths.set(to, path)
        if (to === b) yield { ...order, path }
        else if (goals.has(to)) yield { ...order, path, read: goals.get(to)! }
      }
    }
    const link = this.#unaware(a, b, depth)
    if (link !== undefined) yield { ...order, path: [link] }
  }

  /** A reason why one transaction committed before another took its snapshot. */
  #link(from: number, to: number): Dependency | undefined {
    return this.#links.getOrInsertComputed(`${from} ${to}`, () => {
      const isSerial = includes(this.#level, "serializable")
      return this.#observed(from, to) ?? this.#ended(from, to) ?? (isSerial ? this.#miss(from, to, 0) : undefined)
    })
  }

  #ended(from: number, to: number): Dependency | undefined {
    const { time } = definitionOf(this.#level)
    const { processes } = this.#history
    const counts = time === "all" || (time === "processes" && processes.at(from) === processes.at(to))
    return counts ? this.#first([{ is: "ended", from, to }]) : undefined
  }

  #observed(writer: number, reader: number): Dependency | undefined {
    const { history, owners } = this.#placement
    const reads = operationsOf(history, reader)
      .filter((i) => history.kinds.at(i) === READ && owners[this.#writeOf(i)] === writer)
    return this.#first(reads.map((read) => ({ is: "observed", read, write: this.#writeOf(read) })))
  }

  *#commits(transaction: number): Generator<Finding> {
    const { history, owners, versions } = this.#placement
    for (const write of operationsOf(history, transaction).filter((i) => history.kinds.at(i) === WRITE)) {
      const read = this.#readsOf(write).find((i) =>
        owners[i] !== transaction
        && (history.workload === "append" ? versions[i]! >= versions[write]! : versions[i] === versions[write])
      )
      if (read !== undefined) yield { is: "committed", read, write }
    }
  }

  #unwritten(read: number): ReadonlyArray<number> {
    const { keys, kinds, values } = this.#history
    const rest = new Set(valuesRead(this.#history, read))
    for (let i = 0; i < kinds.length; i++) {
      if (keys.at(i) === keys.at(read) && kinds.at(i) === WRITE) rest.delete(values.at(i))
    }
    return [...rest]
  }

  /** The write of the value, or of the last element, that a read returned; or NONE. */
  #writeOf(read: number): number {
    return this.#placement.writers[this.#placement.versions[read]!] ?? NONE
  }

  /** The committed reads of the key of an operation, in the order of their invocations. */
  #readsOf(operation: number): ReadonlyArray<number> {
    const { committed, history: { keys, kinds }, owners } = this.#placement
    if (this.#reads.size === 0) {
      const operations = this.#among?.flatMap((t) => operationsOf(this.#history, t)).values() ?? owners.keys()
      const reads = operations.filter((i) => kinds.at(i) === READ && committed[owners[i]!] === 1)
      for (const [key, some] of Map.groupBy(reads, (i) => keys.at(i))) this.#reads.set(key, some)
    }
    return this.#reads.get(keys.at(operation)) ?? []
  }

  /** The accesses of both transactions to each key that `from` uses and `to` writes. */
  #shared(from: number, to: number): ReadonlyArray<readonly [Access, Access]> {
    const others = this.#accessesOf(to)
    return [...this.#accessesOf(from)].flatMap(([key, access]) => {
      const other = others.get(key)
      return other === undefined || other.lastWrite === NONE ? [] : [[access, other] as const]
    })
  }

  #accessesOf(transaction: number): ReadonlyMap<number, Access> {
    const known = this.#accesses.get(transaction)
    if (known !== undefined) return known
    const { history, versions } = this.#placement
    const accesses = new Map<number, Access>()
    for (const i of operationsOf(history, transaction)) {
      if (versions[i] === NONE) continue
      const access = accesses.getOrInsert(history.keys.at(i), { firstRead: NONE, firstWrite: NONE, lastWrite: NONE })
      if (history.kinds.at(i) === WRITE) {
        // In the order of versions: a list may show the appends of one transaction in another order than their own.
        if (access.firstWrite === NONE || versions[i]! < versions[access.firstWrite]!) access.firstWrite = i
        if (access.lastWrite === NONE || versions[i]! > versions[access.lastWrite]!) access.lastWrite = i
      } else if (access.firstRead === NONE) access.firstRead = i
    }
    this.#accesses.set(transaction, accesses)
    return accesses
  }
}

const assumed = (first: number, second: number): Ordered => ({ is: "ordered", first, second, path: [] })
