/** What the two pictures of the cluster have in common about a server. */
import type { SVGAttributes } from "preact"
import type { Server, ServerId } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/story/Moment.ts"
import { inspectServer } from "../inspector/index.ts"
import { select } from "../session/session.ts"
import type { Engine } from "./Engine.ts"

/** The word under a server. A crashed server has no role. */
export const statusOf = (engine: Engine, m: RaftMoment, s: Server): string => {
  if (m.down.has(s.id)) return "crashed"
  if (s.role !== "follower") return s.role === "preCandidate" ? "pre-candidate" : s.role
  if (!s.members.includes(s.id)) return "non-member"
  return engine.InForce(s).learners.includes(s.id) ? "learner" : "follower"
}

/** The attributes that let the mouse and the keyboard select a server. A press on the selected one inspects it. */
export const selectable = (id: ServerId, isSelected: boolean): SVGAttributes<SVGGElement> => {
  const press = (): void => isSelected ? inspectServer(id) : select(id)
  return {
    "aria-pressed": isSelected,
    role: "button",
    tabindex: 0,
    onClick: press,
    onKeyDown: (event: KeyboardEvent): void => {
      if (event.key !== "Enter" && event.key !== " ") return
      event.preventDefault()
      event.stopPropagation()
      press()
    }
  }
}
