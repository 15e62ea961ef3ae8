/** The message of a failed simulation. */
import { serverIds } from "../../models/scenarios/cluster/Cluster.ts"
import type { Fault } from "../simulation/replicas/Faults.ts"
import { calm } from "../simulation/replicas/Network.ts"
import { show } from "./difference.ts"
import type { Finding } from "./Finding.ts"
import type { Application } from "./Model.ts"
import { SimulationError } from "./options.ts"
import { servers } from "./plans.ts"
import type { MachinePlan } from "./plans.ts"
import { faultsOf } from "./runs.ts"

export interface Failure {
  readonly finding: Finding
  readonly applications: ReadonlyArray<Application>
  /** Absent: the model alone shows the finding. */
  readonly plan: MachinePlan | undefined
}

const faultNames: Partial<Record<Fault["type"], string>> = {
  disk: "disk failure",
  demote: "demotion",
  transfer: "leadership transfer"
}

const faultText = (fault: Fault): string => {
  const whom = "whom" in fault ? fault.whom === "leader" ? "the leader" : serverIds(servers)[fault.whom] : "a server"
  const what = fault.type === "divide"
    ? `partition (${fault.kind})`
    : `${faultNames[fault.type] ?? fault.type}: ${whom}`
  return `at ${Math.round(fault.at)} ms for ${Math.round(fault.lasts)} ms, ${what}`
}

const faultTexts = (plan: MachinePlan): ReadonlyArray<string> => {
  const { lossPercent, repeatPercent, slowPercent } = plan.cluster.network
  const network = `messages: ${slowPercent} % late, ${lossPercent} % lost, ${repeatPercent} % repeated`
  return [...plan.cluster.network === calm ? [] : [network], ...faultsOf(plan).map(faultText)]
}

/** The most lines of a list in a message. The error's fields have all. */
const shown = 20

const list = (title: string, lines: ReadonlyArray<string>): ReadonlyArray<string> =>
  lines.length === 0 ? [`${title}: none`] : [
    `${title}:`,
    ...lines.length > shown ? [`  (${lines.length - shown} earlier ones)`] : [],
    ...lines.slice(-shown).map((line) => `  ${line}`)
  ]

/** No mistake in a machine should violate these. */
const ofLockstep = ["AppliedOnce", "Linearizable", "Exception"]

export const failureError = (name: string, seed: number, { applications, finding, plan }: Failure): SimulationError => {
  const faults = plan === undefined ? [] : faultTexts(plan)
  const commands = applications.map(({ command, context: { index, time, version } }) =>
    `${show(command)}  (index ${index}, time ${time}, version ${version})`
  )
  // A run that is out of virtual time has violated nothing.
  const verdict = finding.property === "StoryEnds" ? "undecided" : "violated"
  const message = [
    `${name}: ${verdict === "undecided" ? "undecided: the group does not recover from the faults" : finding.message}`,
    ...ofLockstep.includes(finding.property) ? ["The machine passed its own checks: Lockstep may have a defect."] : [],
    ...list("Commands", commands),
    ...list("Faults", faults),
    `Replay with the option seed: ${seed}`
  ].join("\n")
  const { cause, property } = finding
  return new SimulationError(message, {
    verdict,
    property,
    seed,
    commands: applications.map(({ command }) => command),
    faults,
    cause
  })
}

export const undecidedError = (name: string, seed: number, reason: string): SimulationError =>
  new SimulationError(`${name}: undecided: ${reason}\nReplay with the option seed: ${seed}`, {
    verdict: "undecided",
    property: "Coverage",
    seed,
    commands: [],
    faults: []
  })
