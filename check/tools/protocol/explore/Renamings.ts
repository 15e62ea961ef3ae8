/** Renamings of interchangeable names, and the one renaming of a state that stands for its class. */
import { absent, Ints, PairMap } from "../../explorer/Tables.ts"
import { grouped } from "../../pages/text.ts"
import { numberOf, ProtocolError, show } from "../values/index.ts"
import { array, rowOf, set, withParts } from "../values/numbers.ts"
import { Rows, spread } from "../values/Rows.ts"

/** A list of names, as their indices. */
type Order = ReadonlyArray<number>
/** The numbers of a state's values. */
type Row = Int32Array

/** The orders of eight names that a state relates to each other, and that their signatures cannot tell apart. */
const mostOrders = 40_320

const permutations = (names: Order): ReadonlyArray<Order> =>
  names.length === 0
    ? [[]]
    : names.flatMap((name, k) => permutations(names.toSpliced(k, 1)).map((rest) => [name, ...rest]))

const mixed = (a: number, b: number): number => {
  const hash = Math.imul(Math.imul(a ^ a >>> 15, 0x9e3779b1) + b + 1, 0x85ebca6b)
  return (hash ^ hash >>> 13) & 0x7fffffff
}

const isLess = (a: Row, b: Row): boolean => {
  const place = a.findIndex((value, k) => value !== b[k])
  return place >= 0 && a[place]! < b[place]!
}

/** A renaming is a number. It is made from an order, and renames the order's k-th name to the k-th of all names. */
export class Renamings {
  /** The swaps of neighbours in a group. Every renaming is a sequence of them. */
  readonly swaps: ReadonlyArray<number>
  private readonly names: ReadonlyArray<string>
  private readonly groups: ReadonlyArray<Order>
  /** From the number of a name's value to the name's index. */
  private readonly indices: ReadonlyMap<number, number>
  /** Per name: the number of its value, and its group. */
  private readonly numbers: ReadonlyArray<number>
  private readonly groupOf: ReadonlyArray<number>
  private readonly orders = new Rows()
  /** The order that is being looked up. */
  private readonly order: Int32Array
  /** Per renaming: the new name of each name. */
  private readonly targets: Array<Order> = []
  private readonly identity: number
  /** From a composite value and a renaming to the renamed value. */
  private readonly images = new PairMap()
  /** The signatures of all names in a value are a run in `signatures`. Per composite value: its start, or -1. */
  private readonly starts = new Ints()
  private readonly startsOfAtoms = new Map<number, number>()
  private readonly signatures = new Ints()

  constructor(groups: ReadonlyArray<ReadonlyArray<string>>) {
    const names = this.names = Array.isArray(groups) && groups.every(Array.isArray) ? groups.flat() : []
    if (names.length === 0 || names.some((name) => typeof name !== "string") || new Set(names).size < names.length) {
      throw new ProtocolError(`symmetry must be groups of distinct strings, such as [["a", "b"]]`)
    }
    this.groups = groups.map((group) => group.map((name) => names.indexOf(name)))
    this.numbers = names.map((name) => numberOf(name))
    this.indices = new Map(this.numbers.map((number, name) => [number, name]))
    this.groupOf = groups.flatMap((group, k) => group.map(() => k))
    this.order = new Int32Array(names.length)
    this.identity = this.of(this.groups.flat())
    this.swaps = this.groups.flatMap((group) => group.slice(1).map((name) => this.swap(name - 1, name)))
  }

  /** A renaming that looks random, and depends only on the seed. */
  shuffle(seed: number): number {
    return this.of(this.sortedBy(this.names.map((_, name) => mixed(mixed(seed, name), 0))))
  }

  text(renaming: number): string {
    const { names } = this
    return this.targets[renaming]!.flatMap((b, a) => a === b ? [] : [`${show(names[a])} to ${show(names[b])}`]).sort()
      .join(", ")
  }

  /** The number of a renamed value. Each part is renamed only once, and no object is made. */
  image(value: number, renaming: number): number {
    if (renaming === this.identity) return value
    if (value < 0) {
      const name = this.indices.get(value)
      return name === undefined ? value : this.numbers[this.targets[renaming]![name]!]!
    }
    const known = this.images.get(value, spread(renaming))
    if (known !== absent) return known
    const image = withParts(value, (part) => this.image(part, renaming))
    this.images.set(value, spread(renaming), image)
    return image
  }

  /** Changes the row in place. */
  rename(row: Row, renaming: number): Row {
    for (let k = 0; k < row.length; k++) row[k] = this.image(row[k]!, renaming)
    return row
  }

  /**
   * Makes the row the same for all renamings of a state: the least of those that sort the names by their signatures.
   * Names with one signature are tried in every order, unless swapping them changes nothing.
   */
  canonicalize(row: Row): void {
    const signatures = this.numbers.map(() => 0)
    for (const value of row) {
      const at = this.signaturesOf(value)
      const { items } = this.signatures
      for (let name = 0; name < signatures.length; name++)
        signatures[name] = mixed(signatures[name]!, items[at + name]!)
    }
    const sorted = this.sortedBy(signatures)
    let orders: ReadonlyArray<Order> = [sorted]
    for (let start = 0, end = 1; start < sorted.length; start = end++) {
      const first = sorted[start]!
      while (
        end < sorted.length && this.groupOf[end] === this.groupOf[start]
        && signatures[sorted[end]!] === signatures[first]
      ) end++
      if (end === start + 1) continue
      const tie = sorted.slice(start, end)
      const isFree = tie.slice(1).every((name) => {
        const swap = this.swap(first, name)
        return row.every((value) => this.image(value, swap) === value)
      })
      if (isFree) continue
      if (tie.reduce((count, _, k) => count * (k + 1), orders.length) > mostOrders) {
        throw new ProtocolError(`symmetry: a state needs more than ${grouped(mostOrders)} renamings: list fewer names`)
      }
      const tails = permutations(tie)
      orders = orders.flatMap((order) => tails.map((tail) => order.toSpliced(start, tail.length, ...tail)))
    }
    if (orders.length === 1) return void this.rename(row, this.of(sorted))
    const images = orders.map((order) => this.rename(row.slice(), this.of(order)))
    row.set(images.reduce((least, image) => isLess(image, least) ? image : least))
  }

  /** The order in which each group is sorted by the keys of its names. */
  private sortedBy(keys: ReadonlyArray<number>): Order {
    const { groupOf } = this
    const order: Array<number> = []
    for (let name = 0; name < keys.length; name++) {
      let to = name
      for (; to > 0 && groupOf[to - 1] === groupOf[name] && keys[order[to - 1]!]! > keys[name]!; to--)
        order[to] = order[to - 1]!
      order[to] = name
    }
    return order
  }

  private of(order: Order): number {
    for (let k = 0; k < order.length; k++) this.order[k] = order[k]!
    const renaming = this.orders.add(this.order, 0, order.length)
    this.targets[renaming] ??= order.map((_, name) => order.indexOf(name))
    return renaming
  }

  private swap(a: number, b: number): number {
    return this.of(this.names.map((_, k) => k === a ? b : k === b ? a : k))
  }

  /**
   * The start of a value's run in `signatures`. A name's signature is a hash of the value that tells that name from the
   * other names of its group, and no two of those from each other.
   */
  private signaturesOf(value: number): number {
    if (value < 0) return this.startsOfAtoms.get(value) ?? this.signAtom(value)
    const { starts } = this
    while (starts.length <= value) starts.push(-1)
    return starts.items[value]! >= 0 ? starts.items[value]! : this.signComposite(value)
  }

  private signAtom(value: number): number {
    const [start, own] = [this.signatures.length, this.indices.get(value)]
    const hash = mixed(1, own === undefined ? value : this.groupOf[own]!)
    this.names.forEach((_, name) => this.signatures.push(name === own ? 0 : hash))
    this.startsOfAtoms.set(value, start)
    return start
  }

  /** A signature is a sum over the parts, since the order of elements and keys in a row depends on their names. */
  private signComposite(value: number): number {
    const { names: { length }, signatures } = this
    const row = rowOf(value)
    const start = this.starts.items[value] = signatures.length
    for (let name = 0; name < length; name++) signatures.push(1)
    for (let at = 1; at < row.length; at++) {
      const keys = row[0] === array || row[0] === set ? -1 : this.signaturesOf(row[at++]!)
      const parts = this.signaturesOf(row[at]!)
      const { items } = signatures
      for (let name = 0; name < length; name++) {
        const key = keys >= 0 ? items[keys + name]! : row[0] === array ? at : 0
        items[start + name] = items[start + name]! + mixed(key, items[parts + name]!) & 0x7fffffff
      }
    }
    return start
  }
}
