/**
 * The values in Effect's collections that `freeze` may not have seen. Only private fields show what two collections
 * share. If a version of Effect has other fields, the public iterator gives all values, which is slower, and leaves the
 * typed arrays in a HashMap unguarded.
 */
import type * as Chunk from "effect/Chunk"
import * as HashMap from "effect/HashMap"
import type * as HashSet from "effect/HashSet"
import { holdsBytes, watchField } from "./bytes.ts"
import { isFirstVisit, isVisited } from "./visited.ts"

/** A node of the tree inside a HashMap. The nodes cache hashes and sizes, so they are visited and not frozen. */
interface HashNode {
  readonly children?: ReadonlyArray<HashNode | undefined>
  readonly entries?: ReadonlyArray<readonly [unknown, unknown]>
  readonly key?: unknown
  readonly value?: unknown
}

const rootOf = (map: object): HashNode | undefined => Reflect.get(map, "_root")

const noChildren: NonNullable<HashNode["children"]> = []

/** Skips the subtrees that the map shares with `before`, at the same place or beside it. */
export function* partsOfHashMap(map: HashMap.HashMap<unknown, unknown>, before: unknown): Generator<unknown> {
  if (HashMap.isEmpty(HashMap.endMutation(map))) return
  const nodes = [rootOf(map) ?? {}]
  const oldNodes = [HashMap.isHashMap(before) ? rootOf(before) : undefined]
  for (let node = nodes.pop(); node !== undefined; node = nodes.pop()) {
    const old = oldNodes.pop()
    if (node.children !== undefined) {
      if (!isFirstVisit(node)) continue
      const shared = old !== undefined && old !== node && isVisited(old) ? old.children ?? noChildren : noChildren
      for (let n = 0; n < node.children.length; n++) {
        const child = node.children[n]
        if (child === undefined || child === shared[n] || child === shared[n + 1]) continue
        if (n > 0 && child === shared[n - 1]) continue
        nodes.push(child)
        oldNodes.push(shared[n])
      }
    } else if (node.entries !== undefined) {
      const parts = node.entries.flat()
      yield* parts
      if (parts.some(holdsBytes) && isFirstVisit(node)) watchField(node, "entries", parts.filter(holdsBytes))
    } else if ("key" in node && "value" in node) {
      const { key, value } = node
      yield key
      yield value
      if (!(holdsBytes(key) || holdsBytes(value)) || !isFirstVisit(node)) continue
      if (holdsBytes(key)) watchField(node, "key", [key])
      if (holdsBytes(value)) watchField(node, "value", [value])
    } else {
      for (const entry of map) yield* entry
      return
    }
  }
}

export const partsOfHashSet = (set: HashSet.HashSet<unknown>): Iterable<unknown> => "keyMap" in set ? [set.keyMap] : set

export const partsOfChunk = (chunk: Chunk.Chunk<unknown>): Iterable<unknown> => {
  const { backing } = chunk as Partial<typeof chunk>
  if (backing === undefined) return chunk
  return backing._tag === "IArray" ? backing.array ?? chunk : Object.values(backing)
}
