/** Turns a trace of the explorer into steps of the scenario stepper. */
import type { Message } from "../../../src/raft/Message.ts"
import type { Server } from "../../../src/raft/Server.ts"
import { eventOf, textOf } from "../../models/scenarios/runner/FromBehaviour.ts"
import { linesOfBehaviour } from "../../models/scenarios/runner/ModelRun.ts"
import type { AnyModel } from "../../models/scenarios/runner/ModelRunLayers.ts"
import { commandOf } from "../../models/scenarios/story/Script.ts"
import { messageName } from "../../models/scenarios/runner/Stepper.ts"
import type { Moment, RaftMoment } from "../../models/scenarios/runner/Stepper.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import type { LocalStep } from "../../tools/explorer/Model.ts"
import { successors } from "../../tools/explorer/Naive.ts"
import type { TraceStep } from "../../tools/explorer/Result.ts"
import { after } from "./Space.ts"
import type { Space } from "./Space.ts"

type Trace = ReadonlyArray<TraceStep<unknown, unknown, unknown>>
type RaftStep = LocalStep<Server, Message>

const localSteps = (model: AnyModel, trace: Trace): ReadonlyArray<LocalStep<unknown, unknown>> =>
  trace.slice(1).map(({ actor, label, message, world }, n) =>
    successors(model, trace[n]!.world).find((next) =>
      next.step.label === label && model.actors[next.actor] === actor
      && canonical(next.step.message ?? null) === canonical(message ?? null) && textOf(next.world) === textOf(world)
    )!.step
  )

/** A message that `later` delivers again is duplicated first, so that a copy stays in flight. */
const raftCommands = (moment: RaftMoment, taken: RaftStep, later: ReadonlyArray<RaftStep>): ReadonlyArray<string> => {
  const { cluster } = moment.internal
  const event = eventOf(cluster, taken)
  if (event.type !== "deliver") return [commandOf(cluster, event)]
  const isTaken = (message: Message | undefined): boolean => canonical(message ?? null) === canonical(taken.message)
  const copies = moment.inFlight.filter(({ position }) => isTaken(moment.sent[position]))
  const name = messageName(moment, copies[0]?.position ?? event.message)
  const isNeededAgain = copies.length === 1 && later.some(({ message }) => isTaken(message))
  return [...(isNeededAgain ? [`duplicate ${name}`] : []), `deliver ${name}`]
}

/** The moment at the end of the trace. */
export const followTrace = ({ model, root }: Space, trace: Trace): Moment => {
  if (root.kind === "model") return after(root, linesOfBehaviour(root, trace.map(({ world }) => world)))
  const steps = localSteps(model, trace) as ReadonlyArray<RaftStep>
  return steps.reduce((moment, taken, n) => after(moment, raftCommands(moment, taken, steps.slice(n + 1))), root)
}
