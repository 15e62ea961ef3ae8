/** The models of leases and their clocks, behind the interface that all model tools use. */
import type { World } from "../../tools/explorer/Model.ts"
import { ClockedActions, clockedProperties, clockedSometimes, mail } from "../raft/Clocks.ts"
import type { ClockedWorld } from "../raft/Clocks.ts"
import { decodeWorld, variableOf } from "../families/Decode.ts"
import type { Layer } from "./Layer.ts"
import { nextOf, numbered, section } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { RaftWorld } from "../families/RaftModel.ts"
import { moduleOf } from "../families/RaftModule.ts"
import type { ClocksSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { clocksLines, clocksModel, worldBefore } from "../families/ClocksModel.ts"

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

export const clocksLayer = (spec: ClocksSpec): Layer<ClockedWorld, never, null> => {
  const before = worldBefore(spec)
  return oneActorLayer({
    model: clocksModel(spec, before),
    sometimes: clockedSometimes,
    module: clocksModule(spec, before),
    worldOf: (variables) => worldOf(decodeWorld(variables, spec.settings), variables),
    linesOf: clocksLines
  })
}
