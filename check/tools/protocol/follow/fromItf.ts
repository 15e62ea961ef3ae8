/** Decodes the values of the Informal Trace Format inside parsed JSON: #bigint, #set, #map and #tup. */
import { ProtocolError, show } from "../values/index.ts"

const maxDepth = 200

const expected: Readonly<Record<string, string>> = {
  "#bigint": "a string of digits",
  "#set": "an array",
  "#tup": "an array",
  "#map": "an array of [key, value] pairs"
}

/** `nil` is the name of the model value that is `null`: ITF writes model values as strings. */
export const fromItf = (json: unknown, nil: string | undefined, depth = 0): unknown => {
  if (json === nil) return null
  if (typeof json !== "object" || json === null) return json
  if (depth > maxDepth) throw new ProtocolError(`values are nested more than ${maxDepth} deep`)
  const decode = (part: unknown) => fromItf(part, nil, depth + 1)
  if (Array.isArray(json)) return json.map(decode)
  const entries: Array<[string, unknown]> = Object.entries(json)
  const [tag = "", body] = entries.length === 1 ? entries[0]! : []
  if (!Object.hasOwn(expected, tag)) return Object.fromEntries(entries.map(([key, value]) => [key, decode(value)]))
  if (tag === "#bigint" && typeof body === "string" && /^-?\d+$/.test(body)) {
    return Number.isSafeInteger(Number(body)) ? Number(body) : BigInt(body)
  }
  if (tag !== "#bigint" && Array.isArray(body)) {
    const parts = body.map(decode)
    if (tag !== "#map") return tag === "#set" ? new Set(parts) : parts
    if (parts.every((pair) => Array.isArray(pair) && pair.length === 2)) {
      const map = new Map(parts as Array<[unknown, unknown]>)
      if (map.size < parts.length) throw new ProtocolError('"#map" has a key twice')
      return map
    }
  }
  throw new ProtocolError(`${show(tag)} is not followed by ${expected[tag]}`)
}
