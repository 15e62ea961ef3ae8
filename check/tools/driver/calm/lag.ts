/** Tells a cluster that waits for some servers from one that is stuck as a whole. */
import type { ServerId } from "../adapter/protocol.ts"
import type { Run } from "../run/Run.ts"
import { nameOf } from "../run/Violation.ts"
import { type Calm, type Ending, lastQuarterOf } from "./phase.ts"

export interface Lag {
  readonly servers: ReadonlyArray<ServerId>
  /** The leader that has no majority without them. Absent if the other servers have applied a new value. */
  readonly behind?: ServerId
}

export const lagOf = (run: Run, { servers }: Calm, { awaited, from, waiting }: Ending): Lag | undefined => {
  if (awaited === "read") return undefined
  if (waiting.length < servers.length) return { servers: waiting }
  const term = Math.max(...servers.map((server) => run.state(server).term))
  const leader = servers.find((server) => run.state(server).leader && run.state(server).term === term)
  // A later value may still be on its way.
  const values = new Set(
    run.transcript.slice(from, lastQuarterOf(run, from)).flatMap(({ step }) =>
      step.op === "propose" ? [step.value] : []
    )
  )
  const stores = (server: ServerId): boolean =>
    run.state(server).log.some(([written, value]) => written === term && value !== null && values.has(value))
  if (leader === undefined || !stores(leader) || 2 * servers.filter(stores).length > run.servers.length)
    return undefined
  return { servers: servers.filter((server) => !stores(server)), behind: leader }
}

/** Stands in for the text of the rule `Stuck`, which is about the majority. */
export const lagText = ({ behind, servers }: Lag): string => {
  const [verb, pronoun] = servers.length === 1 ? ["lags", "it"] : ["lag", "them"]
  const lag = `${servers.map(nameOf).join(", ")} ${verb} behind`
  const fact = behind === undefined
    ? `The cluster commits new values, but ${lag}`
    : `${lag} the leader ${nameOf(behind)}, which cannot commit without ${pronoun}`
  return `${fact}. Every connected server must catch up once the faults have ended`
}
