/** The digest that pins code which the proof takes on trust. */
import { createHash } from "node:crypto"

/** Comments, types and layout have no part in a digest. */
const layout = new Set(["start", "end", "loc", "range", "raw", "extra"])

export const digestOf = (syntax: unknown): string => {
  const text = JSON.stringify(syntax, (key, value: unknown) =>
    layout.has(key) ? undefined : typeof value === "bigint" ? `${value}n` : value)
  return createHash("sha256").update(text).digest("hex").slice(0, 12)
}
