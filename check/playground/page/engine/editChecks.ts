/**
 * The page has no type checker, so an edited rule is checked while it runs: a field that the edit reads must exist, and
 * the rule's result must have its declared type. Otherwise the error would appear later, in some other rule.
 */
import type { AnyNode, Node } from "acorn"
import { childrenOf, lineOf, parse } from "./compile.ts"
import type { Checks } from "./compile.ts"
import type { Tracer } from "./link.ts"
import { resultShapeOf } from "./Shape.ts"
import type { Alternative, Shape, Statements } from "./Shape.ts"

type Rule = (...args: Array<unknown>) => unknown

interface Checker {
  /** Returns `object`, if it has the field. `text` is the expression whose value it is. */
  readonly field: (object: unknown, text: string, name: string, line: number) => unknown
  readonly result: (rule: Rule, name: string, shape: Shape) => Rule
}

/** The compiled file gets this function as text, so it refers to nothing outside itself. */
const checker = ({ turn }: Tracer): Checker => {
  const isKind = (value: unknown, option: Alternative): boolean => {
    if (option.kind === "literal") return value === option.value
    if (option.kind === "array") return Array.isArray(value)
    if (option.kind === "object") return typeof value === "object" && value !== null && !Array.isArray(value)
    return option.kind === "any" || (typeof value === option.kind && !Number.isNaN(value))
  }
  const described = (value: unknown): string =>
    typeof value === "string"
      ? `"${value}"`
      : Array.isArray(value)
      ? "array"
      : Object(value) === value
      ? "object"
      : `${value}`
  /** The path to the first part of `value` that does not fit, and the reason. */
  const misfit = (value: unknown, shape: Shape): string | undefined => {
    let reason: string | undefined
    for (const option of shape) {
      if (!isKind(value, option)) continue
      const inside = misfitInside(value as Record<string, unknown>, option)
      if (inside === undefined) return undefined
      // Of several kinds of message, the one whose `type` fits says most.
      if (reason === undefined || !inside.startsWith(".type ")) reason = inside
    }
    const expected = (): Array<string> => shape.map((each) => "value" in each ? described(each.value) : each.kind)
    return reason ?? ` is ${described(value)}; expected ${[...new Set(expected())].join(" or ")}`
  }
  const misfitInside = (value: Record<string, unknown>, option: Alternative): string | undefined => {
    if (option.kind !== "array" && option.kind !== "object") return undefined
    for (const key in option.kind === "array" ? value : option.fields) {
      const reason = misfit(value[key], option.kind === "array" ? option.item : option.fields[key]!)
      if (reason !== undefined) return (option.kind === "array" ? `[${key}]` : `.${key}`) + reason
    }
    return undefined
  }
  return {
    field: (object, text, name, line) => {
      if (object === undefined || object === null || name in Object(object)) return object
      turn(line)
      const fields = described(object) === "object" ? `. Its fields are ${Object.keys(object).join(", ")}` : ""
      throw new Error(`${text}.${name} is undefined: ${text} has no such field${fields}`)
    },
    result: (rule, name, shape) => (...args) => {
      const result = rule(...args)
      const reason = misfit(result, shape)
      if (reason !== undefined) throw new Error(`${name} returns a value of the wrong type: result${reason}`)
      return result
    }
  }
}

const nodesIn = (node: Node): Array<AnyNode> => childrenOf(node).flatMap((child) => [child, ...nodesIn(child)])

/** The names of the fields to which a node gives a value. */
const writtenBy = (node: AnyNode): ReadonlyArray<string> => {
  const keys = node.type === "ObjectExpression"
    ? node.properties.map((each) => "key" in each ? each.key : each)
    : node.type === "AssignmentExpression" && node.left.type === "MemberExpression"
    ? [node.left.property]
    : []
  return keys.flatMap((key) => key.type === "Identifier" ? [key.name] : [])
}

export interface Sources {
  /** The text of a rule file with the edits. */
  readonly textOf: (file: string) => string | undefined
  /** The file's text before the edits. */
  readonly unedited: string
  readonly optionalFields: ReadonlyArray<string>
}

/** The checks of what is new in an edited file. */
export const editChecks = (file: string, { optionalFields, textOf, unedited }: Sources): Checks => {
  const statements = new Map<string, ReadonlyArray<AnyNode>>()
  const statementsOf: Statements = (name) =>
    statements.get(name) ?? statements.set(name, parse(name, textOf(name) ?? "").body).get(name)!
  const text = textOf(file)!
  const source = ({ end, start }: Node): string => text.slice(start, end)
  const [old, now] = [nodesIn(parse(file, unedited)), statementsOf(file).flatMap(nodesIn)]
  const [oldWrites, writes] = [old.flatMap(writtenBy), now.flatMap(writtenBy)]
  const oldTexts = new Set(old.map(({ end, start }) => unedited.slice(start, end)))
  // An edit may add a field of its own, which states lack until the edit has written it.
  const mayBeAbsent = new Set([...optionalFields, ...writes.filter((name) => !oldWrites.includes(name))])
  return {
    prelude: `const $check=(${checker})($probe);`,
    object: (read, code) => {
      const name = source(read.property)
      return !read.computed && !oldTexts.has(source(read)) && !mayBeAbsent.has(name)
        ? `$check.field(${code},${JSON.stringify(source(read.object))},"${name}",${lineOf(read.property)})`
        : code
    },
    rule: (rule, name, code) =>
      oldTexts.has(source(rule))
        ? code
        : `$check.result(${code},"${name}",${JSON.stringify(resultShapeOf(rule, file, statementsOf))})`
  }
}
