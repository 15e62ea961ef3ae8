/** Replaces built-in functions for the time of one call. */

export interface Replacement {
  readonly owner: object
  readonly name: string
  readonly value: unknown
}

export const withReplacements = <R>(replacements: ReadonlyArray<Replacement>, call: () => R): R => {
  const originals = replacements.map(({ name, owner }) => Reflect.get(owner, name) as unknown)
  for (const { name, owner, value } of replacements) Reflect.set(owner, name, value)
  try {
    return call()
  } finally {
    replacements.forEach(({ name, owner }, k) => Reflect.set(owner, name, originals[k]))
  }
}
