/** The digest that pins code which the proof takes on trust. */
import { createHash } from "node:crypto"

/** Comments, types and layout have no part in a digest. */
const layout = new Set(["start", "end", "loc", "range", "raw", "extra"])

/** JSON has no big integers, and it writes `1e999` like `null`. */
const literalOf = (value: unknown): unknown =>
  typeof value === "bigint" || value === Infinity ? [typeof value, String(value)] : value

export const digestOf = (syntax: unknown): string => {
  const text = JSON.stringify(syntax, (key, value: unknown) => layout.has(key) ? undefined : literalOf(value))
  return createHash("sha256").update(text).digest("hex").slice(0, 12)
}
