/**
 * The values of src/raft as values of the specification. Nothing here calls src/raft, whose functions are under test.
 * Places are dropped, and settings are a constant; an absent field of a message has its default.
 * A field that is not named here is kept as it is.
 */
import type { Message, Step } from "../../../../src/raft/Message.ts"
import type {
  Configuration,
  Entry,
  Log,
  Named,
  Server,
  ServerId,
  Settings,
  Snapshot
} from "../../../../src/raft/Server.ts"
import { messageDefaults } from "../../raft/MessageFields.ts"
import type { Operator } from "./operators.ts"
import { EvaluationError, FunctionValue, setOfDistinct, SetValue, tableOf } from "./values.ts"
import type { RecordValue } from "./values.ts"

/** The code changes no value in place, so each is converted once. */
export const cached = <A extends object, B>(convert: (a: A) => B): (a: A) => B => {
  const known = new WeakMap<A, B>()
  return (a) => {
    let b = known.get(a)
    if (b === undefined) known.set(a, b = convert(a))
    return b
  }
}

/** The code counts such lists, so only a list without repetitions is a set. The proof assumes no order. */
export const idsValue = (ids: ReadonlyArray<ServerId>): SetValue => {
  if (ids.every((id, n) => ids.indexOf(id) === n)) return setOfDistinct(ids)
  throw new EvaluationError(`the list ${JSON.stringify(ids)} repeats a server`)
}

export const configurationValue = ({ learners, places: _places, voters, ...rest }: Configuration): RecordValue => ({
  ...rest,
  voters: voters.map(idsValue),
  learners: idsValue(learners)
})

/** The configuration of a snapshot or a message. */
export const namedValue = ({ configuration, members }: Named): RecordValue =>
  configurationValue(configuration ?? { voters: [members], learners: [] })

export const entryValue = cached(({ type, value, ...rest }: Entry): RecordValue => ({
  ...rest,
  type,
  value: type === "configuration" ? configurationValue(JSON.parse(value) as Configuration) : value
}))

const pageValue = cached((page: ReadonlyArray<Entry>) => page.map(entryValue))

export const logValue = cached(({ configurationIndex: _configurationIndex, pages, ...rest }: Log): RecordValue => ({
  ...rest,
  entries: ([] as ReadonlyArray<RecordValue>).concat(...pages.map(pageValue))
}))

const snapshotValue = (snapshot: Snapshot): RecordValue => {
  const { configuration: _, members: __, ...rest } = snapshot
  return { configuration: namedValue(snapshot), ...rest }
}

export const serverValue = cached(({ settings: _settings, ...s }: Server): RecordValue => ({
  ...s,
  members: idsValue(s.members),
  log: logValue(s.log),
  snapshot: snapshotValue(s.snapshot),
  votesGranted: idsValue(s.votesGranted),
  partial: { ...s.partial },
  nextIndex: tableOf(s.nextIndex),
  matchIndex: tableOf(s.matchIndex),
  pipelined: idsValue(s.pipelined),
  snapshotOffset: tableOf(s.snapshotOffset),
  recentActive: idsValue(s.recentActive),
  answered: tableOf(s.answered)
}))

export const messageValue = cached((m: Message): RecordValue => {
  const defaults = messageDefaults.get(m.type)
  switch (m.type) {
    case "AppendEntriesRequest":
      return { ...defaults, ...m, entries: m.entries.map(entryValue) }
    case "InstallSnapshotRequest": {
      const { members: _, ...fields } = m
      return { ...defaults, ...fields, configuration: namedValue(m) }
    }
    default:
      return { ...defaults, ...m }
  }
})

export const stepValue = ({ sends, server, ...rest }: Step): RecordValue => ({
  server: serverValue(server),
  sends: setOfDistinct(sends.map(messageValue)),
  ...rest
})

const strings = new SetValue(() => [], (value) => typeof value === "string")
const bytes = new FunctionValue([strings], ([value]) => (value as string).length)

/** The constants of spec/Server.tla, for an evaluator. */
export const settingsConstants = (settings: () => Settings): Readonly<Record<string, Operator>> => ({
  Nil: () => null,
  Bytes: () => bytes,
  Settings: () => settingsValue(settings())
})

const settingsValue = cached((settings: Settings): RecordValue => ({ lease: 0, maxInflightBytes: 0, ...settings }))
