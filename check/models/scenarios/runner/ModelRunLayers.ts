/** The model of each layer and its notation. This module runs in a browser. */
import { canonical } from "../../../tools/explorer/Intern.ts"
import type { Model, World } from "../../../tools/explorer/Model.ts"
import { diskModel } from "../../families/DiskModel.ts"
import { explorerModel } from "../../families/Family.ts"
import { familyOf } from "../../families/registry.ts"
import { worldLines as kvLines } from "../../kv/Notation.ts"
import { kvModel } from "../../families/KVModel.ts"
import { oneOfTwoModel } from "../../families/OneOfTwoModel.ts"
import { raftModel } from "../../families/RaftModel.ts"
import type { RaftModel } from "../../families/RaftModel.ts"
import { worldLines as shardsLines } from "../../shards/StateText.ts"
import { shardsModel } from "../../families/ShardsModel.ts"
import { shardsWording } from "../steps/shards.ts"
import type { Wording } from "../steps/Wording.ts"
import { contents } from "../story/Notation.ts"
import type { ModelSpec } from "../../table/Table.ts"
import { worldLines as raftLines } from "../../families/RaftModel.ts"
import type { Message } from "../../../../src/raft/Message.ts"

export type AnyModel = Model<unknown, unknown, unknown>
export type AnyWorld = World<unknown, unknown, unknown>

export interface RunLayer {
  readonly model: AnyModel
  /** The state as text, without its budgets. */
  readonly lines: (world: AnyWorld) => ReadonlyArray<string>
  /** Absent: steps are named after their actions. */
  readonly wording?: Wording<unknown>
  /** Only for models with several actors. */
  readonly messageText?: (message: unknown) => string
}

const oneActor = <W>(model: Model<W, never, null>, lines: (world: W) => ReadonlyArray<string>, wording?: Wording<W>) =>
  ({ model, lines: ({ actors }: AnyWorld) => lines(actors[0] as W), wording }) as unknown as RunLayer

const servers = (model: RaftModel): RunLayer =>
  ({
    model,
    lines: (world: RaftModel["root"]) => raftLines({ ...world, left: {} }),
    messageText: (m: Message) => `${m.source}->${m.dest} ${m.type} ${contents(m)}`
  }) as unknown as RunLayer

const fieldLines = (state: object): ReadonlyArray<string> =>
  Object.entries(state).map(([field, value]) => `${field} ${canonical(value)}`).sort()

const build = (spec: ModelSpec): RunLayer => {
  switch (spec.layer) {
    case "raft":
      return servers(raftModel(spec))
    case "one-of-two":
      return servers(oneOfTwoModel(spec))
    case "kv":
      return oneActor(kvModel(spec), kvLines)
    case "disk":
      return oneActor(diskModel(spec), fieldLines)
    case "shards":
      return oneActor(shardsModel(spec), shardsLines, shardsWording)
    default: {
      const definition = familyOf(spec.layer).define(spec)
      return oneActor(explorerModel(spec, definition), definition.lines, definition.wording)
    }
  }
}

const built = new WeakMap<ModelSpec, RunLayer>()

/** Throws if the model's first state cannot be reached with its settings. */
export const runLayerOf = (spec: ModelSpec): RunLayer => {
  if (!built.has(spec)) built.set(spec, build(spec))
  return built.get(spec)!
}
