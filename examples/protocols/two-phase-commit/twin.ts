/** The twin of TwoPhaseCommit.tla, for any set of participants. */
import { each, same } from "lockstep/protocol"
import type { Protocol } from "lockstep/protocol"

type Phase = "active" | "prepared" | "committed" | "aborted"
type Decision = "commit" | "abort"
type Message =
  | { readonly type: "vote"; readonly from: string; readonly yes: boolean }
  | { readonly type: "outcome"; readonly decision: Decision }

export interface State {
  readonly phase: Readonly<Record<string, Phase>>
  readonly decision: Decision | "pending"
  readonly counted: ReadonlySet<string>
  readonly sent: ReadonlySet<Message>
}

// A Set compares records by identity. `same` returns one object for equal records, so `has` finds a message.
const vote = (from: string, yes: boolean): Message => same({ type: "vote", from, yes })
const outcome = (decision: Decision): Message => same({ type: "outcome", decision })

export const castVote = (s: State, p: string, yes: boolean): Partial<State> => ({
  phase: { ...s.phase, [p]: yes ? "prepared" : "aborted" },
  sent: new Set(s.sent).add(vote(p, yes))
})

const decisions: ReadonlyArray<Decision> = ["commit", "abort"]
const someAre = (s: State, phase: Phase): boolean => Object.values(s.phase).includes(phase)

export const twoPhaseCommit = (participants: ReadonlyArray<string>): Protocol<State> => ({
  init: [{
    phase: Object.fromEntries(participants.map((p) => [p, "active"])),
    decision: "pending",
    counted: new Set(),
    sent: new Set()
  }],
  actions: {
    VoteYes: each(participants, (s, p) => s.phase[p] === "active" && castVote(s, p, true)),
    VoteNo: each(participants, (s, p) => s.phase[p] === "active" && castVote(s, p, false)),
    Count: each(
      participants,
      (s, p) => s.decision === "pending" && s.sent.has(vote(p, true)) && { counted: new Set(s.counted).add(p) }
    ),
    Decide: each(
      decisions,
      (s, d) =>
        s.decision === "pending" && (d === "abort" || s.counted.size === participants.length)
        && { decision: d, sent: new Set(s.sent).add(outcome(d)) }
    ),
    Learn: each(
      participants,
      decisions,
      (s, p, d) => s.sent.has(outcome(d)) && { phase: { ...s.phase, [p]: d === "commit" ? "committed" : "aborted" } }
    )
  },
  always: { Atomicity: (s) => !(someAre(s, "committed") && someAre(s, "aborted")) }
})

export const participants = ["p1", "p2", "p3"]

const withLiveness: Protocol<State> = {
  ...twoPhaseCommit(participants),
  sometimes: { AllCommit: (s) => participants.every((p) => s.phase[p] === "committed") },
  leadsTo: { NobodyStaysPrepared: [(s) => someAre(s, "prepared"), (s) => !someAre(s, "prepared")] },
  // The coordinator eventually decides, and each participant eventually learns the decision.
  fair: (action, p) => action === "Decide" ? "coordinator" : action === "Learn" && p
}

export default withLiveness
