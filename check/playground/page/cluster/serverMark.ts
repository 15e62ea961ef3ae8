/** What the two pictures of the cluster have in common about a server. */
import type { SVGAttributes } from "preact"
import type { Server } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import type { Engine } from "./Engine.ts"

/** The word under a server. A crashed server has no role. */
export const statusOf = (engine: Engine, m: RaftMoment, s: Server): string => {
  if (m.down.has(s.id)) return "crashed"
  if (s.role !== "follower") return s.role === "preCandidate" ? "pre-candidate" : s.role
  if (!s.members.includes(s.id)) return "non-member"
  return engine.InForce(s).learners.includes(s.id) ? "learner" : "follower"
}

/** The leader whose view is shown: the selected server if it leads, else the live leader of the highest term. */
export const leaderOf = (m: RaftMoment, selected: string): Server | undefined => {
  const leaders = [...m.servers.values()].filter((s) => s.role === "leader" && !m.down.has(s.id))
  return leaders.find((s) => s.id === selected) ?? leaders.sort((a, b) => b.currentTerm - a.currentTerm)[0]
}

/** The attributes that make a server a button, for the mouse and the keyboard. */
export const selectable = (isSelected: boolean, press: () => void): SVGAttributes<SVGGElement> => ({
  role: "button",
  tabindex: 0,
  "aria-pressed": isSelected,
  onClick: press,
  onKeyDown: (event: KeyboardEvent): void => {
    if (event.key !== "Enter" && event.key !== " ") return
    event.preventDefault()
    event.stopPropagation()
    press()
  }
})
