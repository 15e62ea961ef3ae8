/** For each helper of src/raft: the arguments to try, and the value of its result. */
import type { Index, Log, Server, ServerId, Settings } from "../../../../src/raft/index.ts"
import {
  configurationValue,
  entryValue,
  idsValue,
  logValue,
  messageValue,
  namedValue,
  serverValue
} from "./fromCode.ts"
import { lastOf, noNumbers, roles } from "./Samples.ts"
import type { Code, Samples } from "./Samples.ts"
import * as Small from "./SmallScope.ts"
import { product } from "./SmallScope.ts"
import { equal, EvaluationError, integers, setOf } from "./values.ts"
import type { Value } from "./values.ts"

export interface Twin<Args = ReadonlyArray<unknown>, Result = unknown> {
  /** All arguments of a small scope. */
  small(code: Code): ReadonlyArray<Args>
  random(samples: Samples): Args
  /** The result as a value of the specification. Throws if the result is malformed. */
  value(result: Result, code: Code, args: Args): Value
  /** Whether the function may throw although its twin has a value. */
  mayThrow?(args: Args): boolean
}

type Functions = { [Name in keyof Code as Code[Name] extends (...args: never) => unknown ? Name : never]: Code[Name] }
type Twins = {
  readonly [Name in keyof Functions]?: Functions[Name] extends (...args: infer Args) => infer Result
    ? Twin<Readonly<Args>, Result>
    : never
}

/** The value of a new log. The page layout and the cached index are no part of the value, so they are checked here. */
const wellFormed = (log: Log, code: Code): Value => {
  const entries = log.pages.flat()
  const base = log.lastIncludedIndex
  const wrong = (what: string): never => {
    throw new EvaluationError(`the result is malformed: ${what} misreads it`)
  }
  if (code.lastIndex(log) !== lastOf(log)) wrong("lastIndex")
  if (entries.some((entry, n) => code.entryAt(log, base + n + 1) !== entry)) wrong("entryAt")
  const configuration = base + 1 + entries.findLastIndex(({ type }) => type === "configuration")
  if (log.configurationIndex !== (configuration > base ? configuration : undefined)) wrong("configurationIndex")
  return logValue(log)
}

const itself = <A>(a: A): A => a

const atIndex = {
  small: (code: Code) => Small.logs(code, 3).flatMap((log) => product([log], Small.indexes(log))),
  random: (samples: Samples) => [samples.log, samples.anyIndex()] as const
}

const inRange = {
  small: (code: Code) => Small.logs(code, 2).flatMap((log) => product([log], Small.indexes(log), Small.indexes(log))),
  random: (samples: Samples) => {
    const before = samples.index()
    return [samples.log, samples.anyIndex(before + 1), samples.anyIndex(samples.index(before))] as const
  }
}

const logs: Twins = {
  lastIndex: { small: (code) => product(Small.logs(code, 3)), random: ({ log }) => [log], value: itself },
  entryAt: { ...atIndex, value: entryValue },
  entriesFrom: { ...inRange, value: (entries) => entries.map(entryValue) },
  sizeOf: { ...inRange, value: itself },
  compact: { ...atIndex, value: wellFormed },
  replaceAfter: {
    small: (code) => Small.logs(code, 2).flatMap((log) => product([log], Small.indexes(log), Small.sequences(2))),
    random: (samples) => [samples.log, samples.anyIndex(), samples.entries()],
    value: wellFormed
  },
  configurationIndex: { ...atIndex, value: itself }
}

/** The proof reads the field `settings` as a constant. */
const keeping = (settings: Settings, s: Server): Value => {
  if (!equal({ ...s.settings }, { ...settings })) throw new EvaluationError("the result has other settings")
  return serverValue(s)
}

const ofConfiguration = {
  small: () => product(Small.configurations),
  random: (samples: Samples) => [samples.configuration()] as const
}

const someServer = Small.server(["a", "b"])

/** The server in each role, with any rows in one of its tables. */
const withAnyRows = (s: Server): ReadonlyArray<Server> =>
  Object.entries({ nextIndex: 1, matchIndex: 0, snapshotOffset: 0 }).flatMap(([name, initial]) =>
    product(roles, Small.tables(initial)).map(([role, table]) => ({ ...s, role, [name]: table }))
  )

const servers: Twins = {
  Configuration: {
    small: () => Small.configurations.map(({ learners, places, voters }) => [voters, learners, places]),
    random: (samples) => [samples.configuration().voters, samples.ids(), samples.places()],
    value: configurationValue
  },
  Voters: { ...ofConfiguration, value: idsValue },
  InitServer: {
    small: () => product(["a"], Small.configurations, [someServer.settings]),
    random: (samples) => [samples.id(), samples.configuration(), samples.settings()],
    value: (s, _, [, , settings]) => keeping(settings, s)
  },
  Meet: {
    small: () =>
      product([
        ...Small.lists.flatMap((members) => withAnyRows(Small.server(members))),
        ...product(roles, Small.confusableLists, Small.confusableLists).map(([role, old, members]) => ({
          ...Small.server(old),
          role,
          snapshot: { members, data: [] }
        })),
        ...withAnyRows({ ...Small.server(["a"]), snapshot: { members: ["b"], data: [] } })
      ]),
    random: (samples) => [samples.server(samples.settings())],
    value: (s, _, [{ settings }]) => keeping(settings, s)
  }
}

/** The table with this row, or without a row for `j` if that is `undefined`. */
const withRow = (table: Server["nextIndex"], j: ServerId, row: Index | undefined): Server["nextIndex"] => {
  const { [j]: _, ...others } = table
  return row === undefined ? others : { ...others, [j]: row }
}

const withIndexes = (
  s: Server,
  j: ServerId,
  next: Index,
  match: Index
): readonly [Server, ServerId] => [{
  ...s,
  nextIndex: withRow(s.nextIndex, j, next),
  matchIndex: withRow(s.matchIndex, j, match)
}, j]

const withOffset = (
  s: Server,
  j: ServerId,
  offset: number
): readonly [Server, ServerId] => [{ ...s, snapshotOffset: withRow(s.snapshotOffset, j, offset) }, j]

const withSetting = (s: Server, name: keyof Settings, value: number): Server => ({
  ...s,
  settings: { ...s.settings, [name]: value }
})

/** Servers with each small log that begins at 0 and each of these values of a setting, and any two indexes. */
const withTwoIndexes = (code: Code, name: keyof Settings, values: ReadonlyArray<number>) =>
  product(Small.logs(code, 2).filter((log) => log.lastIncludedIndex === 0), values).flatMap(([log, value]) =>
    product([withSetting({ ...someServer, log }, name, value)], Small.indexes(log), Small.indexes(log))
  )

/** The twins take cubic time in the length of a range, so it stays short. */
const notFarPast = (start: Index, end: Index): Index => end > start + 20 ? start + 20 : end

const offsets = [...integers(-2, 4), ...noNumbers]

const messages: Twins = {
  batchEnd: {
    small: (code) => withTwoIndexes(code, "maxBatchBytes", [-1, 2, 99]),
    random: (samples) => {
      const next = samples.index() + 1
      const last = Math.min(lastOf(samples.log), next + samples.between(-1, 12))
      return [samples.server(samples.settings()), samples.anyIndex(next), notFarPast(next, samples.anyIndex(last))]
    },
    value: itself,
    mayThrow: ([{ log }, next, last]) => next <= log.lastIncludedIndex || Math.max(next, last) > lastOf(log)
  },
  Replicate: {
    small: (code) =>
      withTwoIndexes(code, "maxInflight", [-1, 2])
        .map(([s, next, match]) => withIndexes(s, "b", next, match)),
    random: (samples) => {
      const sent = samples.index()
      const next = samples.anyIndex(sent + 1)
      const match = notFarPast(sent, samples.anyIndex(sent - samples.between(0, 4)))
      return withIndexes(samples.server(samples.settings()), samples.id(), next, match)
    },
    value: ({ nextIndex, sends }) => ({ nextIndex, sends: setOf(sends.map(messageValue)) })
  },
  InstallSnapshot: {
    small: () =>
      product(integers(0, 3), integers(-2, 2), offsets).map(([length, size, offset]) => {
        const snapshot = { members: ["b", "a"], data: ["x", "y", "z"].slice(0, length) }
        return withOffset(withSetting({ ...someServer, snapshot }, "chunkSize", size), "b", offset)
      }),
    random: (samples) => withOffset(samples.server(samples.settings()), samples.id(), samples.between(-1, 6)),
    value: messageValue,
    mayThrow: ([s, j]) => s.snapshotOffset[j]! < 0
  }
}

/** These convert between representations of one value. */
const representations: Twins = {
  configurationOf: {
    small: () => product(Small.nameds),
    random: (samples) => [samples.named()],
    value: configurationValue
  },
  configurationIn: {
    // The second call with an entry is answered from the cache.
    small: () => product([...Small.entries, ...Small.entries]),
    random: (samples) => [samples.configurationEntry(samples.between(1, 3))],
    value: configurationValue,
    mayThrow: ([{ type }]) => type !== "configuration"
  },
  namedBy: {
    ...ofConfiguration,
    value: (named) => ({ configuration: namedValue(named), members: idsValue(named.members) })
  },
  placed: {
    small: () => product(Small.configurations, Small.places),
    random: (samples) => [samples.configuration(), samples.places()],
    value: configurationValue
  },
  sorted: {
    small: () => product(Small.lists, Small.lists).map((parts) => [parts.flat()]),
    random: (samples) => [[...samples.ids(), ...samples.ids()]],
    value: idsValue
  }
}

export const twins = { ...logs, ...servers, ...messages, ...representations } as Readonly<Record<string, Twin>>
