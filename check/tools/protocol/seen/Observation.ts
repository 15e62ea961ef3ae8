/** A partial state: values by variable, or by a path into a variable. */
import { differenceLines } from "../finding/index.ts"
import { changes, pairsOf, ProtocolError, show, valueOf } from "../values/index.ts"
import type { Change } from "../values/index.ts"
import { agrees, aligned } from "./agrees.ts"

/**
 * Values by variable, or by a path such as `"role.s1"` or `"log.s1[2].term"`. Sequences count from 1. `undefined`
 * means that the path leads nowhere. Parts of the state that aren't named may have any value.
 */
export type Seen = Readonly<Record<string, unknown>>

interface Field {
  readonly path: string
  readonly variable: string
  readonly keys: ReadonlyArray<string>
  readonly value: unknown
}

const selector = /\.([^.[\]]+)|\[([^"[\]]+)\]|\["([^"]*)"\]/gy

const partAt = (part: unknown, key: string): unknown => {
  if (typeof part !== "object" || part === null || part instanceof Set) return undefined
  if (Array.isArray(part)) return /^[1-9]\d*$/.test(key) ? part[Number(key) - 1] : undefined
  if (part instanceof Map) return pairsOf(part).find(([own]) => typeof own !== "object" && String(own) === key)?.[1]
  return Object.hasOwn(part, key) ? (part as Seen)[key] : undefined
}

const ownAt = (state: number, { keys, variable }: Field): unknown =>
  keys.reduce(partAt, (valueOf(state) as Seen)[variable])

/** Whether `Object.entries` misses this field, as it misses the getter of a class. */
const isHidden = (seen: Seen, name: string): boolean =>
  name in seen && typeof seen[name] !== "function" && !Object.prototype.propertyIsEnumerable.call(seen, name)

export class Observation {
  readonly fields: ReadonlyArray<Field>

  /** `source` begins the message about a path that is malformed or names no variable. */
  constructor(seen: Seen, variables: ReadonlyArray<string>, source: string) {
    const inherited = variables.find((name) => isHidden(seen, name))
    if (inherited !== undefined) {
      throw new ProtocolError(`${source}: ${inherited} is not an own, enumerable field: use a plain object`)
    }
    this.fields = Object.entries(seen).map(([path, value]) => {
      if (variables.includes(path)) return { path, variable: path, keys: [], value }
      const variable = /^[^.[]*/.exec(path)![0]
      if (!variables.includes(variable)) {
        throw new ProtocolError(`${source}: ${show(variable)} is not a variable: expected ${variables.join(", ")}`)
      }
      const selectors = [...path.slice(variable.length).matchAll(selector)]
      if (variable + selectors.map(([text]) => text).join("") !== path) {
        throw new ProtocolError(`${source}: ${show(path)} is not a path: expected a form such as ${variable}.key[1]`)
      }
      return { path, variable, keys: selectors.map((found) => found[1] ?? found[2] ?? found[3]!), value }
    })
  }

  fits(state: number): boolean {
    return this.fields.every((field) => agrees(field.value, ownAt(state, field)))
  }

  /** The candidate whose state differs least, and the differences as lines. `other` names the observed side. */
  nearest<T>(candidates: ReadonlyArray<T>, stateOf: (candidate: T) => number, other: string): [T, Array<string>] {
    const compared = candidates.map((candidate) => ({ candidate, found: this.#differences(stateOf(candidate)) }))
    const { candidate, found } = compared.reduce((a, b) => b.found.length < a.found.length ? b : a)
    return [candidate, [...differenceLines(found, other)]]
  }

  #differences(state: number): ReadonlyArray<Change> {
    return this.fields.flatMap((field) => {
      const own = ownAt(state, field)
      if (agrees(field.value, own)) return []
      const found = changes(own, aligned(field.value, own), field.path)
      return found.length > 0 ? found : [{ path: field.path, before: own, after: field.value }]
    })
  }
}
