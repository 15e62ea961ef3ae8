/** The models of servers with state that is not yet on disk, behind the interface that all model tools use. */
import type { World } from "../../tools/explorer/Model.ts"
import { mail } from "../raft/Clocks.ts"
import { SavingActions, savingProperties, savingSometimes } from "../raft/Saving.ts"
import type { SavingWorld } from "../raft/Saving.ts"
import type { Server, ServerId } from "../../../src/raft/Server.ts"
import { worldBefore } from "../families/ClocksModel.ts"
import { decodeWorld, variableOf } from "../families/Decode.ts"
import type { Layer } from "./Layer.ts"
import { nextOf, numbered, section } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { RaftWorld } from "../families/RaftModel.ts"
import { moduleOf } from "../families/RaftModule.ts"
import type { SavingSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { savingLines, savingModel } from "../families/SavingModel.ts"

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

export const savingLayer = (spec: SavingSpec): Layer<SavingWorld, never, null> => {
  const before = worldBefore(spec)
  return oneActorLayer({
    model: savingModel(spec, before),
    sometimes: savingSometimes,
    module: savingModule(spec, before),
    worldOf: (variables) => worldOf(spec, variables),
    linesOf: savingLines
  })
}
