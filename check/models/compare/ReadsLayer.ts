/** The models of served linearizable reads (spec/ServedReads.tla), behind the interface that all model tools use. */
import type { World } from "../../tools/explorer/Model.ts"
import { mail } from "../raft/Clocks.ts"
import { ReadsActions, ReadsInit, readsProperties, readsSometimes } from "../raft/ServedReads.ts"
import type { ReadsWorld } from "../raft/ServedReads.ts"
import { worldBefore } from "../families/ClocksModel.ts"
import { decodeWorld, variableOf } from "../families/Decode.ts"
import type { Layer } from "./Layer.ts"
import { checked, nextOf, numbered, stringSet } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { RaftWorld } from "../families/RaftModel.ts"
import { moduleOf } from "../families/RaftModule.ts"
import type { ReadsSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { readsLines, readsModel } from "../families/ReadsModel.ts"

const readsModule = (spec: ReadsSpec, root: RaftWorld): Module => {
  const actors = root.actors.map(({ id }) => ({ id, actions: ReadsActions.map(({ name }) => name) }))
  const module = moduleOf(spec, root, "ServedReads", "MCSpec", nextOf(actors, "ReadsInit", "rvars"))
  const cfg = module.cfg.replace("CONSTANTS\n", `CONSTANTS\n  Reader = ${stringSet(spec.readers)}\n`)
  const variables = ["servers", "messages", "left", "ghost", "rounds", "began", "responses"]
  return numbered({ ...module, cfg: cfg + checked(readsProperties) }, variables)
}

const worldOf = (spec: ReadsSpec, variables: Readonly<Record<string, Value>>): World<ReadsWorld, never, null> => {
  const { actors, ghost, left, messages } = decodeWorld(variables, spec.settings)
  const variable = <Name extends keyof ReadsWorld>(name: Name) =>
    variableOf(variables, name) as unknown as ReadsWorld[Name]
  const reads = { rounds: variable("rounds"), began: variable("began"), responses: mail(variable("responses")) }
  return { actors: [{ ...ReadsInit(actors, messages, ghost), ...reads }], messages: [], left, ghost: null }
}

export const readsLayer = (spec: ReadsSpec): Layer<ReadsWorld, never, null> => {
  const before = worldBefore(spec)
  return oneActorLayer({
    model: readsModel(spec, before),
    sometimes: readsSometimes,
    module: readsModule(spec, before),
    worldOf: (variables) => worldOf(spec, variables),
    linesOf: readsLines
  })
}
