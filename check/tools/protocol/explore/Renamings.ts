/** Renamings of interchangeable names, and the hash that all renamings of a state share. */
import { grouped } from "../../pages/text.ts"
import { rebuilt } from "../twin/copies.ts"
import { areEqual, mix, newHash, paired, setHash } from "../twin/Hash.ts"
import type { Hash } from "../twin/Hash.ts"
import type { State } from "../twin/index.ts"
import { atom, keyAt, set, Snapshot, snapshotOf } from "../twin/Snapshot.ts"
import { addVariable } from "../twin/State.ts"
import { ProtocolError, same, show } from "../values/index.ts"

/** A list of names, as their indices. */
type Order = ReadonlyArray<number>
/** The new name of each name. */
export type Renaming = ReadonlyArray<number>

/** The orders of eight names that a state relates to each other, and that their signatures cannot tell apart. */
const mostOrders = 40_320

const permutations = (names: Order): ReadonlyArray<Order> =>
  names.length === 0
    ? [[]]
    : names.flatMap((name, k) => permutations(names.toSpliced(k, 1)).map((rest) => [name, ...rest]))

/** The renaming of the order's k-th name to the k-th of all names. */
const renamingOf = (order: Order): Renaming => {
  const renaming = order.slice()
  for (let k = 0; k < order.length; k++) renaming[order[k]!] = k
  return renaming
}

const lesser = (x: Hash, y: Hash): Hash => (x.a - y.a || x.b - y.b || x.c - y.c) < 0 ? x : y

/**
 * The signatures of a value are a list. Searches share the snapshots of atoms, so it starts with the number of its
 * `Renamings`. The index of the name follows, if the value is one, and then a word for each name.
 */
const [ownerAt, nameAt, wordsAt] = [0, 1, 2]
let owners = 0

/** The hash of the latest renamed composite value. */
const latest = new Snapshot(null, atom, [], [])

export class Renamings {
  /** The swaps of neighbours in a group. Every renaming is a sequence of them. */
  readonly swaps: ReadonlyArray<Renaming>
  private readonly names: ReadonlyArray<Snapshot>
  private readonly groupOf: ReadonlyArray<number>
  private readonly owner = owners++
  /** The signatures of each value without a name. */
  private readonly nameless: ReadonlyArray<number> = [this.owner]
  private readonly blank: ReadonlyArray<number>

  constructor(groups: ReadonlyArray<ReadonlyArray<string>>) {
    const names = Array.isArray(groups) && groups.every(Array.isArray) ? groups.flat() : []
    if (names.length === 0 || names.some((name) => typeof name !== "string") || new Set(names).size < names.length) {
      throw new ProtocolError(`symmetry must be groups of distinct strings, such as [["a", "b"]]`)
    }
    this.names = names.map((name) => snapshotOf(name))
    this.groupOf = groups.flatMap((group, k) => group.map(() => k))
    this.blank = [this.owner, -1, ...names.map(() => 0)]
    this.swaps = this.groupOf.flatMap((group, name) =>
      group === this.groupOf[name - 1] ? [this.swap(name - 1, name)] : []
    )
  }

  /** A renaming that looks random, and depends only on the seed. */
  shuffle(seed: number): Renaming {
    return this.sortedBy(this.blank.map((_, k) => paired(seed, k)))
  }

  text(renaming: Renaming): string {
    const names = this.names.map(({ value }) => show(value))
    return renaming.flatMap((b, a) => a === b ? [] : [`${names[a]} to ${names[b]}`]).sort().join(", ")
  }

  /** Makes renamed copies. Parts without a name stay, and one object gets one copy. */
  copier(renaming: Renaming): (value: Snapshot) => unknown {
    const copies = new Map<unknown, unknown>()
    const copy = (part: Snapshot): unknown => {
      const signatures = this.signaturesOf(part)
      if (signatures === this.nameless) return part.value
      if (part.kind === atom) return this.names[renaming[signatures[nameAt]!]!]!.value
      if (part.isFixed) return same(rebuilt(part, copy))
      let made = copies.get(part.value)
      if (made === undefined) copies.set(part.value, made = rebuilt(part, copy))
      return made
    }
    return copy
  }

  /** The hash of a renamed state. No object is made. */
  image({ parts }: State<unknown>, renaming: Renaming): Hash {
    const hash = newHash()
    for (let place = 0; place < parts.length; place++) addVariable(hash, place, this.hashOf(parts[place]!, renaming))
    return hash
  }

  /**
   * The least hash of the renamings that sort the names by their signatures. Names with one signature are tried in every
   * order, unless swapping them changes nothing.
   */
  classOf(state: State<unknown>): Hash {
    const { groupOf } = this
    const signatures = this.blank.slice()
    state.parts.forEach((part, place) => this.addPair(signatures, snapshotOf(place), part))
    const sorted = this.sortedBy(signatures)
    let orders: ReadonlyArray<Order> = [sorted]
    for (let start = 0, end = 1; start < sorted.length; start = end++) {
      const first = sorted[start]!
      const word = signatures[wordsAt + first]
      while (end < sorted.length && groupOf[end] === groupOf[start] && signatures[wordsAt + sorted[end]!] === word)
        end++
      if (end === start + 1) continue
      const tie = sorted.slice(start, end)
      if (tie.slice(1).every((name) => areEqual(this.image(state, this.swap(first, name)), state))) continue
      if (tie.reduce((count, _, k) => count * (k + 1), orders.length) > mostOrders) {
        throw new ProtocolError(`symmetry: a state needs more than ${grouped(mostOrders)} renamings: list fewer names`)
      }
      const tails = permutations(tie)
      orders = orders.flatMap((order) => tails.map((tail) => order.toSpliced(start, tail.length, ...tail)))
    }
    return orders.map((order) => this.image(state, renamingOf(order))).reduce(lesser)
  }

  /** The hash that the snapshot of the renamed value would have. The next call may overwrite the result. */
  private hashOf(value: Snapshot, renaming: Renaming): Hash {
    const signatures = this.signaturesOf(value)
    if (signatures === this.nameless) return value
    return value.kind === atom ? this.names[renaming[signatures[nameAt]!]!]! : this.hashOfComposite(value, renaming)
  }

  private hashOfComposite(value: Snapshot, renaming: Renaming): Hash {
    const { keys, kind, parts } = value
    let a = 0, b = 0, c = kind
    for (let k = 0; k < (kind === set ? keys : parts).length; k++) {
      const { a: keyA, b: keyB, c: keyC } = this.hashOf(keyAt(value, k), renaming)
      const part = kind === set ? undefined : this.hashOf(parts[k]!, renaming)
      a = a + (part === undefined ? keyA : paired(keyA, part.a)) | 0
      b = b + (part === undefined ? keyB : paired(keyB, part.b)) | 0
      c = c + (part === undefined ? keyC : paired(keyC, part.c)) | 0
    }
    setHash(latest, a, b, c)
    return latest
  }

  /** The order in which each group is sorted by the signatures of its names. */
  private sortedBy(signatures: ReadonlyArray<number>): Order {
    const { groupOf } = this
    const order = groupOf.slice()
    for (let name = 0; name < groupOf.length; name++) {
      const word = signatures[wordsAt + name]!
      let to = name
      for (; to > 0 && groupOf[to - 1] === groupOf[name] && signatures[wordsAt + order[to - 1]!]! > word; to--) {
        order[to] = order[to - 1]!
      }
      order[to] = name
    }
    return order
  }

  private swap(a: number, b: number): Renaming {
    return this.names.map((_, k) => k === a ? b : k === b ? a : k)
  }

  /** A name's word is a hash of the value that tells that name from the others of its group, and no two of those. */
  private signaturesOf(value: Snapshot): ReadonlyArray<number> {
    const known = value.signatures
    return known !== undefined && known[ownerAt] === this.owner ? known : value.signatures = this.sign(value)
  }

  private sign(value: Snapshot): ReadonlyArray<number> {
    const { keys, kind, parts } = value
    if (kind === atom) {
      const own = this.names.findIndex((name) => name.value === value.value)
      if (own < 0) return this.nameless
      return [this.owner, own, ...this.names.map((_, name) => mix(name === own ? 1 : 2 + this.groupOf[own]!))]
    }
    const signatures = this.blank.slice()
    const elements = kind === set ? keys : parts
    let hasName = false
    for (let k = 0; k < elements.length; k++)
      hasName = this.addPair(signatures, keyAt(value, k), elements[k]!) || hasName
    return hasName ? signatures : this.nameless
  }

  /** The order of elements and keys depends on their names, so a word is a sum. False if the pair has no name. */
  private addPair(sum: Array<number>, key: Snapshot, part: Snapshot): boolean {
    const { nameless } = this
    const ofKey = this.signaturesOf(key)
    const ofPart = this.signaturesOf(part)
    for (let at = wordsAt; at < sum.length; at++) {
      sum[at] = sum[at]! + paired(ofKey === nameless ? key.a : ofKey[at]!, ofPart === nameless ? part.a : ofPart[at]!)
        | 0
    }
    return ofKey !== nameless || ofPart !== nameless
  }
}
