/** A message as a row of the table Messages in spec/Trace.tla, and the TLA+ operator that reads such a row. */
import type { Message } from "../../../src/raft/Message.ts"
import { configurationOf } from "../../../src/raft/Server.ts"
import type { Configuration, Entry, Named } from "../../../src/raft/Server.ts"
import { toTla } from "../../models/table/Encode.ts"
import { defaults, messageFields } from "../../models/raft/MessageFields.ts"
import type { Field, FieldKind } from "../../models/raft/MessageFields.ts"

/** The positions of values in the other tables. A row holds such a position instead of a large value. */
export interface Positions {
  readonly entries: (entries: ReadonlyArray<Entry>) => number
  readonly pieces: (pieces: ReadonlyArray<string>) => number
  readonly configuration: (configuration: Configuration) => number
}

/** The cells of a row after the first, which is the type. */
const columns: ReadonlyMap<string, ReadonlyArray<Field>> = new Map(
  [...messageFields].map(([type, fields]) => [type, fields.filter(([, kind]) => kind !== "members")])
)

const writeCell = (message: Message, [name, kind]: Field, positions: Positions): string | number => {
  const value: unknown = message[name as keyof Message]
  if (kind === "entries") return positions.entries(value as ReadonlyArray<Entry>)
  if (kind === "pieces") return positions.pieces(value as ReadonlyArray<string>)
  if (kind === "configuration") return positions.configuration(configurationOf(message as Named))
  return toTla(value ?? defaults[kind])
}

const readCell = (cell: string, kind: FieldKind): string => {
  if (kind === "entries") return `entriesAt(${cell})`
  if (kind === "pieces") return `piecesAt(${cell})`
  if (kind === "configuration") return `Configurations[${cell}]`
  return cell
}

export const messageCells = (message: Message, positions: Positions): ReadonlyArray<string | number> => [
  toTla(message.type),
  ...columns.get(message.type)!.map((field) => writeCell(message, field, positions))
]

const cases = [...columns].map(([type, fields]) => {
  const values = fields.map(([name, kind], n) => `${name} |-> ${readCell(`r[${n + 2}]`, kind)}`)
  return `r[1] = ${toTla(type)} -> [type |-> r[1], ${values.join(", ")}]`
})

/** The inverse of `messageCells`, in TLA+. */
export const messageReader = `messageOfRow(r, entriesAt(_), piecesAt(_)) ==\n  CASE ${cases.join("\n    [] ")}`
