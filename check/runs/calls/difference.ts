/** Finds the field in which the results of a function and its operator differ. */
import { asFunction, equal, SetValue, show } from "../../models/proof/concrete/index.ts"
import type { Value } from "../../models/proof/concrete/index.ts"

type Part = Value | undefined

const text = (v: Part): string => v === undefined ? "absent" : show(v)

const isFunction = (v: Part): v is Value => typeof v === "object" && v !== null && !(v instanceof SetValue)

const fieldsOf = (v: Value): ReadonlyMap<string, Value> => {
  const f = asFunction(v)
  const selector = (key: Value): string => typeof key === "string" && /^\w+$/.test(key) ? `.${key}` : `[${show(key)}]`
  return new Map(f.points().map((point) => [selector(point[0]!), f.at(point)]))
}

/** Describes the first difference, if there is one. In two sets, it looks at elements that the other set lacks. */
export const differenceOf = (code: Part, spec: Part, path: string = "result"): string | undefined => {
  if (code instanceof SetValue && spec instanceof SetValue) {
    const [inCode, inSpec] = [code.elements(), spec.elements()]
    if (inCode.length === 1 && inSpec.length === 1) return differenceOf(inCode[0], inSpec[0], path)
    const extra = inCode.find((x) => !spec.has(x))
    const missing = inSpec.find((x) => !code.has(x))
    if (extra === undefined && missing === undefined) return undefined
    if (extra !== undefined && missing !== undefined) return differenceOf(extra, missing, path)
    return `${path} has an element only in the ${
      extra === undefined ? `specification: ${text(missing)}` : `code: ${text(extra)}`
    }`
  }
  if (code !== undefined && spec !== undefined && equal(code, spec)) return undefined
  if (isFunction(code) && isFunction(spec)) {
    const [inCode, inSpec] = [fieldsOf(code), fieldsOf(spec)]
    for (const field of new Set([...inCode.keys(), ...inSpec.keys()])) {
      const difference = differenceOf(inCode.get(field), inSpec.get(field), path + field)
      if (difference !== undefined) return difference
    }
  }
  return `${path} is ${text(code)} in the code, and ${text(spec)} in the specification`
}
