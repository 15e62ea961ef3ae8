/** The models in which one of two servers continues alone, behind the interface that all model tools use. */
import { GoOnAloneAction, oneOfTwoProperties, oneOfTwoSometimes } from "../raft/OneOfTwo.ts"
import { worldActions } from "../raft/Actions.ts"
import { settled } from "../../tools/explorer/Naive.ts"
import type { Message } from "../../../src/raft/Message.ts"
import type { Server } from "../../../src/raft/Server.ts"
import type { Ghost } from "../../../src/raft/World.ts"
import type { Layer } from "./LayerTypes.ts"
import { checked, nextOf, numbered } from "../table/Module.ts"
import { oneOfTwoModel } from "../families/OneOfTwoModel.ts"
import { refuted } from "./SingleActor.ts"
import { raftLayer } from "./RaftLayer.ts"
import { worldBounds } from "../families/RaftModel.ts"
import { moduleOf } from "../families/RaftModule.ts"
import { reduced } from "../table/singleCheck.ts"
import type { OneOfTwoSpec } from "../table/Table.ts"

export const oneOfTwoLayer = (spec: OneOfTwoSpec): Layer<Server, Message, Ghost> => {
  const raft = raftLayer({ ...spec, layer: "raft", mustReach: [] })
  const action = GoOnAloneAction(worldBounds(spec))
  const model = oneOfTwoModel(spec)
  const root = settled(model, model.root)
  const next = nextOf(root.actors.map(({ id }) => ({ id, actions: [...worldActions, action.name] })))
  const module = numbered(moduleOf(spec, root, "OneOfTwo", "MCSpec", next), ["servers", "messages", "left", "ghost"])
  return {
    ...raft,
    model,
    reduced: (name) => reduced(model, oneOfTwoSometimes, name),
    module: { ...module, cfg: module.cfg + checked(oneOfTwoProperties) },
    refuted: (worlds, property) => refuted(model, worlds, property)
  }
}
