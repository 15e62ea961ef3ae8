/** Servers that compare their states by the served rules. Twin of spec/Digests.tla, which explains the fields. */
import { Members, Voters } from "../../../src/raft/Server.ts"
import type { Configuration, Index, ServerId } from "../../../src/raft/Server.ts"
import { Hear, Name, NoRound, Refuses, Verdict } from "../../../src/shell/digests/Round.ts"
import type { Round } from "../../../src/shell/digests/Round.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import type { LocalStep, Predicate } from "../../tools/explorer/Model.ts"

export interface Comparing {
  readonly lastApplied: Index
  readonly isWrong: boolean
  readonly round: Round
  readonly refuses: boolean
  readonly isStopped: boolean
}

export interface Answer {
  readonly source: ServerId
  readonly index: Index
  readonly digest: string
}

export interface DigestsWorld {
  readonly servers: Readonly<Record<ServerId, Comparing>>
  /** Both are sets, in the order of `setOf`. */
  readonly answers: ReadonlyArray<Answer>
  readonly faulty: ReadonlyArray<ServerId>
}

export interface Constants {
  readonly configuration: Configuration
  readonly last: Index
}

export const setOf = <A>(elements: ReadonlyArray<A>): ReadonlyArray<A> => {
  const byText = new Map(elements.map((element) => [canonical(element), element]))
  return [...byText.keys()].sort().map((text) => byText.get(text)!)
}

const Started: Comparing = { lastApplied: 1, isWrong: false, round: NoRound, refuses: false, isStopped: false }

export const InitWorld = ({ configuration }: Constants): DigestsWorld => ({
  servers: Object.fromEntries(Members(configuration).map((i) => [i, Started])),
  answers: [],
  faulty: []
})

/** The distinct worlds in which server `i` has changed to one of these. */
const Become = (w: DigestsWorld, i: ServerId, ...choices: ReadonlyArray<Comparing>): ReadonlyArray<DigestsWorld> => {
  const before = w.servers[i]!
  if (before.isStopped) return []
  return setOf(choices)
    .filter((s) => canonical(s) !== canonical(before))
    .map((s) => ({ ...w, servers: { ...w.servers, [i]: s } }))
}

const digestOf = ({ isWrong, lastApplied }: Comparing): string => `${isWrong ? "wrong" : "right"}${lastApplied}`

const Judged = (s: Comparing, i: ServerId, answer: Answer, { configuration }: Constants): Comparing => {
  const round = Hear(s.round, answer.source, answer.index, answer.digest)
  const verdict = Verdict(round, configuration, i)
  return { ...s, round, refuses: Refuses(s.refuses, verdict), isStopped: verdict === "differs" }
}

export interface Action {
  readonly name: string
  readonly spends?: "faults" | "restarts"
  /** `s` is server `i`. */
  readonly next: (w: DigestsWorld, i: ServerId, s: Comparing, constants: Constants) => ReadonlyArray<DigestsWorld>
}

/** By their names in the specification, with the budgets that they use up. */
export const actions: ReadonlyArray<Action> = [{
  name: "ApplyAction",
  next: (w, i, s, { last }) => s.lastApplied < last ? Become(w, i, { ...s, lastApplied: s.lastApplied + 1 }) : []
}, {
  name: "NameAction",
  next: (w, i, s, { last }) =>
    Become(w, i, ...Array.from({ length: last }, (_, n) => ({ ...s, round: Name(s.round, n + 1, s.lastApplied) })))
}, {
  name: "HashAction",
  next: (w, i, s, constants) => {
    if (s.round.index !== s.lastApplied || i in s.round.digests) return []
    const answer = { source: i, index: s.lastApplied, digest: digestOf(s) }
    return Become({ ...w, answers: setOf([...w.answers, answer]) }, i, Judged(s, i, answer, constants))
  }
}, {
  name: "HearAction",
  next: (w, i, s, constants) =>
    Become(w, i, ...w.answers.filter(({ source }) => source !== i).map((answer) => Judged(s, i, answer, constants)))
}, {
  name: "DivergeAction",
  spends: "faults",
  next: (w, i, s) => Become({ ...w, faulty: setOf([...w.faulty, i]) }, i, { ...s, isWrong: true })
}, {
  name: "RepairAction",
  spends: "restarts",
  next: (w, i, s) => s.isWrong ? [{ ...w, servers: { ...w.servers, [i]: Started } }] : []
}]

// What must hold, and what a model must reach. These use none of the served rules.

type Property = Predicate<DigestsWorld, never, null>

const isQuorum = ({ voters }: Configuration, ids: ReadonlyArray<ServerId>): boolean =>
  voters.every((half) => 2 * ids.filter((j) => half.includes(j)).length > half.length)

/** `DivergenceNoticed`, of server `i`. */
export const noticesDivergence = ({ configuration }: Constants, s: Comparing, i: ServerId): boolean => {
  const [{ isStopped, refuses, round: { digests } }, voters] = [s, Voters(configuration)]
  if (!(i in digests)) return true
  const isCommon = (j: ServerId): boolean => isQuorum(configuration, voters.filter((k) => digests[k] === digests[j]))
  const voting = voters.filter((j) => j in digests)
  if (isCommon(i)) return !refuses
  if (voting.some(isCommon)) return isStopped
  return refuses || new Set(voting.map((j) => digests[j])).size < 2
}

export const propertiesOf = (constants: Constants): ReadonlyArray<Property> => {
  const { configuration } = constants
  const voters = Voters(configuration)
  const ofEach = (name: string, holds: (s: Comparing, i: ServerId, w: DigestsWorld) => boolean): Property => ({
    name,
    reads: "actors",
    holds: ([w]) => Object.entries(w!.servers).every(([i, s]) => holds(s, i, w!))
  })
  return [
    ofEach("NoFalseAlarm", (s, _, { faulty }) => !s.refuses || faulty.some((j) => voters.includes(j))),
    ofEach(
      "OnlyFaultyStop",
      (s, i, { faulty }) => !s.isStopped || faulty.includes(i) || isQuorum(configuration, faulty)
    ),
    ofEach("DivergenceNoticed", (s, i) => noticesDivergence(constants, s, i))
  ]
}

const change = (name: string, holds: (before: Comparing, after: Comparing) => boolean): Property => ({
  name,
  reads: "step",
  holds: ({ after, before }: LocalStep<DigestsWorld, never>) =>
    Object.entries(before.servers).some(([i, s]) => holds(s, after.servers[i]!))
})

export const sometimes: ReadonlyMap<string, Property> = new Map([
  change("MinorityStops", (before, after) => !before.isStopped && after.isStopped),
  change("WritesRefused", (before, after) => !before.refuses && after.refuses),
  change("WritesResumed", (before, after) => before.refuses && !after.refuses && after.round.index > 0),
  change("RefusedInNextRound", (before, after) => after.refuses && after.round.index > before.round.index)
].map((predicate) => [predicate.name, predicate]))
