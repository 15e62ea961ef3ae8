/** Two-phase commit with a bug: a prepared participant times out, and aborts on its own. */
import { each } from "lockstep/protocol"
import type { Protocol } from "lockstep/protocol"
import twin, { castVote, participants } from "./twin.ts"
import type { State } from "./twin.ts"

const buggy: Protocol<State> = {
  ...twin,
  actions: {
    ...twin.actions,
    VoteNo: each(
      participants,
      (s, p) => (s.phase[p] === "active" || s.phase[p] === "prepared") && castVote(s, p, false)
    )
  }
}

export default buggy
