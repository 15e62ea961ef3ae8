/** Checks the objects that users pass to the libraries. A field that nothing reads would leave a check undone. */

/** The values that a field may have. */
export interface Kind {
  readonly expected: string
  readonly fits: (value: unknown) => boolean
}

export type Kinds = Readonly<Record<string, Kind>>

/** The `X` of `[object X]`: `Object` for a plain object or an instance of the user's class. */
export const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1)

const isString = (value: unknown): boolean => typeof value === "string"
const isFunction = (value: unknown): boolean => typeof value === "function"

export const kinds = {
  boolean: { expected: "true or false", fits: (value) => typeof value === "boolean" },
  string: { expected: "a string", fits: isString },
  strings: { expected: "an array of strings", fits: (value) => Array.isArray(value) && value.every(isString) },
  path: { expected: "a path", fits: (value) => isString(value) || value instanceof URL },
  function: { expected: "a function", fits: isFunction },
  any: { expected: "any value", fits: () => true },
  record: { expected: "an object with names as its keys", fits: (value) => /^(Object|Module)$/.test(tagOf(value)) },
  object: { expected: "an object", fits: (value) => typeof value === "object" && value !== null },
  listener: { expected: "a function", fits: (value) => value === null || isFunction(value) },
  signal: { expected: "an AbortSignal", fits: (value) => value === null || "aborted" in Object(value) },
  positive: { expected: "a positive number", fits: (value) => typeof value === "number" && value > 0 },
  nonNegative: { expected: "a number, at least 0", fits: (value) => typeof value === "number" && value >= 0 },
  count: { expected: "a positive integer", fits: (value) => Number.isInteger(value) && (value as number) > 0 }
} as const satisfies Kinds

const letters = (name: string): string => name.toLowerCase().replaceAll(/[-_\s]/g, "")

/** The number of insertions, deletions, replacements and swaps between two names. Case and separators do not count. */
export const editDistance = (one: string, other: string): number => {
  const [a, b] = [letters(one), letters(other)]
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)]
  for (let i = 1; i <= a.length; i++) {
    const [above, row] = [rows[i - 1]!, rows[i] = [i]]
    for (let j = 1; j <= b.length; j++) {
      const swap = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? rows[i - 2]![j - 2]! + 1 : Infinity
      row[j] = Math.min(above[j]! + 1, row[j - 1]! + 1, above[j - 1]! + Number(a[i - 1] !== b[j - 1]), swap)
    }
  }
  return rows[a.length]![b.length]!
}

/** The known name that `name` most probably stands for. */
export const similarName = (name: string, known: Iterable<string>): string | undefined =>
  [...known].map((candidate) => ({ candidate, distance: editDistance(name, candidate) }))
    .filter(({ candidate, distance }) => distance <= Math.min(2, Math.max(name.length, candidate.length) / 3))
    .sort((a, b) => a.distance - b.distance)[0]?.candidate

/** The end of a message about an unknown name, or the empty string. */
export const didYouMean = (name: string, known: Iterable<string>): string => {
  const meant = similarName(name, known)
  return meant === undefined ? "" : `; did you mean ${meant}?`
}

const described = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map(described).join(", ")}]`
  return Object(value) === value ? `of type ${tagOf(value)}` : String(value)
}

/** The names of the fields that have a value, inherited ones included. */
export const givenNames = (given: object): ReadonlyArray<string> => {
  const names: Array<string> = []
  for (const name in given) if (Reflect.get(given, name) !== undefined) names.push(name)
  return names
}

/** Why a known field has a wrong value. */
export const wrongValue = (given: object, known: Kinds): string | undefined => {
  for (const [name, { expected, fits }] of Object.entries(known)) {
    const value: unknown = Reflect.get(given, name)
    if (value !== undefined && !fits(value)) return `${name} is ${described(value)}: expected ${expected}`
  }
  return undefined
}

/**
 * Why `given` is not an object of known fields. The messages call it `owner`, and a field `noun`. The names in
 * `tolerated` may have any value.
 */
export const wrongField = (
  owner: string,
  noun: string,
  given: unknown,
  known: Kinds,
  tolerated: ReadonlyArray<string> = []
): string | undefined => {
  if (tagOf(given) !== "Object") return `the ${noun}s of ${owner} are ${described(given)}: expected an object`
  const names = Object.keys(known)
  const unknown = givenNames(given as object).find((name) => !names.includes(name) && !tolerated.includes(name))
  if (unknown === undefined) return wrongValue(given as object, known)
  return `${owner} has no ${noun} "${unknown}"${didYouMean(unknown, names) || `; it has ${names.join(", ")}`}`
}

/**
 * For an object that may also hold the user's own fields, such as a module's exports: why one of them looks like a
 * known field that is missing. It then has nearly that name, and a value of that kind. A short name, or that of a
 * function, is too easily near another by chance (`step` and `stop`, `toSet` and `toSpec`).
 */
export const misspeltField = (noun: string, given: object, known: Kinds): string | undefined => {
  for (const name of givenNames(given).filter((own) => !Object.hasOwn(known, own))) {
    const value: unknown = Reflect.get(given, name)
    const meant = Object.keys(known).find((field) =>
      field.length > 4 && !(field in given) && known[field]!.fits(value)
      && editDistance(name, field) <= (isFunction(value) ? 1 : 2)
    )
    if (meant !== undefined) return `the ${noun} "${name}" is not read; did you mean ${meant}?`
  }
  return undefined
}
