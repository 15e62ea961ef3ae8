/** Paxos with a bug: an acceptor compares a proposal with the ballot that it has accepted, not the one it promised. */
import { each } from "lockstep/protocol"
import type { Protocol } from "lockstep/protocol"
import twin, { accept, acceptors, ballots } from "./twin.ts"
import type { State } from "./twin.ts"

const buggy: Protocol<State> = {
  ...twin,
  actions: {
    ...twin.actions,
    Accept: each(acceptors, ballots, (s, a, b) => b >= s.accepted[a].ballot && accept(s, a, b))
  }
}

export default buggy
