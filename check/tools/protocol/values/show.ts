/** The text of a value on one line. Equal values have equal texts. */

const sorted = (texts: ReadonlyArray<string>): string => texts.toSorted().join(", ")

const keyText = (key: string): string => /^(-?\d+|[\w$]+)$/.test(key) ? key : JSON.stringify(key)

export const show = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(value)
  if (typeof value !== "object" || value === null) return String(value)
  if (Array.isArray(value)) return `[${value.map(show).join(", ")}]`
  if (value instanceof Set) return `Set{${sorted([...value].map(show))}}`
  if (value instanceof Map) return `Map{${sorted([...value].map(([key, at]) => `${show(key)} => ${show(at)}`))}}`
  return `{${sorted(Object.entries(value).map(([key, at]) => `${keyText(key)}: ${show(at)}`))}}`
}
