/**
 * Random inputs for the trusted functions: logs of several pages, with snapshots and configurations; servers. A rule
 * may build any value, so the inputs need not be reachable. Only the layout of a log is as the code leaves it.
 */
import type * as Raft from "../../../../src/raft/index.ts"
import type { Configuration, Entry, Index, Log, Places, Server, ServerId } from "../../../../src/raft/index.ts"
import type { Random } from "../../../tools/support/Random.ts"

/** The declarations of src/raft, with the private ones that the tests need. */
export type Code = typeof Raft & {
  readonly pageLength: number
  readonly sorted: (ids: ReadonlyArray<ServerId>) => ReadonlyArray<ServerId>
  readonly placed: (configuration: Configuration, places: Places | undefined) => Configuration
}

/** In sorted order, in which `s10` precedes `s2`. As text, one name equals a list of two. */
const servers = ["s1", "s1,s2", "s10", "s2", "s3"]

export const roles: ReadonlyArray<Raft.Role> = ["leader", "follower", "candidate", "preCandidate"]

/** What a rule gets from a missing row of a table, and from arithmetic on it. */
export const noNumbers: ReadonlyArray<number> = [undefined as unknown as number, NaN]

/** A function that changes its input in place then throws. */
export const frozen = <A>(a: A): A => {
  if (typeof a === "object" && a !== null && !Object.isFrozen(a)) Object.values(Object.freeze(a)).forEach(frozen)
  return a
}

export const lastOf = (log: Log): Index => log.pages.reduce((k, page) => k + page.length, log.lastIncludedIndex)

/** The members of a configuration, computed without the code. */
export const membersOf = ({ learners, voters }: Configuration): ReadonlyArray<ServerId> =>
  [...new Set([...voters.flat(), ...learners])].toSorted()

export class Samples {
  readonly random: Random
  readonly #code: Code
  /** The length of the longest run of entries. Short inputs come first, since they are easier to read. */
  #scale = 1
  #log: Log = { lastIncludedIndex: 0, lastIncludedTerm: 0, pages: [] }

  constructor(code: Code, random: Random) {
    this.#code = code
    this.random = random
  }

  get log(): Log {
    return this.#log
  }

  /** Changes `log` as a server does: by appending, truncating, compacting or installing a snapshot. */
  advance(scale: number): void {
    const { compact, replaceAfter } = this.#code
    const log = this.#log
    const last = lastOf(log)
    this.#scale = scale
    const choice = last - log.lastIncludedIndex > 2 * scale ? this.between(0, 4) : this.between(0, 9)
    this.#log = frozen(
      choice === 0
        ? { lastIncludedIndex: this.#base(), lastIncludedTerm: this.between(0, 3), pages: [] }
        : choice <= 2
        ? compact(log, this.index())
        : replaceAfter(log, choice <= 4 ? this.index() : last, this.entries())
    )
  }

  /** Where a new log begins. A rule may choose any integer. */
  #base(): Index {
    return this.random.of([0, 0, this.index(), this.random.of([-130, -3, 2 ** 31 - 3, 2 ** 32 - 3, 2 ** 52])])
  }

  between(from: number, to: number): number {
    return from + this.random.below(to - from + 1)
  }

  /** An index of `log` in this range, most often next to an end of the range, a page boundary or a configuration. */
  index(from = this.#log.lastIncludedIndex, to = lastOf(this.#log)): Index {
    if (this.random.percent(25)) return this.between(from, to)
    const { lastIncludedIndex, pages } = this.#log
    const boundaries: Array<Index> = []
    const configurations: Array<Index> = []
    let k = lastIncludedIndex
    for (const page of pages) {
      page.forEach(({ type }, n) => type === "configuration" && configurations.push(k + n + 1))
      boundaries.push(k += page.length)
    }
    const kinds = [[from, to], boundaries, configurations].filter(({ length }) => length > 0)
    const near = this.random.of(this.random.of(kinds))
    return Math.min(to, Math.max(from, near + this.between(-1, 1)))
  }

  /** Most often `inside`; otherwise an index outside `log`, or no number. */
  anyIndex(inside: Index = this.index()): Index {
    if (this.random.percent(75)) return inside
    const distance = this.random.of([1, 2, this.between(1, 300)])
    const outside = [this.#log.lastIncludedIndex - distance, lastOf(this.#log) + distance]
    return this.random.of([...outside, this.random.of(noNumbers)])
  }

  entries(): ReadonlyArray<Entry> {
    const length = this.between(0, this.random.percent(50) ? 2 : this.#scale)
    const configurations = this.random.of([0, 1, length > 10 ? 3 : 50])
    let term = this.between(1, 5)
    return frozen(Array.from({ length }, (): Entry => {
      if (this.random.percent(40)) term++
      if (this.random.percent(configurations)) return this.configurationEntry(term)
      return this.random.percent(10)
        ? { term, type: "noop", value: "" }
        : { term, type: "command", value: String(this.random.below(10 ** this.between(1, 4))) }
    }))
  }

  configurationEntry(term: number): Entry {
    return frozen({ term, type: "configuration", value: JSON.stringify(this.configuration()) })
  }

  id(): ServerId {
    return this.random.of(servers)
  }

  /** Each once, and often out of order. */
  ids(): ReadonlyArray<ServerId> {
    const share = this.random.of([20, 50, 90])
    const ids = servers.filter(() => this.random.percent(share))
    const first = this.random.percent(50) ? 0 : this.between(0, ids.length)
    return frozen([...ids.slice(first), ...ids.slice(0, first).toReversed()])
  }

  places(): Places | undefined {
    return this.random.percent(70) ? undefined : frozen(Object.fromEntries(this.ids().map((j) => [j, `place of ${j}`])))
  }

  configuration(): Configuration {
    const voters = this.random.percent(60) ? [this.ids()] : [this.ids(), this.ids()]
    const places = this.places()
    return frozen({ voters, learners: this.random.percent(50) ? [] : this.ids(), ...(places && { places }) })
  }

  named(): Raft.Named {
    const configuration = this.configuration()
    const isShort = this.random.percent(40)
    return frozen(isShort ? { members: this.ids() } : { members: membersOf(configuration), configuration })
  }

  settings(): Raft.Settings {
    // The proof holds for all integers.
    const limit = (most: number): number =>
      this.random.percent(85) ? this.between(1, most) : this.random.of([-2, -1, 0, 2 ** 40])
    return frozen({
      maxBatchBytes: limit(16),
      maxInflight: Math.min(limit(12), 40),
      maxInflightBytes: limit(40),
      maxUncommittedBytes: limit(100),
      chunkSize: limit(3),
      preVote: this.random.percent(50),
      checkQuorum: this.random.percent(50)
    })
  }

  /**
   * A server with `log`, in any role. Its members are often those of an earlier configuration. Each table has the
   * initial rows, or any rows.
   */
  server(settings: Raft.Settings): Server {
    const log = this.#log
    const snapshot = { ...this.named(), data: ["a", "b", "c", "d", "e"].slice(0, this.between(0, 5)) }
    const newest = log.pages.flat().findLast(({ type }) => type === "configuration")
    const members = this.random.percent(40)
      ? this.ids()
      : newest === undefined
      ? snapshot.members
      : membersOf(JSON.parse(newest.value) as Configuration)
    const row = (initial: number): number => this.random.of([initial, this.between(-1, 6), this.index()])
    const table = (initial: number): Record<ServerId, number> =>
      Object.fromEntries(
        this.random.percent(60)
          ? members.map((j) => [j, initial])
          : this.random.of([members, this.ids()]).map((j) => [j, row(initial)])
      )
    return frozen({
      id: this.id(),
      members,
      settings,
      currentTerm: this.between(1, 9),
      votedFor: this.random.of([null, this.id()]),
      log,
      snapshot,
      role: this.random.of(["leader", ...roles]),
      votesGranted: this.ids(),
      commitIndex: this.index(),
      lastApplied: this.index(),
      leaderContact: this.random.percent(50),
      partial: { lastIncludedIndex: this.between(0, 9), data: snapshot.data.slice(3) },
      nextIndex: table(1),
      matchIndex: table(0),
      pipelined: this.ids(),
      snapshotOffset: table(0),
      recentActive: this.ids(),
      round: this.between(-1, 2),
      answered: Object.fromEntries(this.ids().map((j) => [j, this.between(1, 2)])),
      handedOver: this.random.percent(50)
    })
  }
}
