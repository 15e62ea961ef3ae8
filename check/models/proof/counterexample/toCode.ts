/** Servers and messages of the specification as values of src/raft: the inverse of ../concrete/fromCode.ts. */
import type { Message, Step } from "../../../../src/raft/Message.ts"
import { Configuration, namedBy } from "../../../../src/raft/Server.ts"
import type { Entry, Log, Server, Settings } from "../../../../src/raft/Server.ts"
import { logOf } from "../../raft/Log.ts"
import { asBoolean, asFunction, asNumber, asSequence, asSet, field, isRecord, wrongType } from "../concrete/values.ts"
import type { Value } from "../concrete/values.ts"

const idsOf = (set: Value): ReadonlyArray<string> => (asSet(set).elements() as ReadonlyArray<string>).toSorted()

const rowsOf = (table: Value): Readonly<Record<string, Value>> => {
  const f = asFunction(table)
  return Object.fromEntries(f.points().map((point) => [point[0] as string, f.at(point)]))
}

const configurationOf = (v: Value): Configuration =>
  Configuration(asSequence(field(v, "voters")).map(idsOf), idsOf(field(v, "learners")))

export const entriesOf = (entries: Value): ReadonlyArray<Entry> =>
  asSequence(entries).map((entry) => {
    const [type, value] = [field(entry, "type"), field(entry, "value")]
    const text = type === "configuration" ? JSON.stringify(configurationOf(value)) : value
    return { term: field(entry, "term"), type, value: text } as Entry
  })

const pagedLog = (log: Value): Log =>
  logOf(
    asNumber(field(log, "lastIncludedIndex")),
    asNumber(field(log, "lastIncludedTerm")),
    entriesOf(field(log, "entries"))
  )

/** A record, with each field converted as its name requires. */
const recordOf = (record: Value): object => {
  const { configuration, ...fields } = isRecord(record) ? record : wrongType(record, "a record")
  return {
    ...Object.fromEntries(Object.entries(fields).map(([name, v]) => [name, converters[name]?.(v) ?? v])),
    ...configuration === undefined ? {} : namedBy(configurationOf(configuration))
  }
}

const converters: Readonly<Record<string, (v: Value) => unknown>> = {
  members: idsOf,
  votesGranted: idsOf,
  pipelined: idsOf,
  recentActive: idsOf,
  nextIndex: rowsOf,
  snapshotOffset: rowsOf,
  answered: rowsOf,
  // A reply has a number of this name.
  matchIndex: (v) => typeof v === "number" ? v : rowsOf(v),
  log: pagedLog,
  entries: entriesOf,
  snapshot: recordOf,
  partial: recordOf,
  data: asSequence
}

export const serverOf = (server: Value, settings: Settings): Server => ({ ...recordOf(server), settings }) as Server

/** The code leaves out a round of 0. */
const messageOf = (message: Value): Message => {
  const { round, ...rest } = recordOf(message) as { readonly round?: number }
  return (round ? { ...rest, round } : rest) as Message
}

/** A rule of the specification yields a set of at most one step. */
export const stepIn = (steps: Value, settings: Settings): Step | undefined => {
  const [step] = asSet(steps).elements()
  return step === undefined ? undefined : {
    server: serverOf(field(step, "server"), settings),
    sends: asSet(field(step, "sends")).elements().map(messageOf),
    resetElectionTimer: asBoolean(field(step, "resetElectionTimer"))
  }
}
