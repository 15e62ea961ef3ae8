// The number of arguments that the function of an operation declares. `length` omits default and rest parameters, so the
// engine parses the function's list of parameters.

/** The function of an operation. Its first parameter is the state. */
export interface Callee {
  readonly length: number
}

export type Arity = "none" | "one" | "several"

const parses = (code: string): boolean => {
  try {
    process.getBuiltinModule("node:vm").compileFunction(code)
    return true
  } catch {
    return false
  }
}

/** The index of the first of these characters that ends whole parameters. One in a string or a default value does not. */
const endOfParameters = (text: string, ends: RegExp): number | undefined =>
  text.matchAll(ends).find(({ index }) => parses(`(${text.slice(0, index)}) => {}`))?.index

const declaredBy = (callee: Callee): Arity => {
  if (callee.length > 2) return "several"
  const source = String(callee)
  if (/^[\w$]+\s*=>/.test(source)) return "none"
  const text = source.slice(source.indexOf("(") + 1)
  const all = text.slice(0, endOfParameters(text, /\)/g) ?? 0)
  // In `(...args) => call(...args)`, the rest parameter has the state too.
  const others = all.trimStart().startsWith("...") ? all : all.slice((endOfParameters(all, /,/g) ?? all.length) + 1)
  // A getter has no parameter, and a setter exactly one. The source of a bound function has none.
  if (parses(`({ get x(${others}) {} })`)) return callee.length === 2 ? "one" : "none"
  return parses(`({ set x(${others}) {} })`) ? "one" : "several"
}

const known = new WeakMap<Callee, Arity>()

export const arityOf = (callee: Callee): Arity => known.getOrInsertComputed(callee, declaredBy)
