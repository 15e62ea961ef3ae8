/** Makes the flags of the full command line from a `FlagTable`. */
import * as Flag from "effect/cli/Flag"
import type { HelpDoc } from "effect/cli/HelpDoc"
import * as Option from "effect/Option"
import * as Record from "effect/Record"
import { flagNameOf } from "./FlagTable.ts"
import type { Defaulted, FlagDeclaration, FlagTable, ValueOf, Values } from "./FlagTable.ts"

type Parsed<D extends FlagDeclaration> = D extends Defaulted ? ValueOf<D> : Option.Option<ValueOf<D>>

/** A boolean flag takes no value from the next word, so `get --json 1` reads the key `1`. */
const booleanFlag = (name: string): Flag.Flag<boolean> => Flag.withOptionalValue(Flag.Boolean(name), "true")

const byType = { boolean: booleanFlag, string: Flag.String, integer: Flag.Int, number: Flag.Finite }

const fullFlag = ({ default: given, description, metavar, type }: FlagDeclaration, key: string): Flag.Flag<unknown> => {
  const name = flagNameOf(key)
  let flag: Flag.Flag<unknown> = typeof type === "string" ? byType[type](name) : Flag.Literals(name, type)
  if (description !== undefined) flag = Flag.withDescription(flag, description)
  if (metavar !== undefined) flag = Flag.withMetavar(flag, metavar)
  const fallback = type === "boolean" ? false : given
  return fallback === undefined ? Flag.optional(flag) : Flag.withDefault(flag, fallback)
}

export const fullFlags = <const T extends FlagTable>(table: T) =>
  Record.map(table as FlagTable, fullFlag) as { readonly [K in keyof T]: Flag.Flag<Parsed<T[K]>> }

/** The values of the table's flags, as `parseQuickly` gives them. */
export const plainValues = <T extends FlagTable>(table: T, parsed: { readonly [K in keyof T]: Parsed<T[K]> }) =>
  Record.map(table as FlagTable, (_, key) => {
    const value: unknown = parsed[key]
    return Option.isOption(value) ? Option.getOrUndefined(value) : value
  }) as Values<T>

/** Shows every boolean flag alike in the help: `--json`, and not `--json [=boolean]`. */
export const withPlainBooleans = (help: HelpDoc): HelpDoc => ({
  ...help,
  flags: help.flags.map((flag) => flag.type === "[=boolean]" ? { ...flag, type: "boolean" } : flag)
})
