/** What a number, a name or a separator takes in JSON, on average. */
const scalarSize = 8

/**
 * About the length of a request in JSON, at a cost that does not grow with its strings. The estimate decides only when
 * a batch is proposed; each limit applies to the encoded entry.
 */
export const approximateSize = (value: unknown): number => {
  if (typeof value === "string") return value.length
  if (typeof value !== "object" || value === null) return scalarSize
  let size = 0
  for (const part of Array.isArray(value) ? value : Object.values(value)) size += scalarSize + approximateSize(part)
  return size
}
