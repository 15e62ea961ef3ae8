import type { Server } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"
import { freshValue } from "./freshValue.ts"
import { heartbeatCommand } from "./schedule.ts"

export interface Action {
  readonly name: string
  readonly command: string
  readonly about: string
  readonly shortcut?: string
}

const basicActions = ["time out", "heartbeat", "write", "apply", "crash", "restart"]

/** Whether a view has the control with this name in lower case. The full view has no `shown`, and every control. */
export const isOffered = (name: string, shown: ReadonlySet<string> | undefined): boolean =>
  shown === undefined || basicActions.includes(name) || shown.has(name)

/** The actions on one server. Those of features that are turned off are left out. */
export const actionsOn = (m: RaftMoment, s: Server): ReadonlyArray<Action> => {
  const { id } = s
  const leads = s.role === "leader" && !m.down.has(id)
  const { checkQuorum, preVote } = m.settings
  const value = freshValue(m)
  const all: ReadonlyArray<Action | false> = [
    leads
      ? { name: "Heartbeat", command: heartbeatCommand(m, s), about: `${id}’s heartbeat timer fires`, shortcut: "t" }
      : { name: "Time out", command: `timeout ${id}`, about: `${id}’s election timer fires`, shortcut: "t" },
    { name: "Write", command: `propose ${id} ${value}`, about: `A client asks ${id} to write ${value}`, shortcut: "w" },
    { name: "Read", command: `read ${id}`, about: `Read the latest write at ${id} (ReadIndex)`, shortcut: "r" },
    m.applyAlone && { name: "Apply", command: `apply ${id}`, about: `${id} applies its next committed entry` },
    leads && checkQuorum
    && { name: "Check quorum", command: `check-quorum ${id}`, about: `${id} steps down unless a majority replied` },
    !leads && (checkQuorum || preVote)
    && {
      name: "Lose contact",
      command: `contact-lost ${id}`,
      about: `${id} has heard no leader for an election timeout`
    },
    { name: "Snapshot", command: `snapshot ${id}`, about: `${id} replaces its applied entries by a snapshot` },
    m.down.has(id)
      ? { name: "Restart", command: `restart ${id}`, about: `${id} starts from its disk`, shortcut: "c" }
      : { name: "Crash", command: `crash ${id}`, about: `${id} stops, and keeps only its disk`, shortcut: "c" }
  ]
  return all.filter((action) => action !== false)
}
