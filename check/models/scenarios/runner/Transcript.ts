/** A run as text for `lockstep scenario --print`: each event with the state that it leads to and the messages sent. */
import { changesOf, describeModelStep } from "./ModelRun.ts"
import type { Tree } from "./Scenario.ts"
import type { Moment } from "./ScenarioStep.ts"
import type { RaftMoment } from "../story/Moment.ts"
import { contents, serverLine } from "../story/Notation.ts"
import { nameOf } from "../story/Script.ts"

const effectsOnRaft = (moment: RaftMoment): ReadonlyArray<string> => {
  const { applyAlone, depth, down, event: { flights, ignored, server, type }, parent, reads, sent, servers } = moment
  if (ignored !== undefined) return [`ignored: ${ignored}`]
  if (type === "drop") return flights.map(({ position }) => `loses ${nameOf(moment, position)}`)
  if (server === undefined) return []
  const before = parent!.sent.length
  return [
    serverLine(servers.get(server)!, { down: down.has(server), applyAlone }),
    ...sent.slice(before).map((message, n) => `sends ${nameOf(moment, before + n)}: ${contents(message)}`),
    ...reads.filter(({ answeredAt }) => answeredAt === depth)
      .map(({ begunAt, value }) => `the read of step ${begunAt} returns ${JSON.stringify(value)}`)
  ]
}

const linesOf = (moment: Moment): ReadonlyArray<string> => {
  if (moment.parent === undefined) return moment.setup
  const effects = moment.kind === "raft"
    ? effectsOnRaft(moment)
    : [describeModelStep(moment), ...changesOf(moment).added]
  const violations = moment.violated.slice(moment.parent.violated.length).map((name) => `violates ${name}`)
  const details = [...effects, ...violations].map((line) => `        ${line}`)
  return [`${String(moment.depth).padStart(4)}  ${moment.line}`, ...details]
}

/** The lines of a run, one branch after the other. */
export const transcriptOf = (root: Tree): ReadonlyArray<string> => {
  const lines: Array<string> = []
  let previous: Moment | undefined
  for (const pending = [root]; pending.length > 0;) {
    const { children, moment } = pending.pop()!
    if (moment.parent !== previous) lines.push(`back to step ${moment.depth - 1}`)
    lines.push(...linesOf(moment))
    previous = moment
    pending.push(...children.toReversed())
  }
  return lines
}
