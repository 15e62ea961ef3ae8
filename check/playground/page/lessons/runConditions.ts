/** What challenges ask of a run beyond its last state. A condition reaches the earlier moments through `parent`. */
import type { Server } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/runner/Stepper.ts"
import { storesX } from "../../search/goals.ts"
import type { Engine } from "../cluster/Engine.ts"
import { judge } from "../cluster/verdict.ts"

export type RunCondition = (m: RaftMoment, engine: Engine) => boolean

/** The server that the last step has made leader. */
const elected = ({ event: { step } }: RaftMoment): Server | undefined =>
  step?.after.role === "leader" && step.before.role !== "leader" ? step.after : undefined

/** Whether the last step is the first to commit some entry. */
const commits = ({ ghost, parent }: RaftMoment): boolean =>
  ghost.committed.length > (parent?.ghost.committed.length ?? 0)

export const isXCommitted = ({ ghost }: RaftMoment): boolean => ghost.committed.some(({ entry }) => entry.value === "x")

export const hasS1Crashed: RunCondition = (m, { pathTo }) =>
  pathTo(m).some(({ down, event }) => down.has("s1") || (event.type === "restart" && event.server === "s1"))

export const runConditions: Readonly<Record<string, RunCondition>> = {
  nobodyHasLed: ({ ghost }) => ghost.leaders.length === 0,
  s1HasNotCrashed: (m, engine) => !hasS1Crashed(m, engine),
  stepCommitsX: (m) => isXCommitted(m) && !isXCommitted(m.parent!),
  stepElectsRivalOfS1: (m) => (elected(m)?.id ?? "s1") !== "s1",
  stepElectsLeaderWithoutX: (m) => {
    const leader = elected(m)
    return leader !== undefined && !storesX(leader) && isXCommitted(m)
  },
  s1CommitsWithoutMajority: (m, { lastIndex, termAt }) => {
    if (m.event.server !== "s1" || !commits(m)) return false
    const index = m.ghost.committed.length
    const { term } = m.ghost.committed.at(-1)!.entry
    const copies = [...m.servers.values()].filter(({ log }) =>
      index <= log.lastIncludedIndex || (index <= lastIndex(log) && termAt(log, index) === term)
    )
    return 2 * copies.length < m.ids.length
  },
  newLeaderHasTwoVoters: ({ servers }, { InForce }) =>
    [...servers.values()].some((s) =>
      s.role === "leader" && ["s3", "s4"].includes(s.id) && s.members.length === 2
      && InForce(s).voters.join(" ") === "s3,s4"
    ),
  clientHasReadXX: (m, { historyOf }) =>
    historyOf(m).some(({ key, op, output }) => op === "get" && key === "k" && output === "xx"),
  // Only a reply can end the linearizability of a history.
  notLinearizable: (m, { historyOf }) =>
    (m.event.replied.length > 0 || m.reads.some(({ answeredAt }) => answeredAt === m.depth))
    && judge(historyOf(m)).verdict === "illegal"
}
