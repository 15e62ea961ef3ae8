/** Renamings of interchangeable names, and the one renaming of a state that stands for its class. */
import { absent, PairMap } from "../../explorer/Tables.ts"
import { grouped } from "../../pages/text.ts"
import { numberOf, ProtocolError, show, valueOf } from "../values/index.ts"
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

const pairsIn = (value: object): ReadonlyArray<readonly [unknown, unknown]> =>
  value instanceof Map || value instanceof Set || Array.isArray(value) ? [...value.entries()] : Object.entries(value)

const renamed = (value: unknown, by: ReadonlyMap<unknown, string>): unknown => {
  if (typeof value !== "object" || value === null) return by.get(value) ?? value
  if (Array.isArray(value)) return value.map((item) => renamed(item, by))
  if (value instanceof Set) return new Set([...value].map((element) => renamed(element, by)))
  const pairs = pairsIn(value).map(([key, at]) => [renamed(key, by), renamed(at, by)] as const)
  return value instanceof Map ? new Map(pairs) : Object.fromEntries(pairs)
}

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
  private readonly groupOf: ReadonlyMap<unknown, number>
  private readonly orders = new Rows()
  private readonly maps: Array<ReadonlyMap<unknown, string>> = []
  /** From a composite value and a renaming to the renamed value. */
  private readonly images = new PairMap()
  /** From a composite value and a name to the name's signature in it. */
  private readonly signatures = new PairMap()

  constructor(groups: ReadonlyArray<ReadonlyArray<string>>) {
    const names = this.names = Array.isArray(groups) && groups.every(Array.isArray) ? groups.flat() : []
    if (names.length === 0 || names.some((name) => typeof name !== "string") || new Set(names).size < names.length) {
      throw new ProtocolError(`symmetry must be groups of distinct strings, such as [["a", "b"]]`)
    }
    this.groups = groups.map((group) => group.map((name) => names.indexOf(name)))
    this.groupOf = new Map(groups.flatMap((group, k) => group.map((name) => [name, k])))
    this.swaps = this.groups.flatMap((group) => group.slice(1).map((name) => this.swap(name - 1, name)))
  }

  /** A renaming that looks random, and depends only on the seed. */
  shuffle(seed: number): number {
    const lot = (name: number): number => mixed(mixed(seed, name), 0)
    return this.of(this.groups.flatMap((group) => group.toSorted((a, b) => lot(a) - lot(b))))
  }

  text(renaming: number): string {
    return [...this.maps[renaming]!].flatMap(([a, b]) => a === b ? [] : [`${show(a)} to ${show(b)}`]).sort().join(", ")
  }

  image(value: number, renaming: number): number {
    const known = value < 0 ? absent : this.images.get(value, spread(renaming))
    if (known !== absent) return known
    const image = numberOf(renamed(valueOf(value), this.maps[renaming]!))
    if (value >= 0) this.images.set(value, spread(renaming), image)
    return image
  }

  /**
   * The same row for all renamings of a state: the least of those that sort the names by their signatures. Names with
   * one signature are tried in every order, unless swapping them changes nothing.
   */
  canonical(row: Row): Row {
    let orders: ReadonlyArray<Order> = [[]]
    for (const tie of this.groups.flatMap((group) => this.ties(group, row))) {
      const isFree = tie.slice(1).every((name) => {
        const swap = this.swap(tie[0]!, name)
        return row.every((value) => this.image(value, swap) === value)
      })
      if (!isFree && tie.reduce((count, _, k) => count * (k + 1), orders.length) > mostOrders) {
        throw new ProtocolError(`symmetry: a state needs more than ${grouped(mostOrders)} renamings: list fewer names`)
      }
      const tails = isFree ? [tie] : permutations(tie)
      orders = orders.flatMap((head) => tails.map((tail) => [...head, ...tail]))
    }
    return orders
      .map((order) => this.of(order))
      .map((renaming) => row.map((value) => this.image(value, renaming)))
      .reduce((least, image) => isLess(image, least) ? image : least)
  }

  private of(order: Order): number {
    const renaming = this.orders.add(Int32Array.from(order), 0, order.length)
    this.maps[renaming] ??= new Map(order.map((name, k) => [this.names[name], this.names[k]!]))
    return renaming
  }

  private swap(a: number, b: number): number {
    return this.of(this.names.map((_, k) => k === a ? b : k === b ? a : k))
  }

  /** The names of a group, sorted into lists with one signature each. */
  private ties(group: Order, row: Row): ReadonlyArray<Order> {
    const ties = Map.groupBy(group, (name) => row.reduce((hash, value) => mixed(hash, this.signature(value, name)), 0))
    return [...ties].sort(([a], [b]) => a - b).map(([, names]) => names)
  }

  private signature(value: number, name: number): number {
    const known = value < 0 ? absent : this.signatures.get(value, spread(name))
    if (known !== absent) return known
    const signature = this.hash(valueOf(value), this.names[name]!)
    if (value >= 0) this.signatures.set(value, spread(name), signature)
    return signature
  }

  /** A hash that tells `name` from the other names of its group, and no two of those from each other. */
  private hash(value: unknown, name: string): number {
    if (typeof value !== "object" || value === null) {
      return value === name ? 0 : mixed(1, this.groupOf.get(value) ?? numberOf(value))
    }
    const hashes = pairsIn(value).map(([key, at]) => mixed(this.hash(key, name), this.hash(at, name)))
    return hashes.reduce((sum, hash) => (sum + hash) & 0x7fffffff, 1)
  }
}
