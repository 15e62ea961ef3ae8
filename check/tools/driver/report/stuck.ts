/** The end of a calm phase in which a cluster is stuck, in a few lines. */
import { isStuck } from "../calm/Stuck.ts"
import { nameOf, type Violation } from "../run/Violation.ts"
import type { List } from "./account.ts"
import { stateText } from "./story.ts"

const shownMessages = 16

export const stuckLists = (violation: Violation): ReadonlyArray<List> => {
  if (!isStuck(violation)) return []
  const { calm: { losesAll, servers }, cycle, states, step } = violation
  const messages = cycle.slice(-shownMessages).map(({ from, text, to }) => `${nameOf(from)} → ${nameOf(to)}  ${text}`)
  return [
    {
      heading: `The states after the calm phase, which follows step ${step + 1}`
        + (losesAll ? " and first loses every message in flight" : ""),
      lines: states.map((state, n) => {
        const role = state.leader ? "leader" : state.vote === servers[n] ? "candidate" : "follower"
        return `${nameOf(servers[n]!)}: ${stateText(role, state)}`
      })
    },
    { heading: "The last cycle of messages", lines: messages.length === 0 ? ["none"] : messages }
  ]
}
