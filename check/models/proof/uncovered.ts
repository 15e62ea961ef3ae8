/** Compares the code that the server imports from src/kv and src/shards with what the proof reads. */
import { entryPoints, trusted, trustedInShards } from "./code/kv/index.ts"
import { nameOf, propertyIn } from "./code/syntax.ts"
import type { AnyNode } from "./code/syntax.ts"
import { sourceFiles } from "./coverage.ts"
import type { Sources } from "./obligations/index.ts"
import { definitionsIn } from "./references.ts"

/** Each definition is named `path:name`, and is in one list. */
export interface Uncovered {
  /** The unproved code on the way from a committed entry to a rule of sessions, and the other fields of a machine. */
  readonly around: ReadonlyArray<string>
  /** What the proved code calls, and the proof does not read. */
  readonly trusted: ReadonlyArray<string>
  /** All other unproved definitions of src/kv and src/shards that the rest of `src` reaches. */
  readonly others: ReadonlyArray<string>
}

const inSrc = (id: string): string => `src/${id.replace(".", ".ts:")}`
const isStore = (id: string): boolean => /^src\/(kv|shards)\//.test(id)

const closure = (start: ReadonlyArray<string>, next: (id: string) => ReadonlyArray<string>): ReadonlySet<string> => {
  const found = new Set(start)
  for (const id of found) for (const other of next(id)) found.add(other)
  return found
}

/** The server gets a machine as a value, so no import shows who calls it. The name of the field does. */
const isApply = (node: AnyNode): boolean => ("key" in node ? nameOf(node.key) : propertyIn(node)?.name) === "apply"

/** `ofShards` has the definitions that the theorems about shards have read, if they were proved. */
export const uncoveredIn = (sources: Sources, ofShards: ReadonlySet<string> = new Set()): Uncovered => {
  const definitions = definitionsIn(sources, sourceFiles())
  const ids = [...definitions.keys()]
  const callees = (id: string): ReadonlyArray<string> => definitions.get(id)!.mentions
  const callers = (id: string): ReadonlyArray<string> => ids.filter((other) => callees(other).includes(id))

  const assumed = new Set([...trusted.keys(), ...Object.keys(trustedInShards)].map(inSrc))
  const ofSessions = closure(entryPoints.map(inSrc), (id) => assumed.has(id) ? [] : callees(id))
  const evaluated = [...ofShards].map(inSrc).filter((id) => definitions.has(id))
  const read = new Set([...ofSessions, ...evaluated, ...evaluated.flatMap(callees).filter((id) => assumed.has(id))])
  const applying = ids.filter((id) => !id.startsWith("src/client/") && definitions.get(id)!.nodes.some(isApply))
  // The way ends at the proved functions that change the table of sessions.
  const writers = ["kv/Table.set", "kv/Table.removeBelow"].map(inSrc)
  const rules = writers.flatMap(callers).filter((id) => read.has(id) && !assumed.has(id))
  const way = closure([...rules, ...applying], (id) => applying.includes(id) ? [] : callers(id))
  const isAround = (id: string): boolean => way.has(id) || /:\w+\./.test(id)
  const served = closure(ids.filter((id) => !isStore(id)), callees)
  const unread = ids.filter((id) => served.has(id) && !read.has(id))
  return {
    around: unread.filter(isAround),
    trusted: ids.filter((id) => read.has(id) && assumed.has(id)),
    others: unread.filter((id) => isStore(id) && !isAround(id))
  }
}
