// The known version order: from the reads of lists, and from what all snapshot-based isolation levels imply.
import type { Chains } from "./Chains.ts"
import { Column } from "../history/Column.ts"
import { makerOf } from "./Placement.ts"
import type { Placement } from "./Placement.ts"
import { READ, WRITE } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

export interface Conclusions {
  readonly chains: Chains
  /**
   * Chains by number: of each version its chain, or NONE where nobody else can have seen it; of each chain its first
   * version. First come those of what the objects had at first; they are before all others of their objects.
   */
  readonly numbers: Int32Array
  readonly heads: Int32Array
  /** Further chains of which one comes before another one of its object, by number. */
  readonly earlier: Column
  readonly later: Column
  /** Both have read the same version and written the object: one of them has overwritten what it didn't know. */
  readonly lost: ReadonlyArray<{ readonly first: number; readonly second: number }>
}

/** What is known where the versions follow each other so. */
export const concluded = (placement: Placement, chains: Chains, lost: Conclusions["lost"] = []): Conclusions => {
  const { committed, history, initial, isPassing, owners, versions } = placement
  const numbers = new Int32Array(chains.before.length).fill(NONE)
  const heads = new Column()
  const add = (head: number) => {
    for (let v = head; v !== NONE; v = chains.after[v]!) numbers[v] = heads.length
    heads.push(head)
  }
  for (const version of initial) add(version)
  for (let i = 0; i < owners.length; i++) {
    if (
      history.kinds.at(i) === WRITE && isPassing[i] === 0 && committed[owners[i]!] === 1
      && chains.before[versions[i]!] === NONE
    ) add(versions[i]!)
  }
  return { chains, numbers, heads: heads.whole(), earlier: new Column(), later: new Column(), lost }
}

/** Whoever reads an object and writes it has made the very next version: so it is for snapshot isolation and all above. */
export const conclude = (placement: Placement): Conclusions => {
  const { committed, history, isPassing, owners, patience, previous, versions } = placement
  const chains = placement.chains.copy()
  const lost: Array<Conclusions["lost"][number]> = []
  for (let i = 0; i < owners.length; i++) {
    patience.spend()
    const version = versions[i]!
    if (
      history.kinds.at(i) !== WRITE || isPassing[i] === 1 || committed[owners[i]!] === 0
      || chains.before[version] !== NONE
    ) continue
    let first = i
    while (previous[first] !== NONE) first = previous[first]!
    const read = history.kinds.at(first) === READ ? versions[first]! : NONE
    if (read === NONE || chains.follow(version, read)) continue
    lost.push({ first: makerOf(placement, chains.after[read]!), second: owners[i]! })
  }
  return concluded(placement, chains, lost)
}
