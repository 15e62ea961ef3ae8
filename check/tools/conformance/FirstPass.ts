/** The first pass over a run's files: finds the servers, their initial states, and the conventions of the lines. */
import type { Index, Term } from "../../../src/raft/Server.ts"
import type { Setting } from "./Facts.ts"
import type { Input } from "./inputs.ts"
import { BadFile, LineFile } from "./LineFile.ts"
import type { Fields } from "./parseLine.ts"
import type { Id, Log, Observation } from "./Observation.ts"
import { SecondRun } from "./SecondRun.ts"

export interface Survey {
  readonly servers: ReadonlyArray<Id>
  readonly setting: Required<Setting>
  /** The members on lines without that field. */
  readonly members: Observation["members"]
  readonly first: ReadonlyMap<Id, Observation>
  readonly lines: number
  /** The names of all fields, also of unknown ones. */
  readonly fields: ReadonlySet<string>
  /** Values of `vote` that mean no vote. */
  readonly noVotes: ReadonlySet<Id>
  readonly has: Readonly<Record<"leader" | "commit" | "applied" | "entries", boolean>>
  /** The places of torn lines. */
  readonly torn: ReadonlyArray<string>
  /** What a line means by the conventions of this run. Call it once for each line, in the order of its file. */
  readonly meaningOf: (look: Observation) => Observation
}

const mostServers = 1000

const unstated: Observation["members"] = [[]]

/** Common words for no vote, negative numbers, and the largest integers of 32 and 64 bits. */
const noVoteWords =
  /^(0|-\d*|<?(none|nil|null|nobody|undefined)>?|n\/a|2147483647|4294967295|9223372036854\d{6}|18446744073709\d{6})$/i

const textOf = (members: Observation["members"]): string =>
  JSON.stringify(members.map((group) => group.toSorted()).sort())

/** What the lines so far have shown. */
class Tally {
  readonly first = new Map<Id, Observation>()
  readonly fields = new Set<string>()
  readonly has = { leader: false, commit: false, applied: false, entries: false }
  readonly secondRun: SecondRun
  lines = 0
  readonly #latest = new Map<Id, Observation>()
  /** By the name that is voted for: the earliest term of such a vote. */
  readonly #votes = new Map<Id, Term>()
  readonly #configurations = new Map<string, Observation["members"]>()
  #configuration = ""
  #hasMinusOne = false
  /** Lines of terms 0 and 1 are those that may show bootstrap entries. */
  readonly #earlyLeaders = new Map<Term, Id>()
  readonly #earlyVotes = new Set<Id>()
  /** By the term of the line and then by server: the last index of each term, 0 and 1, that its logs end with. */
  readonly #earlyLogs = [new Map<Id, Array<Index>>(), new Map<Id, Array<Index>>()] as const

  constructor(isOneFile: boolean) {
    this.secondRun = new SecondRun(isOneFile)
  }

  add(look: Observation, fields: Fields): void {
    const { file, line, members, node, term, vote } = look
    this.lines++
    if (!this.first.has(node)) this.first.set(node, look)
    const first = this.first.get(node)!
    if (first.file !== file) {
      const reason = "files are of one run, and each server's lines in one of them"
      throw new BadFile(`${file}:${line}: ${node} is in ${first.file}, too: ${reason}`)
    }
    this.secondRun.add(look, this.#latest.get(node), first)
    this.#latest.set(node, look)
    for (const name in fields) this.fields.add(name)
    if (vote !== undefined && term < (this.#votes.get(vote) ?? Infinity)) this.#votes.set(vote, term)
    if (this.first.size > mostServers || this.#votes.size > mostServers) {
      throw new BadFile(`${file}:${line}: more than ${mostServers} servers: "node" and "vote" are names of servers`)
    }
    if (members !== unstated && members.length > 0 && members.join(" ") !== this.#configuration) {
      this.#configuration = members.join(" ")
      this.#configurations.set(textOf(members), members)
    }
    this.#hasMinusOne ||= fields["vote"] === -1
    this.has.leader ||= look.leader
    this.has.commit ||= look.commit > 0
    this.has.applied ||= look.applied !== undefined
    this.has.entries ||= look.written !== undefined
    if (term <= 1) this.#addEarly(look)
  }

  #addEarly({ last, leader, node, term, vote }: Observation): void {
    if (leader) this.#earlyLeaders.set(term, node)
    if (term === 1 && vote !== undefined) this.#earlyVotes.add(vote)
    if (last[1] > 1) return
    const ends = this.#earlyLogs[term]!.get(node) ?? [0, 0]
    this.#earlyLogs[term]!.set(node, ends.with(last[1], Math.max(ends[last[1]]!, last[0])))
  }

  /** Whether term 0 is an ordinary term, with a leader. */
  get countsFromZero(): boolean {
    return this.#earlyLeaders.has(0)
  }

  get configurations(): ReadonlyArray<Observation["members"]> {
    return [...this.#configurations.values()]
  }

  /** Names without lines: those that mean no vote, and those of silent servers. */
  get strangers(): { readonly noVotes: ReadonlySet<Id>; readonly silent: ReadonlySet<Id> } {
    const members = new Set(this.configurations.flat(2))
    const names = [...new Set([...this.#votes.keys(), ...members])].filter((id) => !this.first.has(id))
    // Where -1 is no vote, servers are numbered from 0.
    const isWord = (id: Id): boolean => noVoteWords.test(id) && !(id === "0" && this.#hasMinusOne)
    const isInitial = (id: Id): boolean => this.#votes.get(id) === 0 && !this.countsFromZero
    const noVotes = new Set(names.filter((id) => !members.has(id) && (isWord(id) || isInitial(id))))
    return { noVotes, silent: new Set(names.filter((id) => !noVotes.has(id))) }
  }

  /**
   * The entries from before the first election: those of first lines in term 0, and those that the leader of term 1
   * had in term 0. If term 1 has no election, all entries up to that term are bootstrap entries.
   */
  bootstrap(noVotes: ReadonlySet<Id>): ReadonlyArray<Log> {
    if (this.countsFromZero) return []
    const [inZero, inOne] = this.#earlyLogs
    const leader = this.#earlyLeaders.get(1)
    const candidates = leader === undefined ? [...this.#earlyVotes].filter((id) => !noVotes.has(id)) : [leader]
    const ends = candidates.length === 0
      ? [...inZero.values(), ...inOne.values()]
      : candidates.map((id) => inZero.get(id) ?? [0, 0])
    const logs = [
      ...ends.flatMap((indexes) => indexes.map((index, term): Log => [index, term])),
      ...[...this.first.values()].filter(({ last, term }) => term === 0 || last[1] === 0).map(({ last }) => last)
    ]
    const endOf = (term: Term): Log => [Math.max(0, ...logs.map(([k, t]) => t === term ? k : 0)), term]
    return [endOf(0), endOf(1)].filter(([index]) => index > 0)
  }
}

const surveyOf = (tally: Tally, torn: ReadonlyArray<string>): Survey => {
  const { configurations, countsFromZero, fields, has, lines, strangers: { noVotes, silent } } = tally
  const servers = [...tally.first.keys()].sort()
  const members = [[...servers, ...silent]]
  // If half of the servers have no lines, others may not even be named.
  const assumed = silent.size < servers.length ? members : []
  const fixed = configurations.length === 0 ? assumed : configurations.length === 1 ? configurations[0]! : []
  const applied = new Map<Id, Index | undefined>()
  const hasCommit = fields.has("commit")

  const meant = (look: Observation): Observation => {
    const isNoVote = look.vote !== undefined && (noVotes.has(look.vote) || (look.term === 0 && !countsFromZero))
    const voted = isNoVote ? { ...look, vote: undefined } : look
    if (!has.applied) return voted
    const index = look.applied ?? (look.restart ? undefined : applied.get(look.node))
    applied.set(look.node, index)
    return { ...voted, applied: index, commit: hasCommit ? look.commit : index ?? 0 }
  }
  const first = new Map(
    Array.from(tally.first, ([id, look]) => [id, meant(look.members === unstated ? { ...look, members } : look)])
  )
  const meaningOf = (look: Observation): Observation => {
    const known = first.get(look.node)
    if (known === undefined) throw new BadFile(`${look.file}:${look.line}: the file has changed while it was read`)
    return known.line === look.line ? known : meant(look)
  }
  const setting = { silent, bootstrap: tally.bootstrap(noVotes), members: fixed }
  return { servers, setting, members, first, lines, fields, noVotes, has, torn, meaningOf }
}

/** Runs the first pass. Throws a `BadFile`. */
export const survey = async (
  inputs: ReadonlyArray<Input>,
  { onProgress, signal }: { readonly signal?: AbortSignal; readonly onProgress?: (lines: number) => void }
): Promise<Survey> => {
  const tally = new Tally(inputs.length === 1)
  const torn: Array<string> = []
  for (const input of inputs) {
    const file = new LineFile(input, signal)
    const before = tally.lines
    try {
      while (await file.fill()) {
        for (let look = file.next(unstated); look !== undefined; look = file.next(unstated)) {
          tally.add(look, file.fields)
        }
        onProgress?.(tally.lines)
      }
    } finally {
      await file.close()
    }
    for (const line of file.torn) torn.push(`${file.name}:${line}`)
    if (tally.lines === before) throw new BadFile(`${file.name}: no lines`)
  }
  const again = tally.secondRun.start
  if (again !== undefined) {
    throw new BadFile(
      `${again.file}:${again.line}: another run begins here, since the servers start over: write one file for each `
        + "test. If this is one run, the servers have saved nothing to disk"
    )
  }
  return surveyOf(tally, torn)
}
