/** State spaces for the explorer: a model of the table, or the future of a moment within some bounds. */
import type { Message } from "../../../src/raft/Message.ts"
import type { Server } from "../../../src/raft/Server.ts"
import { brokenOpening } from "../../models/families/brokenOpening.ts"
import { modelOfRun } from "../../models/scenarios/runner/ModelRun.ts"
import type { AnyModel } from "../../models/scenarios/runner/ModelRunLayers.ts"
import { lineOfSpec } from "../../models/scenarios/runner/ModelRunSetup.ts"
import { stateProperties, stepProperties } from "../../models/raft/Properties.ts"
import { raftModel, rootOf } from "../../models/families/RaftModel.ts"
import type { RaftModel } from "../../models/families/RaftModel.ts"
import { setupOf } from "../../models/scenarios/runner/FromBehaviour.ts"
import { begin, messageName, step, whyNot } from "../../models/scenarios/runner/Stepper.ts"
import type { Moment, RaftMoment } from "../../models/scenarios/runner/Stepper.ts"
import type { ModelSpec, RaftSpec } from "../../models/table/Table.ts"
import { counted } from "./Search.ts"
import type { Bounds } from "./Search.ts"

export interface Space {
  readonly name: string
  /** The bounds, in words. */
  readonly bounds: string
  readonly model: AnyModel
  /** The moment whose state is the model's root. */
  readonly root: Moment
  /** The row of the table, with as much of its opening as is possible. Absent in a search from a moment. */
  readonly spec?: ModelSpec
  /** Why the rest of the opening is impossible. */
  readonly broken?: string
}

export const after = <M extends Moment>(moment: M, commands: ReadonlyArray<string>): M =>
  commands.reduce((at, command) => step(at, command).at(-1) ?? at, moment)

const budgetsText = (left: object): Array<string> =>
  Object.entries(left).flatMap(([name, count]) => count > 0 ? [`${name} ≤ ${count}`] : [])

const boundsText = (spec: ModelSpec, left: object = spec.left): string =>
  [
    ...("servers" in spec ? [counted(spec.servers, "server")] : []),
    ...("groups" in spec ? [counted(spec.groups, "group"), counted(spec.shards, "shard")] : []),
    ...("operations" in spec ? [counted(Object.keys(spec.operations).length, "client")] : []),
    ...("maxTerm" in spec ? [`terms ≤ ${spec.maxTerm}`] : []),
    ...("end" in spec ? [`ticks ≤ ${spec.end}`] : []),
    ...budgetsText(left)
  ].join(", ")

/** The moment after the root commands of a Raft model, without the messages that the model calls lost. */
const raftRoot = (spec: RaftSpec): RaftMoment => {
  const moment = after(begin(setupOf(spec)) as RaftMoment, spec.root.filter((command) => command !== "lose"))
  const lost = moment.sent.length - rootOf(spec).underWay.length
  const drops = moment.inFlight.filter(({ position }) => position < lost)
  if (drops.length > 1 && drops.length === moment.inFlight.length) return after(moment, ["drop all"])
  return after(moment, drops.map(({ position }) => `drop ${messageName(moment, position)}`))
}

const spaceAfterOpening = (spec: ModelSpec): Space => ({
  spec,
  name: spec.name,
  bounds: boundsText(spec),
  model: modelOfRun(spec),
  root: spec.layer === "raft" ? raftRoot(spec) : begin([lineOfSpec(spec)])
})

/** If the rules break the model's opening, the space begins at the last state that the opening reaches. */
export const spaceOfModel = (whole: ModelSpec): Space => {
  const broken = brokenOpening(whole, spaceAfterOpening)
  return broken === undefined ? spaceAfterOpening(whole) : { ...spaceAfterOpening(broken.spec), broken: broken.reason }
}

/** The bounds that a search from a moment tries, in this order. */
const growingBounds: ReadonlyArray<Bounds> = [
  { terms: 1 },
  { terms: 1, recover: true },
  { requests: 1, heartbeats: 1 },
  { heartbeats: 1, reads: 1 },
  { heartbeats: 1, snapshots: 1, restarts: 1, recover: true },
  { terms: 1, requests: 1, heartbeats: 1, restarts: 1, reads: 1, recover: true },
  { terms: 3, recover: true }
]

/** The model in which crashed servers take no step, and no message crosses the partition. */
const withFaults = (model: RaftModel, { down, partition }: RaftMoment): RaftModel => {
  const isCut = ({ dest, source }: Message): boolean =>
    down.has(dest) || partition.some((group) => group.includes(source) !== group.includes(dest))
  return {
    ...model,
    actions: model.actions.map((action) => ({
      ...action,
      outcomes: (server: Server) => down.has(server.id) ? [] : action.outcomes(server)
    })),
    handle: (server, message) => isCut(message) ? undefined : model.handle(server, message)
  }
}

const raftSpace = (moment: RaftMoment, { change = [], recover = false, terms = 0, ...budgets }: Bounds): Space => {
  const repairs = [
    ...moment.ids.filter((id) => moment.internal.cluster.unsynced(id) > 0).map((id) => `sync ${id}`),
    ...(recover ? [...moment.down].map((id) => `restart ${id}`) : []),
    ...(recover && moment.partition.length > 0 ? ["heal"] : [])
  ]
  const root = after(moment, repairs.filter((command) => whyNot(moment, command) === undefined))
  const actors = root.ids.map((id) => root.servers.get(id)!)
  // The model's state machine is a list of values, so it can neither write to a key-value store nor snapshot one.
  const hasClients = root.clients.size > 0
  const unmodelled = hasClients ? { requests: 0, snapshots: 0 } : {}
  const spec: RaftSpec = {
    layer: "raft",
    name: `from step ${moment.depth}`,
    about: "",
    scope: "check",
    edges: false,
    mustReach: [],
    root: [],
    servers: actors.length,
    settings: root.settings,
    applyAlone: root.applyAlone,
    prune: true,
    maxTerm: Math.max(...actors.map(({ currentTerm }) => currentTerm)) + terms,
    values: ["w"],
    together: 1,
    change,
    left: { requests: 0, heartbeats: 0, restarts: 0, snapshots: 0, ...budgets, ...unmodelled }
  }
  const model = withFaults(raftModel(spec), root)
  const messages = root.inFlight.map(({ position }) => root.sent[position]!)
  const limits = [
    boundsText(spec),
    ...(root.down.size > 0 ? [`${[...root.down].join(" and ")} down`] : []),
    ...(root.partition.length > 0 ? ["partitioned"] : []),
    ...(hasClients ? ["client sessions not checked"] : [])
  ]
  return {
    name: spec.name,
    bounds: limits.join(", "),
    model: { ...model, root: { ...model.root, actors, messages, ghost: root.ghost } } as unknown as AnyModel,
    root
  }
}

/** The spaces that begin at a moment. Of the messages, they contain only those in flight. */
export const spacesFrom = (moment: Moment, bounds?: Bounds): ReadonlyArray<Space> => {
  if (moment.kind === "raft") {
    const spaces = (bounds === undefined ? growingBounds : [bounds]).map((each) => raftSpace(moment, each))
    return spaces.filter((space, n) => spaces.findIndex((other) => other.bounds === space.bounds) === n)
  }
  const { spec, world } = moment
  const model = { ...modelOfRun(spec), root: world }
  return [{ name: `${spec.name} from step ${moment.depth}`, bounds: boundsText(spec, world.left), model, root: moment }]
}

/** The names of the invariants that a search from this moment can check. */
export const invariantsAt = (moment: Moment): ReadonlyArray<string> =>
  (moment.kind === "raft" ? [...stateProperties, ...stepProperties] : modelOfRun(moment.spec).properties)
    .map(({ name }) => name).filter((name) => !moment.violated.includes(name)).sort()
