/**
 * Maps that are values: a change makes a new table, which shares with the old one all but the way to the change. A hash
 * table as a tree (Bagwell, "Ideal Hash Trees", 2001): on each level five bits of a key's hash choose one of 32 ways, and
 * a branch has a node for each way that leads to an entry.
 *
 * A table is plain JSON and depends on its entries only, not on how they came there: tables with the same entries are
 * equal all through, and their texts are.
 *
 * Entries can have a measure, such as when each expires. Every node knows the least one in it, so that `removeBelow`
 * looks only where there is something to remove.
 */

/** The keys of one table are all strings, or all numbers. */
export type Key = string | number

/** One entry. */
interface Leaf<K extends Key, A> {
  readonly size: 1
  /** Its measure. */
  readonly least: number
  readonly key: K
  readonly value: A
}

/** Two entries or more, or none. */
interface Branch<K extends Key, A> {
  /** How many entries. */
  readonly size: number
  /** The least of their measures; 0 without entries. */
  readonly least: number
  /** The ways that lead to an entry, a bit each; 0 where no bits of the hash are left: all have the same. */
  readonly ways: number
  /** By way; where no bits are left: by key. */
  readonly nodes: ReadonlyArray<Table<K, A>>
}

export type Table<K extends Key, A> = Leaf<K, A> | Branch<K, A>

export const empty: Table<never, never> = { size: 0, least: 0, ways: 0, nodes: [] }

/** FNV-1a of a string's UTF-16 units; the low 32 bits of a number. The upper half has a say in the first ways, too. */
const hashOf = (key: Key): number => {
  let hash = 0x811c9dc5
  if (typeof key === "number") hash = key | 0
  else for (let n = 0; n < key.length; n++) hash = Math.imul(hash ^ key.charCodeAt(n), 0x01000193)
  return hash ^ (hash >>> 16)
}

/** The way by the five bits of the hash from `shift` on, as a bit; 0 where none are left. */
const wayOf = (hash: number, shift: number): number => shift < 32 ? 1 << (hash >>> shift) : 0

/** How many bits are set. */
const count = (bits: number): number => {
  const pairs = bits - ((bits >>> 1) & 0x55555555)
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333)
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24
}

/** Where in `nodes` the key's node is; without one: `~` of where it would be. */
const placeOf = <K extends Key, A>({ nodes, ways }: Branch<K, A>, key: K, way: number): number => {
  if (way !== 0) {
    const place = count(ways & (way - 1))
    return (ways & way) === 0 ? ~place : place
  }
  const leaves = nodes as ReadonlyArray<Leaf<K, A>>
  const place = leaves.filter((leaf) => leaf.key < key).length
  return leaves[place]?.key === key ? place : ~place
}

/** What lies that way. */
const nodeAt = <K extends Key, A>({ nodes, ways }: Branch<K, A>, way: number): Table<K, A> =>
  (ways & way) === 0 ? empty : nodes[count(ways & (way - 1))]!

const leastOf = (nodes: ReadonlyArray<Table<Key, unknown>>): number =>
  nodes.reduce((least, node) => Math.min(least, node.least), Infinity)

const inserted = <K extends Key, A>(to: Branch<K, A>, place: number, way: number, leaf: Leaf<K, A>): Branch<K, A> => {
  const nodes = to.nodes.toSpliced(place, 0, leaf)
  return { size: to.size + 1, least: leastOf(nodes), ways: to.ways | way, nodes }
}

const replaced = <K extends Key, A>(of: Branch<K, A>, place: number, after: Table<K, A>): Branch<K, A> => {
  const before = of.nodes[place]!
  const nodes = of.nodes.with(place, after)
  // The others needn't be looked at, unless the least may have been the one that is gone.
  const least = after.least <= of.least ? after.least : before.least > of.least ? of.least : leastOf(nodes)
  return { size: of.size - before.size + after.size, least, ways: of.ways, nodes }
}

const cut = <K extends Key, A>(from: Branch<K, A>, place: number, way: number): Branch<K, A> => {
  const nodes = from.nodes.toSpliced(place, 1)
  return { size: from.size - 1, least: leastOf(nodes), ways: from.ways & ~way, nodes }
}

/** The key's value, if it is there. */
export const get = <K extends Key, A>(table: Table<K, A>, key: K): A | undefined => {
  const hash = hashOf(key)
  let node = table
  for (let shift = 0; !("key" in node); shift += 5) {
    const place = placeOf(node, key, wayOf(hash, shift))
    if (place < 0) return undefined
    node = node.nodes[place]!
  }
  return node.key === key ? node.value : undefined
}

/** The table with this entry; itself, if it is in there. `measure` depends on nothing but key and value. */
export const set = <K extends Key, A>(table: Table<K, A>, key: K, value: A, measure = 0): Table<K, A> => {
  const leaf: Leaf<K, A> = { size: 1, least: measure, key, value }
  return table.size === 0 ? leaf : put(table, leaf, hashOf(key), 0)
}

const put = <K extends Key, A>(node: Table<K, A>, leaf: Leaf<K, A>, hash: number, shift: number): Table<K, A> => {
  if ("key" in node) {
    if (node.key === leaf.key) return node.value === leaf.value ? node : leaf
    return put(put<K, A>(empty, node, hashOf(node.key), shift), leaf, hash, shift)
  }
  const way = wayOf(hash, shift)
  const place = placeOf(node, leaf.key, way)
  if (place < 0) return inserted(node, ~place, way, leaf)
  const before = node.nodes[place]!
  const after = put(before, leaf, hash, shift + 5)
  return after === before ? node : replaced(node, place, after)
}

/** The table without the key; itself, if it isn't there. */
export const remove = <K extends Key, A>(table: Table<K, A>, key: K): Table<K, A> => without(table, key, hashOf(key), 0)

const without = <K extends Key, A>(node: Table<K, A>, key: K, hash: number, shift: number): Table<K, A> => {
  if ("key" in node) return node.key === key ? empty : node
  const way = wayOf(hash, shift)
  const place = placeOf(node, key, way)
  if (place < 0) return node
  const before = node.nodes[place]!
  const after = without(before, key, hash, shift + 5)
  if (after === before) return node
  const rest = after.size === 0 ? cut(node, place, way) : replaced(node, place, after)
  // An entry that is left alone moves up: where it lies depends on the others that are there.
  return rest.size === 1 ? rest.nodes[0]! : rest
}

/** The table without the entries whose measures are less than `bound`; itself, if there are none. */
export const removeBelow = <K extends Key, A>(table: Table<K, A>, bound: number): Table<K, A> =>
  leavesBelow(table, bound).reduce((rest, { key }) => remove(rest, key), table)

/** The leaves whose measures are less than `bound`, beside those that were `found`. */
const leavesBelow = <K extends Key, A>(
  node: Table<K, A>,
  bound: number,
  found: Array<Leaf<K, A>> = []
): Array<Leaf<K, A>> => {
  if (node.least >= bound) return found
  if ("key" in node) found.push(node)
  else for (const each of node.nodes) leavesBelow(each, bound, found)
  return found
}

/** The branch with these nodes in the places of its own, less the empty ones. An entry that is left alone moves up. */
const rebuilt = <K extends Key, A>(of: Branch<Key, unknown>, all: ReadonlyArray<Table<K, A>>): Table<K, A> => {
  const nodes: Array<Table<K, A>> = []
  let [size, ways, rest] = [0, 0, of.ways]
  for (const node of all) {
    if (node.size > 0) {
      nodes.push(node)
      size += node.size
      ways |= rest & -rest
    }
    rest &= rest - 1
  }
  return size === 0 ? empty : size === 1 ? nodes[0]! : { size, least: leastOf(nodes), ways, nodes }
}

/** The table without the keys; itself, if none is there. Each branch is copied once, however many keys leave it. */
export const removeAll = <K extends Key, A>(table: Table<K, A>, keys: ReadonlyArray<K>): Table<K, A> => {
  if (table.size === 0) return table
  const hashes = keys.map(hashOf)
  /** `leaving`: the positions in `keys` of those whose ways lead to this node. */
  const withoutAll = (node: Table<K, A>, leaving: ReadonlyArray<number>, shift: number): Table<K, A> => {
    if ("key" in node || node.ways === 0 || leaving.length < 2) {
      return leaving.reduce<Table<K, A>>((rest, n) => without(rest, keys[n]!, hashes[n]!, shift), node)
    }
    const byPlace = new Array<Array<number> | undefined>(node.nodes.length)
    for (const n of leaving) {
      const place = placeOf(node, keys[n]!, wayOf(hashes[n]!, shift))
      if (place >= 0) (byPlace[place] ??= []).push(n)
    }
    const after = rebuilt(
      node,
      node.nodes.map((each, place) => byPlace[place] ? withoutAll(each, byPlace[place], shift + 5) : each)
    )
    return after.size === node.size ? node : after
  }
  return withoutAll(table, keys.map((_, n) => n), 0)
}

/** At most `limit` of the entries whose measures are less than `bound`, and all other entries. No key is hashed. */
export const splitBelow = <K extends Key, A>(
  table: Table<K, A>,
  bound: number,
  limit: number
): readonly [below: Table<K, A>, rest: Table<K, A>] => {
  if (limit === 0 || table.least >= bound) return [empty, table]
  if ("key" in table) return [table, empty]
  const below: Array<Table<K, A>> = []
  const rest: Array<Table<K, A>> = []
  let room = limit
  for (const node of table.nodes) {
    const [taken, left] = splitBelow(node, bound, room)
    below.push(taken)
    rest.push(left)
    room -= taken.size
  }
  return [rebuilt(table, below), rebuilt(table, rest)]
}

/**
 * The table without the keys of `other`; `removed` is called for each entry that goes. A key takes the same ways in both
 * tables, so they are walked side by side, and each branch is copied once however many keys leave it.
 */
export const difference = <K extends Key, A>(
  table: Table<K, A>,
  other: Table<K, unknown>,
  removed: (key: K, value: A) => void,
  shift = 0
): Table<K, A> => {
  if (other.size === 0) return table
  if ("key" in table) {
    const isGone = "key" in other ? other.key === table.key : without(other, table.key, hashOf(table.key), shift) !== other
    if (isGone) removed(table.key, table.value)
    return isGone ? empty : table
  }
  let rest = table.ways
  return rebuilt(table, table.nodes.map((node) => {
    const way = rest & -rest
    rest &= rest - 1
    const part = way === 0 ? other : "key" in other ? (wayOf(hashOf(other.key), shift) === way ? other : empty) : nodeAt(other, way)
    return difference(node, part, removed, shift + 5)
  }))
}

/** All of them, in an order that is the same for equal tables, and one by one: who takes them needn't take all at once. */
export function* walk<K extends Key, A>(table: Table<K, A>): Generator<readonly [K, A]> {
  const stack = [table]
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    if ("key" in node) yield [node.key, node.value]
    else for (let n = node.nodes.length - 1; n >= 0; n--) stack.push(node.nodes[n]!)
  }
}

/**
 * Where a key is in the order of `walk`, whatever else is in the table: by the ways that lead there. Keys of one hash have the same
 * place, of 32 bits.
 */
export const placeOfKey = (key: Key): number => {
  const hash = hashOf(key)
  let place = 0
  for (let shift = 0; shift < 30; shift += 5) place = place * 32 + (hash >>> shift & 31)
  return place * 4 + (hash >>> 30)
}

/** The way at this shift to what has the place, or is after it. */
const wayAt = (place: number, shift: number): number => shift < 30 ? place >>> (27 - shift) & 31 : place & 3

/** The entries from a place on, as `walk` has them. */
export function* walkFrom<K extends Key, A>(table: Table<K, A>, place: number, shift = 0): Generator<readonly [K, A]> {
  if ("key" in table) {
    if (placeOfKey(table.key) >= place) yield [table.key, table.value]
  } else if (table.ways === 0) yield* walk(table)
  else {
    const first = wayAt(place, shift)
    let n = 0
    for (let way = 0; way < 32; way++) {
      if ((table.ways >>> way & 1) === 0) continue
      const node = table.nodes[n++]!
      if (way === first) yield* walkFrom(node, place, shift + 5)
      else if (way > first) yield* walk(node)
    }
  }
}

/**
 * So many keys from a place on, or some more: those of one place come together, so that none comes twice. `next`: the place of the one after
 * them; null: there is none.
 */
export const keysFrom = <K extends Key>(table: Table<K, unknown>, place: number, count: number): { readonly keys: ReadonlyArray<K>; readonly next: number | null } => {
  const keys: Array<K> = []
  let last = -1
  for (const [key] of walkFrom(table, place)) {
    const at = placeOfKey(key)
    if (keys.length >= count && at !== last) return { keys, next: at }
    keys.push(key)
    last = at
  }
  return { keys, next: null }
}

/**
 * What makes the one table the other: entries that are new or have another value, and keys that are gone, with `undefined`.
 * What both share is passed over, so it takes as long as there are changes, if the one was made of the other.
 */
export function* changes<K extends Key, A>(from: Table<K, A>, to: Table<K, A>): Generator<readonly [K, A | undefined]> {
  if (from === to) return
  if ("key" in from || "key" in to || from.ways === 0 || to.ways === 0) {
    const gone = new Map(walk(from))
    for (const [key, value] of walk(to)) {
      if (gone.get(key) !== value) yield [key, value]
      gone.delete(key)
    }
    for (const key of gone.keys()) yield [key, undefined]
    return
  }
  for (let ways = from.ways | to.ways; ways !== 0; ways &= ways - 1) {
    const way = ways & -ways
    const before = nodeAt(from, way)
    const after = nodeAt(to, way)
    if (before === after) continue
    if (!("key" in before && "key" in after && before.key === after.key)) yield* changes(before, after)
    else if (before.value !== after.value) yield [after.key, after.value]
  }
}

/** In the order of their keys. */
export const entries = <K extends Key, A>(table: Table<K, A>): ReadonlyArray<readonly [K, A]> =>
  leavesBelow(table, Infinity).sort((a, b) => a.key < b.key ? -1 : 1).map(({ key, value }) => [key, value])

/** In their order. */
export const keys = <K extends Key>(table: Table<K, unknown>): ReadonlyArray<K> => entries(table).map(([key]) => key)

/** The table with these entries; of two with the same key, the later one. */
export const tableOf = <K extends Key, A>(
  all: Iterable<readonly [K, A]>,
  measure: (value: A, key: K) => number = () => 0
): Table<K, A> => {
  let table: Table<K, A> = empty
  for (const [key, value] of all) table = set(table, key, value, measure(value, key))
  return table
}

/** The measure of numbered entries, of which the lowest are over first. */
export const byNumber = (_: unknown, n: number): number => n

/** The level below all bits of a hash, where keys of one hash are in the order of the keys. */
const lastLevel = 7

/**
 * Builds a table from entries that come in the order of `walk`, as a snapshot has them. Each branch is allocated once,
 * whereas `set` copies a path for each entry. An entry out of that order costs a `set`.
 */
export class Builder<K extends Key, A> {
  /** By level: the finished nodes of the branch that leads to the latest leaf, and their ways. */
  readonly #open = Array.from({ length: lastLevel + 1 }, () => ({ ways: 0, nodes: [] as Array<Table<K, A>> }))
  /** The deepest level that has such a branch. */
  #depth = -1
  #latest: Leaf<K, A> | undefined
  #hash = 0
  readonly #unordered: Array<Leaf<K, A>> = []

  add(key: K, value: A, measure: number): void {
    const leaf: Leaf<K, A> = { size: 1, least: measure, key, value }
    const hash = hashOf(key)
    if (this.#latest !== undefined) {
      const differing = hash ^ this.#hash
      const level = differing === 0 ? lastLevel : Math.floor((31 - Math.clz32(differing & -differing)) / 5)
      const follows = differing === 0 ? key > this.#latest.key : (hash >>> 5 * level & 31) > (this.#hash >>> 5 * level & 31)
      if (!follows) return void this.#unordered.push(leaf)
      this.#attach(level, this.#closeBelow(level))
      this.#depth = level
    }
    this.#latest = leaf
    this.#hash = hash
  }

  /** The table; of two entries with the same key, it has the later one. The builder is of no use afterwards. */
  finish(): Table<K, A> {
    if (this.#latest === undefined) return empty
    return this.#unordered.reduce((table, { key, least, value }) => set(table, key, value, least), this.#closeBelow(-1))
  }

  #attach(level: number, node: Table<K, A>): void {
    const branch = this.#open[level]!
    branch.ways |= wayOf(this.#hash, 5 * level)
    branch.nodes.push(node)
  }

  /** Finishes the branches below a level, and returns the node that holds the latest leaf. */
  #closeBelow(level: number): Table<K, A> {
    let node: Table<K, A> = this.#latest!
    for (let depth = this.#depth; depth > level; depth--) {
      this.#attach(depth, node)
      const branch = this.#open[depth]!
      const nodes = branch.nodes.splice(0)
      node = { size: nodes.reduce<number>((size, each) => size + each.size, 0), least: leastOf(nodes), ways: branch.ways, nodes }
      branch.ways = 0
    }
    return node
  }
}

/** The sum of a number over all entries. */
export const sum = <K extends Key, A>(table: Table<K, A>, of: (key: K, value: A) => number): number => {
  if ("key" in table) return of(table.key, table.value)
  let total = 0
  for (const node of table.nodes) total += sum(node, of)
  return total
}

/** `sum` of `to` less `sum` of `from`. What both tables share is passed over, as in `changes`. */
export const growth = <K extends Key, A>(from: Table<K, A>, to: Table<K, A>, of: (key: K, value: A) => number): number => {
  if (from === to) return 0
  if ("key" in from || "key" in to || from.ways === 0 || to.ways === 0) return sum(to, of) - sum(from, of)
  let total = 0
  for (let ways = from.ways | to.ways; ways !== 0; ways &= ways - 1) {
    total += growth(nodeAt(from, ways & -ways), nodeAt(to, ways & -ways), of)
  }
  return total
}

/** The table in disjoint parts of about `size` entries at most. A part serves `walk` and `sum`, but no lookup. */
export function* partsOf<K extends Key, A>(table: Table<K, A>, size: number): Generator<Table<K, A>> {
  if ("key" in table || table.size <= size) yield table
  else for (const node of table.nodes) yield* partsOf(node, size)
}
