/** All inputs of a small scope for the trusted functions, whether a server can reach them or not. */
import type { Configuration, Entry, Index, Log, Named, Server, ServerId } from "../../../../src/raft/index.ts"
import { frozen, lastOf, membersOf, noNumbers } from "./Samples.ts"
import type { Code } from "./Samples.ts"
import { integers } from "./values.ts"

/** All lists with one element of each of these lists. */
export const product = <Lists extends ReadonlyArray<ReadonlyArray<unknown>>>(
  ...lists: Lists
): Array<{ [N in keyof Lists]: Lists[N][number] }> =>
  lists.reduce<Array<Array<unknown>>>(
    (all, list) => all.flatMap((some) => list.map((x) => [...some, x])),
    [[]]
  ) as never

/** All lists of two servers without duplicates. */
export const lists: ReadonlyArray<ReadonlyArray<ServerId>> = frozen([[], ["a"], ["b"], ["a", "b"], ["b", "a"]])

/** Those, and lists that have the same text as one of them. */
export const confusableLists: typeof lists = frozen([...lists, [""], ["a,b"]])

export const places: ReadonlyArray<Configuration["places"]> = frozen([undefined, {}, { a: "here", c: "there" }])

export const configurations: ReadonlyArray<Configuration> = frozen(
  product([...product(lists), ...product(lists, lists)], lists, [undefined, { a: "here" }])
    .map(([voters, learners, known]) => ({ voters, learners, ...known && { places: known } }))
)

export const nameds: ReadonlyArray<Named> = frozen([
  ...lists.map((members) => ({ members })),
  ...configurations.map((configuration) => ({ members: membersOf(configuration), configuration }))
])

const value = JSON.stringify({ voters: [["b", "a"]], learners: [] })

/** A command may have the text of a configuration. */
export const entries: ReadonlyArray<Entry> = frozen([
  { term: 1, type: "configuration", value },
  { term: 2, type: "command", value }
])

/** All sequences of those entries up to this length. */
export const sequences = (most: number): ReadonlyArray<ReadonlyArray<Entry>> =>
  frozen(integers(0, most).flatMap((length) => product(...Array.from({ length }, () => entries))))

/** All logs up to this length that begin below 0, at 0, or just before the end of a page. */
export const logs = ({ replaceAfter }: Code, most: number): ReadonlyArray<Log> =>
  frozen(
    product([-2, 0, 127], sequences(most)).map(([base, sequence]) =>
      replaceAfter({ lastIncludedIndex: base, lastIncludedTerm: 1, pages: [] }, base, sequence)
    )
  )

/** The indexes of the log, the nearest ones outside it, and those that are no number. */
export const indexes = (
  log: Log
): ReadonlyArray<Index> => [...integers(log.lastIncludedIndex - 1, lastOf(log) + 2), ...noNumbers]

/** All tables of the two servers, in which a row is missing, has this value, or has another. */
export const tables = (initial: number): ReadonlyArray<Server["nextIndex"]> =>
  product(...["a", "b"].map((j) => [[], [[j, initial]], [[j, 7]]])).map((rows) => Object.fromEntries(rows.flat()))

/** A follower of `members` with the initial tables. */
export const server = (members: ReadonlyArray<ServerId>): Server => {
  const table = (initial: number): Server["nextIndex"] => Object.fromEntries(members.map((j) => [j, initial]))
  return {
    id: "a",
    members,
    settings: {
      maxBatchBytes: 2,
      maxInflight: 2,
      maxUncommittedBytes: 9,
      chunkSize: 1,
      preVote: false,
      checkQuorum: false
    },
    currentTerm: 3,
    votedFor: null,
    log: { lastIncludedIndex: 0, lastIncludedTerm: 0, pages: [] },
    snapshot: { members, data: [] },
    role: "follower",
    votesGranted: [],
    commitIndex: 0,
    lastApplied: 0,
    leaderContact: false,
    partial: { lastIncludedIndex: 0, data: [] },
    nextIndex: table(1),
    matchIndex: table(0),
    pipelined: [],
    snapshotOffset: table(0),
    recentActive: [],
    round: 0,
    answered: {},
    handedOver: false
  }
}
