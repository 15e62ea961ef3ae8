/** Divides the values of states into parts, and skips what two values share. */
import * as BigDecimal from "effect/BigDecimal"
import * as Chunk from "effect/Chunk"
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import { isData } from "../state/freeze.ts"
import type { HashNode } from "../state/freeze.ts"
import { isPlain } from "../state/objects.ts"

export type Entry = readonly [key: unknown, value: unknown]

type Entries = ReadonlyArray<Entry>

interface Kind<A> {
  readonly name: string
  readonly empty: A
  /** The entries of both values. Those that are identical in both may be left out. */
  unshared(a: A, b: A): readonly [Entries, Entries]
}

const kind = <A>(name: string, empty: A, onlyIn: (a: A, b: A) => Entries): Kind<A> => ({
  name,
  empty,
  unshared: (a, b) => [onlyIn(a, b), onlyIn(b, a)]
})

const object = kind<Readonly<Record<string, unknown>>>(
  "object",
  {},
  (a, b) =>
    Object.keys(a).filter((key) => !Object.hasOwn(b, key) || !Object.is(a[key], b[key])).map((key) => [key, a[key]])
)

const array = kind<ReadonlyArray<unknown>>("array", [], (a, b) => {
  const entries: Array<Entry> = []
  for (let n = 0; n < a.length; n++) if (n >= b.length || !Object.is(a[n], b[n])) entries.push([n, a[n]])
  return entries
})

const map = kind<ReadonlyMap<unknown, unknown>>(
  "map",
  new Map(),
  (a, b) => [...a].filter(([key, value]) => !b.has(key) || !Object.is(value, b.get(key)))
)

const set = kind<ReadonlySet<unknown>>("set", new Set(), (a, b) => [...a.difference(b)].map((key) => [key, true]))

const childrenOf = (nodes: ReadonlySet<HashNode>, found: Array<Entry>): ReadonlySet<HashNode> => {
  const children = new Set<HashNode>()
  for (const node of nodes) {
    for (const child of node.children ?? []) if (child !== undefined) children.add(child)
    for (const entry of node.entries ?? []) found.push(entry)
    if ("key" in node) found.push([node.key, node.value])
  }
  return children
}

/** Both trees are walked level by level, without the nodes that they share. */
const hashMap: Kind<object> = {
  name: "hash map",
  empty: HashMap.empty(),
  unshared: (first, second) => {
    const found: [Array<Entry>, Array<Entry>] = [[], []]
    const rootOf = (tree: object): ReadonlySet<HashNode> => new Set([Reflect.get(tree, "_root")])
    for (let [a, b] = [rootOf(first), rootOf(second)]; a.size + b.size > 0;) {
      const [onlyA, onlyB] = [a.difference(b), b.difference(a)]
      a = childrenOf(onlyA, found[0])
      b = childrenOf(onlyB, found[1])
    }
    return found
  }
}

/** The array of a Chunk, the map of a HashSet, or the value itself. */
export const contentOf = (value: unknown): unknown =>
  Chunk.isChunk(value) ? [...value] : HashSet.isHashSet(value) ? Reflect.get(value, "keyMap") : value

/** `undefined`: the value has no parts. */
export const kindOf = (value: unknown): Kind<unknown> | undefined => {
  if (typeof value !== "object" || value === null) return undefined
  if (Array.isArray(value)) return array
  if (HashMap.isHashMap(value)) return hashMap
  if (isPlain(value) || isData(value)) return object
  return value instanceof Map ? map : value instanceof Set ? set : undefined
}

/** The text of a value without parts. The fields of an instance may be caches, so only its own text form counts. */
export const textOf = (value: unknown): string => {
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("latin1")
  if (typeof value !== "object" || value === null) return `${typeof value} ${String(value)}`
  // A snapshot turns 1.0 into 1.
  if (BigDecimal.isBigDecimal(value)) return BigDecimal.format(value)
  return "toJSON" in value ? JSON.stringify(value) : "instance"
}
