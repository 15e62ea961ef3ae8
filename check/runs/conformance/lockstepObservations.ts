/** Converts the steps of a Lockstep trace into observations for the conformance rules, which apply to any Raft. */
import { InForce, lastIndex, lastTerm } from "../../../src/raft/Server.ts"
import type { Server } from "../../../src/raft/Server.ts"
import type { Trace } from "../trace/Format.ts"
import { Facts } from "../../tools/conformance/Facts.ts"
import type { Observation } from "../../tools/conformance/Observation.ts"
import { begin, take } from "../../tools/conformance/Observed.ts"
import type { Broken } from "../../tools/conformance/Observed.ts"

export const lookOf = (s: Server, restart = false, file = "", line = 0): Observation => ({
  node: s.id,
  term: s.currentTerm,
  vote: s.votedFor ?? undefined,
  leader: s.role === "leader",
  last: [lastIndex(s.log), lastTerm(s.log)],
  // A leader that sends while it saves has counted itself only for the entries on its disk.
  saved: s.role === "leader" ? Math.max(s.matchIndex[s.id]!, s.log.lastIncludedIndex) : lastIndex(s.log),
  commit: s.commitIndex,
  restart,
  members: InForce(s).voters,
  written: undefined,
  file,
  line
})

/** The reason and the line at which a trace fails to conform; `undefined` if the trace conforms. */
export const firstViolationIn = (trace: Trace): (Broken & { readonly look: Observation }) | undefined => {
  const firsts = new Map<string, Observation>()
  for (const { before } of trace.steps)
    firsts.getOrInsertComputed(before.id, () => lookOf(before, false, trace.file, 1))
  const named = new Set(
    trace.steps.flatMap(
      ({ after }) => [...after.votedFor === null ? [] : [after.votedFor], ...InForce(after).voters.flat()]
    )
  )
  const f = new Facts([...firsts.keys()], { silent: new Set([...named].filter((id) => !firsts.has(id))) })
  for (const look of firsts.values()) begin(f, look)
  for (const { action, after, line } of trace.steps) {
    const look = lookOf(after, action === "RestartAction", trace.file, line)
    const broken = take(f, look)
    if (broken !== undefined) return { ...broken, look }
  }
  return undefined
}
