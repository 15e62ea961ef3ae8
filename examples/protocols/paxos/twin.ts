/** The twin of SingleDecree.tla. */
import { each } from "lockstep/protocol"
import type { Protocol } from "lockstep/protocol"

type Acceptor = "a1" | "a2" | "a3"
type Value = "x" | "y"

interface Proposal {
  readonly ballot: number
  readonly value: Value | null
}
interface Vote {
  readonly from: Acceptor
  readonly ballot: number
}
interface Pledge extends Vote {
  readonly last: Proposal
}

export interface State {
  readonly started: ReadonlySet<number>
  readonly promised: Readonly<Record<Acceptor, number>>
  readonly accepted: Readonly<Record<Acceptor, Proposal>>
  readonly promises: ReadonlySet<Pledge>
  /** A function on 1..n is an array, so ballot b is at the index b - 1. */
  readonly proposal: ReadonlyArray<Value | null>
  readonly votes: ReadonlySet<Vote>
}

export const acceptors: ReadonlyArray<Acceptor> = ["a1", "a2", "a3"]
export const ballots = [1, 2]
const values: ReadonlyArray<Value> = ["x", "y"]
const none: Proposal = { ballot: 0, value: null }

const subsets = <T>(items: ReadonlyArray<T>): Array<Array<T>> =>
  items.reduce<Array<Array<T>>>((found, item) => found.flatMap((subset) => [subset, [...subset, item]]), [[]])
const ofBallot = <T extends Vote>(messages: ReadonlySet<T>, b: number): Array<T> =>
  [...messages].filter(({ ballot }) => ballot === b)
const isMajority = (messages: ReadonlyArray<Vote>): boolean =>
  2 * new Set(messages.map(({ from }) => from)).size > acceptors.length

const permits = (heard: ReadonlyArray<Pledge>, v: Value): boolean => {
  const latest = heard.reduce((latest, { last }) => last.ballot > latest.ballot ? last : latest, none)
  return latest.value === null || latest.value === v
}

const chosen = (s: State): ReadonlySet<unknown> =>
  new Set(ballots.filter((b) => isMajority(ofBallot(s.votes, b))).map((b) => s.proposal[b - 1]))

/** The acceptor accepts the ballot's proposal, if there is one. */
export const accept = (s: State, a: Acceptor, b: number): Partial<State> | false => {
  const value = s.proposal[b - 1] ?? null
  return value !== null && {
    promised: { ...s.promised, [a]: b },
    accepted: { ...s.accepted, [a]: { ballot: b, value } },
    votes: new Set(s.votes).add({ from: a, ballot: b })
  }
}

const paxos: Protocol<State> = {
  init: [{
    started: new Set(),
    promised: { a1: 0, a2: 0, a3: 0 },
    accepted: { a1: none, a2: none, a3: none },
    promises: new Set(),
    proposal: ballots.map(() => null),
    votes: new Set()
  }],
  actions: {
    Prepare: each(ballots, (s, b) => !s.started.has(b) && { started: new Set(s.started).add(b) }),
    Promise: each(acceptors, ballots, (s, a, b) =>
      s.started.has(b) && b > s.promised[a] && {
        promised: { ...s.promised, [a]: b },
        promises: new Set(s.promises).add({ from: a, ballot: b, last: s.accepted[a] })
      }),
    Propose: each(ballots, values, (s, b, v) =>
      s.proposal[b - 1] === null
      && subsets(ofBallot(s.promises, b)).some((heard) => isMajority(heard) && permits(heard, v))
      && { proposal: s.proposal.with(b - 1, v) }),
    Accept: each(acceptors, ballots, (s, a, b) => b >= s.promised[a] && accept(s, a, b))
  },
  always: { Agreement: (s) => chosen(s).size <= 1 },
  sometimes: { AValueIsChosen: (s) => chosen(s).size === 1 }
}

export default paxos
