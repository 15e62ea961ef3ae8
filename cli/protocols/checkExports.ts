/** The named exports of a twin's or a driver's file. Some are options; the others may be the user's own helpers. */
import { driverFields } from "../../check/tools/protocol/cover/Driver.ts"
import { optionNames, optionsOf } from "../../check/tools/protocol/finding/options.ts"
import { ProtocolError } from "../../entries/protocol.ts"
import { protocolFields } from "../../check/tools/protocol/twin/validate.ts"
import { editDistance, misspeltField, wrongValue } from "../../check/tools/support/fields.ts"
import type { Kinds } from "../../check/tools/support/fields.ts"

const { exact, fromSpec, hidden, refines, toSpec } = optionsOf.equal
const { nil } = optionsOf.tla

/** The exports that each command reads. */
const readBy = {
  explore: {},
  equal: { toSpec, fromSpec, hidden, refines, exact, nil },
  cover: { nil }
} as const satisfies Readonly<Record<string, Kinds>>

export type Command = keyof typeof readBy

/**
 * Refuses an option with a wrong value, and an export that looks like a misspelt option. The result is a note on the
 * exports that have no effect, although they are named like an option or like a field that the default export lacks.
 */
export const checkExports = (file: string, command: Command, exports: { default: object }): ReadonlyArray<string> => {
  const wrong = wrongValue(exports, readBy.equal)
  const problem = wrong === undefined ? misspeltField("export", exports, readBy[command]) : `the export ${wrong}`
  if (problem !== undefined) throw new ProtocolError(`${file}: ${problem}`)
  const fields = command === "cover" ? Object.keys(driverFields) : protocolFields
  const settings = ["options", ...optionNames, ...fields.filter((field) => !(field in exports.default))]
  const isSetting = (name: string): boolean =>
    settings.some((setting) => setting.length > 4 ? editDistance(name, setting) <= 1 : name === setting)
  const idle = Object.keys(exports).filter((name) => !Object.hasOwn(readBy.equal, name) && isSetting(name))
  return idle.length === 0 ? [] : [`exports that ${command} does not read: ${idle.join(", ")}`]
}
