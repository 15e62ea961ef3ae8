/** The TypeScript type of a set of TLA+ values, and the literals of those values at that type. */
import { isComposite, pairsOf } from "../values/index.ts"

export interface Type {
  readonly text: string
  /** An expression of this type. One TLA+ value has several forms: the empty function is `[]`, `{}` or `new Map()`. */
  readonly literal: (value: unknown) => string
}

export interface Scope {
  /** The strings that occur as values. An object whose keys are among them is a function, and any other is a record. */
  readonly strings: ReadonlySet<string>
  /** The text of the union of these record types: the union itself, or the name of an alias for it. */
  readonly alias: (variants: ReadonlyArray<string>) => string
}

/** With more sets of fields than this, objects are taken for functions on strings. */
const mostVariants = 12

export const keyText = (key: unknown): string => {
  // Unless it is computed, this key sets the prototype.
  if (key === "__proto__") return '["__proto__"]'
  return /^([A-Za-z_$][\w$]*|0|[1-9]\d*)$/.test(String(key)) ? String(key) : JSON.stringify(String(key))
}

const braces = (parts: ReadonlyArray<string>, separator: string): string =>
  parts.length === 0 ? "{}" : `{ ${parts.join(separator)} }`

const objectLiteral = (value: unknown, typeAt: (key: unknown) => Type): string =>
  braces(pairsOf(value as object).map(([key, at]) => `${keyText(key)}: ${typeAt(key).literal(at)}`), ", ")

const atom = (text: string): Type => ({ text, literal: (value) => JSON.stringify(value) })

/** The union of the types of groups of values. `groupOf` names a value's group. */
const union = (
  values: Iterable<unknown>,
  groupOf: (value: unknown) => string,
  typeOf: (group: string, members: ReadonlyArray<unknown>) => Type,
  join = (texts: ReadonlyArray<string>): string => texts.join(" | ") || "unknown"
): Type => {
  const types = new Map([...Map.groupBy(values, groupOf)].map(([group, members]) => [group, typeOf(group, members)]))
  const texts = [...new Set([...types.values()].map(({ text }) => text))]
  return {
    text: join(texts.sort((a, b) => Number(a === "null") - Number(b === "null"))),
    literal: (value) => types.get(groupOf(value))!.literal(value)
  }
}

const kindOf = (value: unknown): string =>
  value === null ? "null" : value instanceof Set ? "set" : typeof value === "object" ? "function" : typeof value

/** `values` are in normal form. */
export const inferType = (values: Iterable<unknown>, scope: Scope): Type =>
  union(new Set(values), kindOf, (kind, members) => {
    if (kind === "function") return functionType(members as ReadonlyArray<object>, scope)
    if (kind !== "set") return atom(kind)
    const element = inferType(members.flatMap((set) => [...set as Set<unknown>]), scope)
    return {
      text: `ReadonlySet<${element.text}>`,
      literal: (value) => {
        const elements = [...value as Set<unknown>].map(element.literal)
        return elements.length === 0 ? "new Set()" : `new Set<${element.text}>([${elements.join(", ")}])`
      }
    }
  })

const functionType = (functions: ReadonlyArray<object>, scope: Scope): Type => {
  if (functions.every((value) => Array.isArray(value))) return sequenceType(functions, scope)
  const pairs = functions.flatMap((value) => pairsOf(value))
  const keys = [...new Set(pairs.map(([key]) => key))]
  const range = () => inferType(pairs.map(([, at]) => at), scope)
  if (functions.some((value) => value instanceof Map)) {
    const [from, to] = [inferType(keys, scope), range()]
    const entries = (value: unknown) =>
      pairsOf(value as object).map(([key, at]) => `[${from.literal(key)}, ${to.literal(at)}]`).join(", ")
    return {
      text: `ReadonlyMap<${from.text}, ${to.text}>`,
      literal: (value) => entries(value) === "" ? "new Map()" : `new Map<${from.text}, ${to.text}>([${entries(value)}])`
    }
  }
  const variants = new Set(functions.map(fieldsOf)).size
  if (variants > mostVariants || keys.every((key) => typeof key === "number" || scope.strings.has(key as string))) {
    const to = range()
    const from = keys.every((key) => typeof key === "number") ? "number" : "string"
    return { text: `Record<${from}, ${to.text}>`, literal: (value) => objectLiteral(value, () => to) }
  }
  const variantType = (_: string, members: ReadonlyArray<unknown>) =>
    Array.isArray(members[0])
      ? sequenceType(members as ReadonlyArray<ReadonlyArray<unknown>>, scope)
      : recordType(members as ReadonlyArray<Record<string, unknown>>, variants > 1 ? functions : [], scope)
  return union(functions, fieldsOf, variantType, scope.alias)
}

const fieldsOf = (value: unknown): string =>
  Array.isArray(value) ? "[]" : JSON.stringify(Object.keys(value as object).sort())

/** Sequences of one length, whose positions differ in kind, are tuples. */
const sequenceType = (sequences: ReadonlyArray<ReadonlyArray<unknown>>, scope: Scope): Type => {
  const first = sequences[0]!
  const isTuple = sequences.every(({ length }) => length === first.length)
    && first.some((_, k) => sequences.every((sequence) => kindOf(sequence[k]) !== kindOf(sequence[0])))
  const types = isTuple
    ? first.map((_, k) => inferType(sequences.map((sequence) => sequence[k]), scope))
    : [inferType(sequences.flat(), scope)]
  const texts = types.map(({ text }) => text).join(", ")
  return {
    text: isTuple ? `readonly [${texts}]` : `ReadonlyArray<${texts}>`,
    literal: (value) =>
      `[${(value as Array<unknown>).map((item, k) => types[isTuple ? k : 0]!.literal(item)).join(", ")}]`
  }
}

/** Among `variants`, a string field that all have and that tells these records from the rest gets a literal type. */
const recordType = (
  records: ReadonlyArray<Record<string, unknown>>,
  variants: ReadonlyArray<object>,
  scope: Scope
): Type => {
  const own = new Set<object>(records)
  const others = variants.filter((value) => !own.has(value)) as ReadonlyArray<Record<string, unknown>>
  const fields = new Map(
    Object.keys(records[0]!).sort().map((field) => {
      const values = new Set(records.map((record) => record[field]))
      const isTag = others.length > 0 && [...values].every((value) => typeof value === "string")
        && others.every((other) => typeof other[field] === "string" && !values.has(other[field]))
      return [field, isTag ? atom([...values].map((tag) => JSON.stringify(tag)).join(" | ")) : inferType(values, scope)]
    })
  )
  return {
    text: braces([...fields].map(([field, { text }]) => `${keyText(field)}: ${text}`), "; "),
    literal: (value) => objectLiteral(value, (field) => fields.get(String(field))!)
  }
}

/** The strings that occur in these values, other than as the keys of objects. */
export const stringsIn = (values: Iterable<unknown>): ReadonlySet<string> => {
  const all = new Set(values)
  for (const value of all) {
    if (!isComposite(value)) continue
    const parts = value instanceof Set ? value : value instanceof Map ? [...value].flat() : Object.values(value)
    for (const part of parts) all.add(part)
  }
  return new Set([...all].filter((value) => typeof value === "string"))
}
