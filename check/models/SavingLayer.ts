/** The models of servers with state that is not yet on disk, behind the interface that all model tools use. */
import { silent } from "../tools/explorer/Model.ts"
import type { Model, World } from "../tools/explorer/Model.ts"
import { mail } from "./raft/Clocks.ts"
import { SavingActions, SavingInit, savingProperties, savingSometimes } from "./raft/Saving.ts"
import type { SavingWorld } from "./raft/Saving.ts"
import { contents, stateLine } from "./story/Notation.ts"
import type { Message } from "../../src/raft/Message.ts"
import type { Server, ServerId } from "../../src/raft/Server.ts"
import { worldBefore } from "./ClocksLayer.ts"
import { decodeWorld, variableOf } from "./Decode.ts"
import type { Layer } from "./Layer.ts"
import { edgeLabel, nextOf, numbered, section } from "./Module.ts"
import type { Module } from "./Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import { leftOf, worldBounds } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"
import { moduleOf } from "./RaftModule.ts"
import type { SavingSpec } from "./Table.ts"
import type { Value } from "../tools/tlc/Value.ts"
import { mustReach } from "./mustReach.ts"

const savingModel = (spec: SavingSpec, { actors, ghost, messages }: RaftWorld): Model<SavingWorld, never, null> => {
  const bounds = worldBounds(spec)
  return {
    name: spec.name,
    actors: ["servers"],
    root: { actors: [SavingInit(actors, messages, ghost)], messages: [], left: leftOf(spec), ghost: null },
    actions: actors.flatMap(({ id }) =>
      SavingActions.map(({ name, outcomes, perMessage = false, spends }) => ({
        name: edgeLabel(name, id),
        perMessage,
        ...(spends === undefined ? {} : { spends }),
        outcomes: (world: SavingWorld) => outcomes(bounds, world, id).map((actor) => ({ actor, sends: [] }))
      }))
    ),
    ...silent,
    properties: savingProperties,
    mustReach: mustReach(spec.name, spec.mustReach, savingSometimes)
  }
}

/** The constants of spec/World.tla, and what is checked. */
const savingModule = (spec: SavingSpec, root: RaftWorld): Module => {
  const next = nextOf(root.actors.map(({ id }) => ({ id, actions: SavingActions.map(({ name }) => name) })), "SavingInit", "svars")
  const module = moduleOf(spec, root, "Saving", "MCSpec", next)
  return numbered(
    { ...module, cfg: module.cfg + section("INVARIANTS", savingProperties.map(({ name }) => name)) },
    ["servers", "messages", "left", "ghost", "disk", "held", "vouches"]
  )
}

const worldOf = (spec: SavingSpec, variables: { readonly [variable: string]: Value }): World<SavingWorld, never, null> => {
  const { actors, ghost, left, messages } = decodeWorld(variables, spec.settings)
  const disk = variableOf(variables, "disk") as unknown as Readonly<Record<ServerId, Server>>
  const held = variableOf(variables, "held") as unknown as SavingWorld["held"]
  const world = {
    servers: Object.fromEntries(actors.map((s) => [s.id, s])),
    messages: mail(messages),
    ghost,
    disk: Object.fromEntries(actors.map(({ id }) => [id, { ...disk[id]!, settings: spec.settings }])),
    held: Object.fromEntries(actors.map(({ id }) => [id, mail(held[id]!)])),
    vouches: variableOf(variables, "vouches") as unknown as SavingWorld["vouches"]
  }
  return { actors: [world], messages: [], left, ghost: null }
}

const messageText = (m: Message): string => `${m.type} ${m.source}->${m.dest}: ${contents(m)}`

const linesOf = ({ disk, ghost, held, messages, servers, vouches }: SavingWorld): ReadonlyArray<string> => [
  ...Object.values(servers).flatMap((s) => [stateLine(s), `  its disk: ${stateLine(disk[s.id]!)}`, ...held[s.id]!.map((m) => `  not yet sent: ${messageText(m)}`)]),
  ...messages.map(messageText),
  ...vouches.map(({ by, known, term }) => `${by} has vouched for the leader of term ${term} when ${known} were committed`),
  `committed: ${ghost.committed.length}`
]

export const savingLayer = (spec: SavingSpec): Layer<SavingWorld, never, null> => {
  const before = worldBefore(spec)
  return oneActorLayer({
    model: savingModel(spec, before),
    sometimes: savingSometimes,
    module: savingModule(spec, before),
    worldOf: (variables) => worldOf(spec, variables),
    linesOf
  })
}
