/** The models of leases and their clocks, behind the interface that all model tools use. */
import { silent } from "../tools/explorer/Model.ts"
import type { Model, World } from "../tools/explorer/Model.ts"
import { settled } from "../tools/explorer/Naive.ts"
import { ClockedActions, ClockedInit, clockedProperties, clockedSometimes, mail } from "./raft/Clocks.ts"
import type { ClockedWorld } from "./raft/Clocks.ts"
import { contents, stateLine } from "./story/Notation.ts"
import type { Message } from "../../src/raft/Message.ts"
import type { Server } from "../../src/raft/Server.ts"
import type { Ghost } from "../../src/raft/World.ts"
import { decodeWorld, variableOf } from "./Decode.ts"
import type { Layer } from "./Layer.ts"
import { edgeLabel, nextOf, numbered, section } from "./Module.ts"
import type { Module } from "./Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import { leftOf, raftModel, worldBounds } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"
import { stateReader } from "./RaftLayer.ts"
import { moduleOf } from "./RaftModule.ts"
import type { ClocksSpec, WorldSpec } from "./Table.ts"
import { parseValue } from "../tools/tlc/Value.ts"
import type { Value } from "../tools/tlc/Value.ts"
import { mustReach } from "./mustReach.ts"

/** The world of Raft that something is added to. */
export const worldBefore = (spec: WorldSpec): RaftWorld => {
  const model = raftModel({ ...spec, layer: "raft", mustReach: [] })
  return settled(model, model.root)
}

const clocksModel = (spec: ClocksSpec, { actors, ghost, messages }: RaftWorld): Model<ClockedWorld, never, null> => {
  const bounds = { ...worldBounds(spec), electionTimeout: spec.electionTimeout, drift: spec.drift, end: spec.end, apart: spec.apart }
  return {
    name: spec.name,
    actors: ["servers"],
    root: { actors: [ClockedInit(actors, messages, ghost)], messages: [], left: leftOf(spec), ghost: null },
    actions: actors.flatMap(({ id }) =>
      ClockedActions.map(({ name, outcomes, perMessage = false, spends }) => ({
        name: edgeLabel(name, id),
        perMessage,
        ...(spends === undefined ? {} : { spends }),
        outcomes: (world: ClockedWorld) => outcomes(bounds, world, id).map((actor) => ({ actor, sends: [] }))
      }))
    ),
    ...silent,
    properties: clockedProperties,
    mustReach: mustReach(spec.name, spec.mustReach, clockedSometimes)
  }
}

/** The constants of spec/Clocks.tla, and what is checked. */
const clocksModule = (spec: ClocksSpec, root: RaftWorld): Module => {
  const next = nextOf(root.actors.map(({ id }) => ({ id, actions: ClockedActions.map(({ name }) => name) })), "ClockedInit", "cvars")
  const apart = `MCApart == {${spec.apart.map((pair) => `{${pair.map((id) => JSON.stringify(id)).join(", ")}}`).join(", ")}}\n`
  const variables = ["servers", "messages", "left", "ghost", "clock", "silence"]
  const module = moduleOf(spec, root, "Clocks", "MCSpec", apart + next)
  const constants = [
    `  ElectionTimeout = ${spec.electionTimeout}`,
    `  Drift = ${spec.drift}`,
    `  End = ${spec.end}`,
    "  Apart <- MCApart"
  ]
  const cfg = module.cfg.replace("CHECK_DEADLOCK", `${constants.join("\n")}\nCHECK_DEADLOCK`)
    + section("INVARIANTS", clockedProperties.map(({ name }) => name))
  return numbered({ ...module, cfg }, variables)
}

const worldOf = (
  { actors, ghost, left, messages }: RaftWorld,
  variables: { readonly [variable: string]: Value }
): World<ClockedWorld, never, null> => {
  const ticks = (name: "clock" | "silence") => variableOf(variables, name) as ClockedWorld["clock"]
  const world = {
    servers: Object.fromEntries(actors.map((s) => [s.id, s])),
    messages: mail(messages),
    ghost,
    clock: ticks("clock"),
    silence: ticks("silence")
  }
  return { actors: [world], messages: [], left, ghost: null }
}

const serverText = ({ clock, silence }: ClockedWorld, s: Server): string => {
  const quiet = silence[s.id] === 0 ? "" : `, silent for ${silence[s.id]}`
  const rounds = Object.entries(s.answered).map(([j, round]) => `${j}@${round}`).join(" ")
  return `${stateLine(s)} at ${clock[s.id]}${quiet}${rounds === "" ? "" : `, answered by ${rounds}`}`
}

const ghostText = ({ committed }: Ghost): string => `committed: ${committed.length}`

const linesOf = (w: ClockedWorld): ReadonlyArray<string> => [
  ...Object.values(w.servers).map((s) => serverText(w, s)),
  ...w.messages.map((m: Message) => `${m.type} ${m.source}->${m.dest}: ${contents(m)}`),
  ghostText(w.ghost)
]

export const clocksLayer = (spec: ClocksSpec): Layer<ClockedWorld, never, null> => {
  const before = worldBefore(spec)
  const layer = oneActorLayer({
    model: clocksModel(spec, before),
    sometimes: clockedSometimes,
    module: clocksModule(spec, before),
    worldOf: (variables) => worldOf(decodeWorld(variables, spec.settings), variables),
    linesOf
  })
  return {
    ...layer,
    // Servers and messages repeat all the time, clocks are short.
    stateReader: () => {
      const read = stateReader(spec.settings)
      return (texts) => worldOf(read(texts), { clock: parseValue(texts["clock"]!), silence: parseValue(texts["silence"]!) })
    }
  }
}
