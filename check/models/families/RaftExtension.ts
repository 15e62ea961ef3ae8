/** The parts that the families share whose specifications add variables to those of spec/World.tla. */
import type { Message } from "../../../src/raft/Message.ts"
import { settled } from "../../tools/explorer/Naive.ts"
import { contents } from "../scenarios/story/Notation.ts"
import { checked, numbered } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import type { WorldSpec } from "../table/Table.ts"
import { specificationOf } from "./Family.ts"
import type { Outline } from "./Family.ts"
import { raftModel } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"
import { moduleOf } from "./RaftModule.ts"

/** Raft's part of a model's first state. */
export const raftRoot = (spec: WorldSpec): RaftWorld => {
  const model = raftModel({ ...spec, layer: "raft", mustReach: [] })
  return settled(model, model.root)
}

interface Extension {
  readonly extends: string
  /** The names of the specification's initial predicate, and of its tuple of all variables. */
  readonly init: string
  readonly vars: string
  /** The variables that the specification adds. */
  readonly variables: ReadonlyArray<string>
  /** Further definitions of the module, as lines of TLA+. */
  readonly definitions?: string
}

/** TLC's module, with the constants of spec/World.tla. */
export const extensionModule = (spec: WorldSpec, root: RaftWorld, outline: Outline, extension: Extension): Module => {
  const { definitions = "", init, variables, vars } = extension
  const rest = definitions + specificationOf(outline.moves, init, vars)
  const module = moduleOf(spec, root, extension.extends, "MCSpec", rest)
  const cfg = module.cfg + checked(outline.properties)
  return numbered({ ...module, cfg }, ["servers", "messages", "left", "ghost", ...variables])
}

export const messageLine = (m: Message): string => `${m.type} ${m.source}->${m.dest}: ${contents(m)}`
