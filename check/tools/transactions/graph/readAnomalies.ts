// Anomalies that single reads reveal, and that no order of transactions can explain.
import { includes } from "../history/levels.ts"
import type { Level } from "../history/levels.ts"
import type { Placement } from "./Placement.ts"
import { ABORTED, READ, UNREAD, WRITE } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

export const faultNames = [
  "thin-air-read",
  "G1a",
  "G1b",
  "duplicate-elements",
  "incompatible-order",
  "future-read",
  "internal"
] as const
export type FaultName = (typeof faultNames)[number]

export interface Fault {
  readonly name: FaultName
  /** The weakest promise that it breaks. */
  readonly breaks: Level
  /** The read that shows it; and the operation that it is about, or NONE. */
  readonly read: number
  readonly other: number
}

/** The first anomaly of each kind, among the most severe ones. */
export const faultsIn = (placement: Placement): ReadonlyArray<Fault> => {
  const found = new Map<FaultName, Fault>()
  for (const fault of allFaultsIn(placement)) {
    const known = found.get(fault.name)
    if (known === undefined || (known.breaks !== fault.breaks && includes(known.breaks, fault.breaks)))
      found.set(fault.name, fault)
  }
  return faultNames.flatMap((name) => found.get(name) ?? [])
}

/** The faults that no dirty read explains. */
export const UNEXPLAINED: ReadonlySet<FaultName> = new Set([
  "thin-air-read",
  "duplicate-elements",
  "incompatible-order"
])

/** The faults that break read uncommitted, given those of a history without dirty reads. */
export const withDirtyReads = (faults: ReadonlyArray<Fault>): ReadonlyArray<Fault> =>
  faults.filter(({ name }) => UNEXPLAINED.has(name)).map((fault) => ({ ...fault, breaks: "read-uncommitted" }))

/** The anomalies of all reads. */
export const allFaultsIn = (placement: Placement): ReadonlyArray<Fault> => {
  const { chains, committed, history, isPassing, owners, patience, previous, versions, writers } = placement
  const { kinds, outcomes, values } = history
  const found: Array<Fault> = []
  const fault = (name: FaultName, breaks: Level, read: number, other: number) =>
    found.push({ name, breaks, read, other })
  const roots = wrongVersions(placement)
  /** For each operation: has its transaction written the object, up to here? */
  const hasWritten = new Uint8Array(owners.length)
  for (let i = 0; i < owners.length; i++) {
    const t = owners[i]!
    patience.spend()
    const before = previous[i]!
    if (kinds.at(i) === WRITE || (before !== NONE && hasWritten[before] === 1)) hasWritten[i] = 1
    if (kinds.at(i) !== READ || committed[t] === 0) continue
    const version = versions[i]!
    if (version === NONE) {
      if (values.at(i) !== UNREAD) fault("thin-air-read", "read-committed", i, NONE)
      continue
    }
    const wrong = roots[version]!
    if (wrong !== NONE) {
      const writer = writers[wrong]!
      if (writer === NONE) fault("thin-air-read", "read-committed", i, NONE)
      else if (outcomes.at(owners[writer]!) === ABORTED) fault("G1a", "read-committed", i, writer)
      else fault(
          isAbove(placement, versions[writer]!, wrong) ? "duplicate-elements" : "incompatible-order",
          "read-committed",
          i,
          writer
        )
      continue
    }
    const writer = writers[version]!
    const isOwn = writer !== NONE && owners[writer] === t
    if (isOwn && writer > i) fault("future-read", "read-committed", i, writer)
    else if (before !== NONE && kinds.at(before) === WRITE) {
      if (writer !== before) fault("internal", "read-committed", i, before)
      else if (history.workload === "append") {
        const base = previous[before]!
        if (base !== NONE && kinds.at(base) === READ && versions[base] !== chains.before[version])
          fault("internal", "read-atomic", i, base)
      }
    } else {
      if (!isOwn && writer !== NONE && isPassing[writer] === 1) fault("G1b", "read-committed", i, writer)
      if (before !== NONE && versions[before] !== version)
        fault("internal", isOwn || hasWritten[before] === 1 ? "read-committed" : "read-atomic", i, before)
    }
  }
  return found
}

/** Of each version that can't be, or goes back to one, the one that can't be; NONE for the others. */
const wrongVersions = (placement: Placement): Int32Array => {
  const { chains, firstUnseen, history, owners, versions, writers } = placement
  const roots = new Int32Array(chains.before.length).fill(NONE)
  for (let v = 0; v < firstUnseen; v++) {
    const before = history.versions.before(v)
    if (before === NONE) continue
    const writer = writers[v]!
    const isWrong = writer === NONE || history.outcomes.at(owners[writer]!) === ABORTED || versions[writer] !== v
      || history.versions.after(before) !== v || !isInTurn(placement, writer, before)
    roots[v] = roots[before] !== NONE ? roots[before]! : isWrong ? v : NONE
  }
  // Registers: whatever an aborted transaction wrote.
  if (history.workload === "register") {
    for (let i = 0; i < versions.length; i++) {
      if (history.kinds.at(i) === WRITE && history.outcomes.at(owners[i]!) === ABORTED)
        roots[versions[i]!] = versions[i]!
    }
  }
  return roots
}

/** Transactions append in their own order, and leave nothing out. What others appended in between shows as a circle. */
const isInTurn = (
  { firstUnseen, history, owners, previous, versions, writers }: Placement,
  write: number,
  before: number
): boolean => {
  let own = previous[write]!
  while (own !== NONE && history.kinds.at(own) === READ) own = previous[own]!
  const writer = writers[before]!
  const isOwn = writer !== NONE && owners[writer] === owners[write]
  return isOwn ? writer === own : own === NONE || versions[own]! < firstUnseen
}

const isAbove = ({ history, patience }: Placement, version: number, other: number): boolean => {
  for (let v = history.versions.before(other); v !== NONE; v = history.versions.before(v)) {
    patience.spend()
    if (v === version) return true
  }
  return false
}
