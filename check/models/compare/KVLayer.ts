/** Models of clients with sessions, for tools that take any. */
import { worldLines } from "../kv/Notation.ts"
import type { KVWorld } from "../kv/ReplicatedKV.ts"
import { sometimes } from "../kv/Sometimes.ts"
import { decodeKVWorld } from "../families/Decode.ts"
import { kvModel } from "../families/KVModel.ts"
import { kvModule } from "../families/KVModule.ts"
import type { Layer } from "./LayerTypes.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { KVSpec } from "../table/Table.ts"

export const kvLayer = (spec: KVSpec): Layer<KVWorld, never, null> => {
  const model = kvModel(spec)
  return oneActorLayer({ model, sometimes, module: kvModule(spec, model.root), worldOf: decodeKVWorld, linesOf: worldLines })
}
