import * as Schema from "effect/Schema"
import { describe, expect, test } from "vitest"
import { plain } from "../../../../check/models/families/Decode.ts"
import { messageFields } from "../../../../check/models/raft/MessageFields.ts"
import type { FieldKind, FieldTypes } from "../../../../check/models/raft/MessageFields.ts"
import { toTla } from "../../../../check/models/table/Encode.ts"
import { Line } from "../../../../check/runs/trace/Format.ts"
import { valueTables } from "../../../../check/runs/trace/TraceModule.ts"
import { parseValue } from "../../../../check/tools/tlc/Value.ts"
import type { Message } from "../../../../src/raft/Message.ts"
import { InitServer } from "../../../../src/raft/Server.ts"
import { decodeParcels, encodeParcels } from "../../../../src/shell/transport/Parcels.ts"

/** Two values of each kind. The first is the default, if the kind has one. */
const values: { readonly [Kind in FieldKind]: readonly [FieldTypes[Kind], FieldTypes[Kind]] } = {
  id: ["s1", "s2"],
  number: [0, 1],
  optionalNumber: [undefined, 1],
  boolean: [false, true],
  flag: [undefined, true],
  entries: [[], [{ term: 1, type: "command", value: "x" }]],
  pieces: [[], ["x"]],
  members: [["s1", "s2"], ["s1"]],
  configuration: [undefined, { voters: [["s1"]], learners: ["s2"] }]
}

const settings = {
  maxBatchBytes: 1,
  maxInflight: 1,
  maxUncommittedBytes: 1,
  chunkSize: 1,
  preVote: false,
  checkQuorum: false
}

describe.each([...messageFields])("%s", (type, fields) => {
  const messageWith = (changed: string | undefined): Message =>
    Object.fromEntries([
      ["type", type],
      ...fields.map(([name, kind]) => [name, values[kind][name === changed ? 1 : 0]])
    ].filter(([, value]) => value !== undefined))
  const sends = [undefined, ...fields.map(([name]) => name)].map(messageWith)
  const step = { action: "TimeoutAction", sends, resetElectionTimer: false } as const

  test("messages that differ in any one field have different rows", () => {
    const { rows, steps } = valueTables()
    const before = InitServer("s1", ["s1"], settings)
    steps.number({ ...step, before, after: before, values: undefined, consumed: undefined })
    expect(rows().Messages).toHaveLength(fields.length + 1)
  })

  test("the trace format accepts each field, and an optional field may be absent", () => {
    const line = { ...step, node: "s1", number: 1 }
    expect(Schema.decodeUnknownSync(Line, { onExcessProperty: "error" })(line)).toStrictEqual(line)
  })

  test("the TLA+ value has every field, and decodes to the same message", () => {
    const names = ["type", ...fields.map(([name]) => name).filter((name) => name !== "members")]
    for (const message of sends) {
      const value = parseValue(toTla(message))
      expect(Object.keys(value).sort()).toEqual(names.toSorted())
      expect(plain(value)).toStrictEqual(message)
    }
  })

  // The hand-written decoder drops a field that it does not know, and the compiler allows that for an optional field.
  test("every field arrives over the wire", () => {
    const message = {
      type,
      ...Object.fromEntries(fields.map(([name, kind]) => [name, values[kind][1]])),
      source: "s1",
      ...type === "AppendEntriesResponse" ? { success: false, matchIndex: 0 } : {},
      ...type === "InstallSnapshotRequest" ? { members: ["s1", "s2"] } : {}
    } as Message
    const parcels = [{ number: 1, position: 1, message }]
    expect(decodeParcels(message, encodeParcels(parcels))).toEqual(parcels)
  })
})
