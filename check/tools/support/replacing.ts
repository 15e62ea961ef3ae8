/** Replaces built-in functions for the time of one synchronous call. */

export interface Replacement {
  readonly owner: object
  readonly name: string
  readonly value: unknown
  /** The property is an accessor of the owner, and `value` replaces its getter. */
  readonly isGetter?: boolean
}

export const getterOf = (owner: object, name: string): unknown =>
  Reflect.get(Object.getOwnPropertyDescriptor(owner, name)!, "get")

const installed = ({ isGetter, name, owner }: Replacement): unknown =>
  isGetter ? getterOf(owner, name) : Reflect.get(owner, name)

const install = ({ isGetter, name, owner }: Replacement, value: unknown): boolean =>
  isGetter ? Reflect.defineProperty(owner, name, { get: value as () => unknown }) : Reflect.set(owner, name, value)

export const withReplacements = <R>(replacements: ReadonlyArray<Replacement>, call: () => R): R => {
  const originals = replacements.map(installed)
  for (const replacement of replacements) install(replacement, replacement.value)
  try {
    return call()
  } finally {
    replacements.forEach((replacement, k) => install(replacement, originals[k]))
  }
}
