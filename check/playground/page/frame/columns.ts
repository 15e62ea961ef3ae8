/** The columns of the timeline: one for each step, or one for a stretch of heartbeats and lost messages. */
import type { Server } from "../../../../src/raft/Server.ts"
import type { RaftMoment } from "../../../models/scenarios/story/Moment.ts"

export interface Column<Step> {
  readonly first: Step
  readonly last: Step
}

/** The geometry of the diagram, in pixels. */
export interface Scale {
  /** The horizontal position of the step at a depth; left of the diagram for a step before the first column. */
  readonly x: (depth: number) => number
  readonly pitch: number
  readonly top: number
  readonly bottom: number
}

const shortestFold = 4

const looksAlike = (a: Server, b: Server): boolean =>
  a.role === b.role && a.currentTerm === b.currentTerm && a.commitIndex === b.commitIndex && a.log === b.log
  && a.members.every((id) => a.matchIndex[id] === b.matchIndex[id] && a.nextIndex[id] === b.nextIndex[id])

/** Whether the step only keeps a leader in office, or loses a message. */
export const isRoutine = ({ event: { message, step, type } }: RaftMoment): boolean => {
  if (type === "drop") return true
  const isHeartbeat = type === "heartbeat" || type === "check-quorum"
    || (type === "deliver" && message?.type.startsWith("AppendEntries") === true)
  return isHeartbeat && (step === undefined || looksAlike(step.before, step.after))
}

export const columnsOf = <Step>(steps: ReadonlyArray<Step>, mayFold: (step: Step) => boolean): Array<Column<Step>> => {
  const columns: Array<Column<Step>> = []
  for (let start = 0; start < steps.length;) {
    let end = start
    while (end < steps.length && mayFold(steps[end]!)) end++
    if (end - start < shortestFold) end = start + 1
    columns.push({ first: steps[start]!, last: steps[end - 1]! })
    start = end
  }
  return columns
}

/** The first of `size` visible columns out of `count`. The window moves from `start` only to keep `cursor` in view. */
export const windowStart = (start: number, cursor: number, size: number, count: number): number => {
  const margin = Math.floor(size / 5)
  const near = Math.min(Math.max(start, cursor + margin + 1 - size), cursor - margin)
  return Math.max(0, Math.min(near, count - size))
}
