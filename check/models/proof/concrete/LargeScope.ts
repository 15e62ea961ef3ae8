/** Inputs for a trusted function that reach and exceed a number: in each length, count, distance and numeric field. */
import type { Configuration, Entry, Log, Server, ServerId, Settings } from "../../../../src/raft/index.ts"
import type { Kind } from "../code/index.ts"
import { lastOf, membersOf } from "./Samples.ts"
import type { Code } from "./Samples.ts"
import { product, server } from "./SmallScope.ts"
import { integers } from "./values.ts"

type Inputs = ReadonlyArray<ReadonlyArray<unknown>>

const idsOf = (n: number): ReadonlyArray<ServerId> => integers(1, n).map((k) => `s${k}`).toSorted()

const rowsOf = <A>(ids: ReadonlyArray<ServerId>, row: A): Record<ServerId, A> =>
  Object.fromEntries(ids.map((j) => [j, row]))

const configurationsOf = (n: number): ReadonlyArray<Configuration> => [
  { voters: [idsOf(n)], learners: [] },
  { voters: [["a"]], learners: idsOf(n) },
  { voters: [idsOf(n), idsOf(n + 1).slice(1)], learners: ["a".repeat(n)], places: rowsOf(idsOf(n), "x".repeat(n)) }
]

const entryOf = (term: number, configuration: Configuration): Entry => ({
  term,
  type: "configuration",
  value: JSON.stringify(configuration)
})

/** Different entries, with configurations at these positions. */
const entriesOf = (n: number, length: number, positions: ReadonlyArray<number>): ReadonlyArray<Entry> => {
  const value = "x".repeat(n)
  return integers(1, length).map((term) =>
    positions.includes(term)
      ? entryOf(term, { voters: [[`s${term}`]], learners: [] })
      : { term, type: "command", value }
  )
}

const runsOf = (n: number): ReadonlyArray<ReadonlyArray<Entry>> =>
  [[], [1], [1, n], integers(1, n)].map((positions) => entriesOf(n, n, positions))

const logOf = ({ replaceAfter }: Code, base: number, entries: ReadonlyArray<Entry>): Log =>
  replaceAfter({ lastIncludedIndex: base, lastIncludedTerm: base, pages: [] }, base, entries)

const settingsOf = (n: number): Settings => ({
  ...server([]).settings,
  ...rowsOf(["maxBatchBytes", "maxInflight", "maxInflightBytes", "maxUncommittedBytes", "chunkSize", "lease"], n)
})

/** A server of `n` members; then with each log, and with a difference at the end of each list and table. */
const serversOf = (n: number, logs: ReadonlyArray<Log>): ReadonlyArray<Server> => {
  const members = idsOf(n)
  const most = members.slice(0, -1)
  const data = integers(0, 2 * n).map(String)
  const s: Server = {
    ...server(members),
    ...rowsOf(["currentTerm", "commitIndex", "lastApplied", "round"], n),
    ...rowsOf(["votesGranted", "pipelined", "recentActive"], members),
    settings: settingsOf(n),
    snapshot: { members, data },
    partial: { lastIncludedIndex: n, data },
    answered: rowsOf(members, n)
  }
  const tables = Object.entries({ nextIndex: 1, matchIndex: 0, snapshotOffset: 0 })
    .flatMap(([name, initial]) => [{ [name]: rowsOf(most, initial) }, { [name]: rowsOf(members, n) }])
  const snapshots = [most, [...most, "z"], [...members, "z"]].map((ids) => ({ snapshot: { members: ids, data } }))
  const changes = [{}, ...snapshots, ...tables, ...logs.map((log) => ({ log }))]
  return product(["leader", "follower"] as const, changes).map(([role, change]) => ({ ...s, role, ...change }))
}

const inputsOf = (
  kinds: ReadonlyArray<Kind>,
  n: number,
  logs: ReadonlyArray<Log>,
  runs: ReadonlyArray<ReadonlyArray<Entry>>
): Inputs => {
  const configurations = configurationsOf(n)
  const ends = logs.flatMap((log) => [log.lastIncludedIndex, lastOf(log)])
  const values: Readonly<Record<Kind, () => ReadonlyArray<unknown>>> = {
    "log": () => logs,
    "index": () => [...new Set(ends.flatMap((k) => [k - 1, k, k + 1])), -n, 3 * n, NaN],
    "entry": () => configurations.map((configuration) => entryOf(n, configuration)),
    "entries": () => [[], ...runs],
    "server": () => serversOf(n, logs),
    "id": () => idsOf(n).slice(-1),
    "ids": () => [[], idsOf(n)],
    "ids with duplicates": () => [[...idsOf(n), ...idsOf(n)]],
    "groups": () => configurations.map(({ voters }) => voters),
    "configuration": () => configurations,
    "named": () => [
      { members: idsOf(n) },
      ...configurations.map((configuration) => ({ members: membersOf(configuration), configuration }))
    ],
    "places": () => [undefined, rowsOf(idsOf(n), "x".repeat(n))],
    "settings": () => [settingsOf(n)]
  }
  return product(...kinds.map((kind) => values[kind]()))
}

/** Arguments of the size `n` and of more than twice that size, and then a log of more than `n` pages. */
export function* beyond(code: Code, kinds: ReadonlyArray<Kind>, n: number): Generator<ReadonlyArray<unknown>> {
  for (const size of [n, 2 * n + 3]) {
    const runs = runsOf(size)
    yield* inputsOf(kinds, size, product([0, size], runs).map(([base, run]) => logOf(code, base, run)), runs)
  }
  if (!kinds.includes("log") && !kinds.includes("server")) return
  const length = (n + 3) * code.pageLength
  const run = entriesOf(n, length, [1, length])
  yield* inputsOf(kinds, 2, [logOf(code, 0, run)], [run.slice(0, -1)])
}
