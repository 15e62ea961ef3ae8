/**
 * The arguments with which the proof calls a function of src/raft. A real caller may pass any argument that the
 * function declares, so each parameter is arbitrary, or the function's result must not depend on it.
 */
import type { Definition, Sources } from "./Program.ts"
import { nameIn } from "./exports.ts"
import { placeOf, refuse } from "./syntax.ts"
import type { AnyNode } from "./syntax.ts"

/** A default that is one of the arbitrary values. */
const isPlainDefault = (node: AnyNode): boolean => node.type === "Literal" && node.value !== null

/** Whether the declaration lets a caller pass something other than an arbitrary value, such as `undefined`. */
const mayBeAbsent = (parameter: AnyNode, text: string): boolean =>
  parameter.type === "AssignmentPattern"
    ? !isPlainDefault(parameter.right)
    : /^\w+\s*\?|:.*\b(undefined|void|any|unknown)\b/s.test(text)

/** The types that have no other values than the arbitrary ones. A union or an alias may have others, such as `null`. */
const plainTypes = [
  "Server",
  "Message",
  "Step",
  "Read",
  "ReadRound",
  "KV",
  "KV<D>",
  "Stamped",
  "Stamped<Op>",
  "Transition<D, Op>",
  "number",
  "Index",
  "Term",
  "Time",
  "ServerId",
  "ReadonlyArray<ServerId>",
  "ReadonlyArray<string>"
]

/** The declared type, without `Readonly<…>` or `Pick<…>` around it, and with one spelling of arrays. */
const typeIn = (text: string): string | undefined =>
  /:\s*([^:=]+?)\s*(=[^:]*)?$/.exec(text)?.[1]
    ?.replace(/^(?:Readonly|Pick)<(\w+)(?:,[^<>]*)?>$/, "$1")
    .replace(/^(?:readonly )?(\w+)\[\]$/, "ReadonlyArray<$1>")

/** The first parameter is the state, and needs no declared type. Nor does one with a number as its default. */
const isPlain = (parameter: AnyNode, text: string, isFirst: boolean): boolean => {
  const type = typeIn(text)
  if (type !== undefined) return plainTypes.includes(type)
  const fallback = parameter.type === "AssignmentPattern" ? parameter.right : undefined
  return isFirst || (fallback?.type === "Literal" && typeof fallback.value === "number")
}

/** `arbitrary` has the arguments of the TLA+ operator. Each further argument is refused when it is used. */
export const argumentsOf = <T>(
  sources: Sources,
  { id, value }: Definition,
  arbitrary: ReadonlyArray<() => T>
): ReadonlyArray<() => T> => {
  const name = nameIn(id)
  if (!("params" in value)) refuse(value, `${name} must be declared as a function, with its parameters`)
  const source = sources.read(placeOf(value).file)
  return value.params.map((parameter, n) => {
    const text = source.slice(parameter.start, parameter.end)
    const what = `the parameter \`${text.replace(/\s+/g, " ")}\` of ${name}`
    const argument = arbitrary[n]
    if (parameter.type === "RestElement") refuse(parameter, `${what} stands for any number of arguments`)
    if (argument === undefined) {
      return () => refuse(parameter, `the result depends on ${what}, which the TLA+ operator lacks: add it there too`)
    }
    if (mayBeAbsent(parameter, text)) refuse(parameter, `${what} may be absent, and has no literal default`)
    if (isPlain(parameter, text, n === 0)) return argument
    return refuse(parameter, `${what} must have one of the types ${plainTypes.join(", ")}`)
  })
}
