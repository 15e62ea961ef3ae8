/** Renamings of interchangeable names, and the one renaming of a state that stands for its class. */
import { absent, Ints, PairMap } from "../../explorer/Tables.ts"
import { grouped } from "../../pages/text.ts"
import { numberOf, ProtocolError, show } from "../values/index.ts"
import { array, rowOf, set, withParts } from "../values/numbers.ts"
import { Rows } from "../values/Rows.ts"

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

/** `PairMap` keeps consecutive second components together, which would make long runs here. */
const spread = (key: number): number => Math.imul(key, 0x85ebca6b)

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
  /** The signatures of all names in a composite value are a run in `signatures`. Per value: its start, or -1. */
  private readonly starts = new Ints()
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

  imageOfRow(row: Row, renaming: number): Row {
    const image = new Int32Array(row.length)
    for (let k = 0; k < row.length; k++) image[k] = this.image(row[k]!, renaming)
    return image
  }

  /**
   * The same row for all renamings of a state: the least of those that sort the names by their signatures. Names with
   * one signature are tried in every order, unless swapping them changes nothing.
   */
  canonical(row: Row): Row {
    const signatures = this.numbers.map((_, name) => {
      let hash = 0
      for (let k = 0; k < row.length; k++) hash = mixed(hash, this.signature(row[k]!, name))
      return hash
    })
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
    return orders
      .map((order) => this.imageOfRow(row, this.of(order)))
      .reduce((least, image) => isLess(image, least) ? image : least)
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

  /** A hash of a value that tells `name` from the other names of its group, and no two of those from each other. */
  private signature(value: number, name: number): number {
    if (value < 0) {
      const other = this.indices.get(value)
      return other === name ? 0 : mixed(1, other === undefined ? value : this.groupOf[other]!)
    }
    const { signatures, starts } = this
    while (starts.length <= value) starts.push(-1)
    if (starts.items[value]! < 0) {
      const row = rowOf(value)
      const hashes = this.numbers.map((_, other) => this.signatureOfParts(row, other))
      starts.items[value] = signatures.length
      for (const hash of hashes) signatures.push(hash)
    }
    return signatures.items[starts.items[value]! + name]!
  }

  /** A sum, since the order of elements and keys in a row depends on their names. */
  private signatureOfParts(row: Int32Array, name: number): number {
    let sum = 1
    for (let at = 1; at < row.length; at++) {
      const key = row[0] === array ? at : row[0] === set ? 0 : this.signature(row[at++]!, name)
      sum = sum + mixed(key, this.signature(row[at]!, name)) & 0x7fffffff
    }
    return sum
  }
}
