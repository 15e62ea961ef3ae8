/**
 * Flags as plain data, which loads without Effect. A fast path reads such a table with `parseQuickly`, and the full
 * command line makes its flags from the same table (`fullFlags.ts`).
 */

// As an import, node:util would load all that it may need at once.
const { parseArgs } = process.getBuiltinModule("node:util")

export interface FlagDeclaration {
  /** A list has the words that the flag accepts. */
  readonly type: "boolean" | "string" | "integer" | "number" | ReadonlyArray<string>
  readonly description?: string
  readonly default?: string | number
  /** The name of the value in the help. */
  readonly metavar?: string
}

/** The key `staleBound` declares `--stale-bound`. */
export type FlagTable = Readonly<Record<string, FlagDeclaration>>

export type ValueOf<D extends FlagDeclaration> = D["type"] extends ReadonlyArray<infer Word> ? Word
  : D["type"] extends "boolean" ? boolean
  : D["type"] extends "string" ? string
  : number

/** The flags that have a value even if they are not given. */
export type Defaulted = { readonly type: "boolean" } | { readonly default: string | number }

export type Values<T extends FlagTable> = {
  readonly [K in keyof T]: ValueOf<T[K]> | (T[K] extends Defaulted ? never : undefined)
}

export const reportFlags = {
  html: { type: "string", description: "write the result to this file as a self-contained HTML page" },
  json: { type: "boolean", description: "print one JSON document on stdout; progress stays on stderr" }
} as const satisfies FlagTable

/** The flag's name for a key or an option of the library: `max-depth` for `maxDepth`. */
export const flagNameOf = (key: string): string => key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)

/** The table as options of `parseArgs`. */
export const optionsOf = (table: FlagTable): Record<string, { type: "boolean" | "string" }> =>
  Object.fromEntries(
    Object.entries(table).map(([key, { type }]) => [flagNameOf(key), { type: type === "boolean" ? type : "string" }])
  )

/** Other spellings of a number, such as `1e3`, are left to the full command line. */
const plainNumbers = { integer: /^\d{1,15}$/, number: /^\d{1,15}(\.\d+)?$/ }

/** Throws if the word does not fit the flag. */
const valueOf = ({ default: fallback, type }: FlagDeclaration, word: string | boolean | undefined): unknown => {
  if (type === "boolean") return word === true
  if (typeof word !== "string") return fallback
  if (type === "string") return word
  if (typeof type === "string" && plainNumbers[type].test(word)) return Number(word)
  if (typeof type !== "string" && type.includes(word)) return word
  throw new Error(`${word} does not fit the flag`)
}

/** Returns `undefined` if the arguments need the full command line: for a mistake, `--help`, or a flag outside the table. */
export const parseQuickly = <T extends FlagTable>(
  table: T,
  args: ReadonlyArray<string>
): { readonly positionals: ReadonlyArray<string>; readonly values: Values<T> } | undefined => {
  try {
    const { positionals, tokens, values } = parseArgs({
      args: [...args],
      options: optionsOf(table),
      allowPositionals: true,
      tokens: true
    })
    const repeatsFlag = tokens.filter(({ kind }) => kind === "option").length > Object.keys(values).length
    if (repeatsFlag) return undefined
    const entries = Object.entries(table).map(([key, flag]) => [key, valueOf(flag, values[flagNameOf(key)])])
    return { positionals, values: Object.fromEntries(entries) as Values<T> }
  } catch {
    return undefined
  }
}
