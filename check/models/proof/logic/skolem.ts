/** Skolem symbols: names for values that are known to exist. A query asserts the definitions of its symbols. */
import { refuse } from "../tla/index.ts"
import { bind, forall, renamed } from "./quantifiers.ts"
import { hashOfText, mixed, namedVariable, symbol, TRUE } from "./Term.ts"
import type { Term } from "./Term.ts"

const namesByKey = new Map<string, string>()
const definitions = new Map<string, Term>()

/** The closed formula that is assumed of a symbol. */
export const definitionOf = (name: string): Term => definitions.get(name) ?? TRUE

/**
 * A value with the property, as a function of the free variables of `key`. Equal keys give the same symbol, in the
 * whole process. The property becomes an assumption, so the caller must ensure two things:
 *
 * - Such a value exists, for all values of the free variables.
 * - The hint and the key determine the property. If the property comes from a source file, use `described`.
 */
export const some = (hint: string, sort: string, key: readonly Term[], property?: (x: Term) => Term): Term => {
  const free = [...new Set(key.flatMap((t) => t.free))]
  const shapes = key.map((t) => free.reduce((t, v, n) => renamed(t, v, namedVariable(v.sort, `p${n}`)), t))
  const exactKey = `${hint} ${sort} ${shapes.map(({ id }) => id).join()}`
  const known = namesByKey.get(exactKey)
  if (known !== undefined) return symbol(known, free, sort)

  // The name depends on the key alone, unless two hashes collide.
  let name = `${hint}!${(shapes.reduce((hash, t) => mixed(hash, t.hash), hashOfText(sort)) >>> 0).toString(36)}`
  while (definitions.has(name)) name += "!"
  const x = symbol(name, free, sort)
  definitions.set(name, TRUE)
  try {
    const definition = free.reduceRight((body, v) => bind(v, body), property?.(x) ?? TRUE)
    if (definition.free.length > 0) refuse(`${hint} depends on more than its key`)
    definitions.set(name, definition)
  } catch (error) {
    definitions.delete(name)
    throw error
  }
  namesByKey.set(exactKey, name)
  return x
}

/** Like `some`, with the property as a part of the key: two versions of a source file never share a definition. */
export const described = (hint: string, sort: string, key: readonly Term[], property: (x: Term) => Term): Term =>
  some(hint, sort, [...key, forall(sort, property)], property)
