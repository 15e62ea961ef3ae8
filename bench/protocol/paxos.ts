/** The twin of Paxos.tla. Almost every state has a set of messages of its own. */
import { each } from "../../check/tools/protocol/twin/index.ts"
import type { Protocol } from "../../check/tools/protocol/twin/index.ts"
import { same } from "../../check/tools/protocol/values/index.ts"
import { majorities } from "./subsets.ts"

interface Vote {
  readonly ballot: number
  readonly value: string | null
}

type Message =
  | { readonly type: "prepare"; readonly ballot: number }
  | { readonly type: "promise"; readonly ballot: number; readonly from: string; readonly last: Vote }
  | { readonly type: "propose"; readonly ballot: number; readonly value: string }
  | { readonly type: "accept"; readonly ballot: number; readonly from: string; readonly value: string }

interface State {
  readonly promised: Readonly<Record<string, number>>
  readonly accepted: Readonly<Record<string, Vote>>
  readonly msgs: ReadonlySet<Message>
}

const send = (s: State, message: Message): State["msgs"] => new Set(s.msgs).add(same(message))

const isSafe = (s: State, ballot: number, value: string, quorum: ReadonlyArray<string>): boolean => {
  const votes = [...s.msgs]
    .filter((m) => m.type === "promise")
    .filter((m) => m.ballot === ballot && quorum.includes(m.from))
    .map((m) => m.last)
  if (votes.length < quorum.length) return false
  const latest = votes.reduce((a, b) => b.ballot > a.ballot ? b : a)
  return latest.ballot === 0 || latest.value === value
}

export const paxos = (
  acceptors: ReadonlyArray<string>,
  values: ReadonlyArray<string>,
  maxBallot: number
): Protocol<State> => {
  const ballots = Array.from({ length: maxBallot }, (_, k) => k + 1)
  const quorums = majorities(acceptors)
  const isChosen = (s: State, value: string): boolean =>
    ballots.some((ballot) =>
      2 * [...s.msgs].filter((m) => m.type === "accept" && m.ballot === ballot && m.value === value).length
      > acceptors.length
    )
  return {
    init: [{
      promised: Object.fromEntries(acceptors.map((a) => [a, 0])),
      accepted: Object.fromEntries(acceptors.map((a) => [a, { ballot: 0, value: null }])),
      msgs: new Set()
    }],
    actions: {
      Prepare: each(ballots, (s, ballot) => ({ msgs: send(s, { type: "prepare", ballot }) })),
      Promise: each(
        acceptors,
        (s) => s.msgs,
        (s, a, m) =>
          m.type === "prepare" && m.ballot > s.promised[a]! && {
            promised: { ...s.promised, [a]: m.ballot },
            msgs: send(s, { type: "promise", ballot: m.ballot, from: a, last: s.accepted[a]! })
          }
      ),
      Propose: each(
        ballots,
        values,
        (s, ballot, value) =>
          ![...s.msgs].some((m) => m.type === "propose" && m.ballot === ballot)
          && quorums.some((quorum) => isSafe(s, ballot, value, quorum))
          && { msgs: send(s, { type: "propose", ballot, value }) }
      ),
      Accept: each(
        acceptors,
        (s) => s.msgs,
        (s, a, m) =>
          m.type === "propose" && m.ballot >= s.promised[a]! && {
            promised: { ...s.promised, [a]: m.ballot },
            accepted: { ...s.accepted, [a]: { ballot: m.ballot, value: m.value } },
            msgs: send(s, { type: "accept", ballot: m.ballot, from: a, value: m.value })
          }
      )
    },
    always: { Agreement: (s) => values.filter((value) => isChosen(s, value)).length <= 1 }
  }
}
