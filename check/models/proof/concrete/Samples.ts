/** Random inputs for the trusted functions: logs of several pages, with snapshots and configurations; servers. */
import type * as Raft from "../../../../src/raft/index.ts"
import type { Configuration, Entry, Index, Log, Places, Server, ServerId } from "../../../../src/raft/index.ts"
import type { Random } from "../../../tools/support/Random.ts"

/** The declarations of src/raft, with the private ones that the proof trusts. */
export type Code = typeof Raft & {
  readonly sorted: (ids: ReadonlyArray<ServerId>) => ReadonlyArray<ServerId>
  readonly same: (a: ReadonlyArray<ServerId>, b: ReadonlyArray<ServerId>) => boolean
  readonly placed: (configuration: Configuration, places: Places | undefined) => Configuration
}

/** In sorted order, in which `s10` precedes `s2`. */
const servers = ["s1", "s10", "s2", "s3", "s4"]

/** A function that changes its input in place then throws. */
const frozen = <A>(a: A): A => {
  if (typeof a === "object" && a !== null && !Object.isFrozen(a)) Object.values(Object.freeze(a)).forEach(frozen)
  return a
}

export const lastOf = (log: Log): Index => log.pages.reduce((k, page) => k + page.length, log.lastIncludedIndex)

/** The members of a configuration, computed without the code. */
const membersOf = ({ learners, voters }: Configuration): ReadonlyArray<ServerId> =>
  servers.filter((j) => learners.includes(j) || voters.some((group) => group.includes(j)))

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
        ? { lastIncludedIndex: this.random.of([0, this.index()]), lastIncludedTerm: this.between(0, 3), pages: [] }
      : choice <= 2 ? compact(log, this.index())
      : replaceAfter(log, choice <= 4 ? this.index() : last, this.entries())
    )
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

  /** Sorted, each once. */
  ids(): ReadonlyArray<ServerId> {
    const share = this.random.of([20, 50, 90])
    return frozen(servers.filter(() => this.random.percent(share)))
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
    return frozen({
      maxBatchBytes: this.between(1, 16),
      maxInflight: this.between(1, 12),
      maxUncommittedBytes: this.between(1, 100),
      chunkSize: this.between(1, 3),
      preVote: this.random.percent(50),
      checkQuorum: this.random.percent(50)
    })
  }

  /**
   * A server with `log`. Its members are often those of an earlier configuration. A leader has a row for each member
   * and for some others; any other server has the initial rows.
   */
  server(role: Raft.Role, settings: Raft.Settings): Server {
    const log = this.#log
    const snapshot = { ...this.named(), data: ["a", "b", "c", "d", "e"].slice(0, this.between(0, 5)) }
    const newest = log.pages.flat().findLast(({ type }) => type === "configuration")
    const members = this.random.percent(60) ? this.ids()
      : newest === undefined ? snapshot.members
      : membersOf(JSON.parse(newest.value) as Configuration)
    const rows = role === "leader" ? servers.filter((j) => members.includes(j) || this.random.percent(50)) : members
    const table = (initial: number, most: number) =>
      Object.fromEntries(rows.map((j) => [j, role === "leader" ? this.between(initial, most) : initial]))
    return frozen({
      id: this.id(),
      members,
      settings,
      currentTerm: this.between(1, 9),
      votedFor: this.random.of([null, this.id()]),
      log,
      snapshot,
      role,
      votesGranted: this.ids(),
      commitIndex: this.index(),
      lastApplied: this.index(),
      leaderContact: this.random.percent(50),
      partial: { lastIncludedIndex: this.between(0, 9), data: snapshot.data.slice(3) },
      nextIndex: table(1, lastOf(log) + 1),
      matchIndex: table(0, lastOf(log)),
      pipelined: this.ids(),
      snapshotOffset: table(0, snapshot.data.length),
      recentActive: this.ids(),
      round: this.between(0, 2),
      answered: Object.fromEntries(this.ids().map((j) => [j, this.between(1, 2)])),
      handedOver: this.random.percent(50)
    })
  }

  /** A leader whose rows for `j` are these. */
  leader(settings: Raft.Settings, j: ServerId, nextIndex: Index, matchIndex: Index): Server {
    const s = this.server("leader", settings)
    return frozen({
      ...s,
      nextIndex: { ...s.nextIndex, [j]: nextIndex },
      matchIndex: { ...s.matchIndex, [j]: matchIndex },
      snapshotOffset: { ...s.snapshotOffset, [j]: this.between(0, s.snapshot.data.length) }
    })
  }
}
