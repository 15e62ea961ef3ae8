/** The layer of each model of the table. */
import type { Model } from "../../tools/explorer/Model.ts"
import { diskLayer } from "./DiskLayer.ts"
import { familyLayer } from "./FamilyLayer.ts"
import { kvLayer } from "./KVLayer.ts"
import type { AnyLayer } from "./LayerTypes.ts"
import { oneOfTwoLayer } from "./OneOfTwoLayer.ts"
import { raftLayer } from "./RaftLayer.ts"
import { shardsLayer } from "./ShardsLayer.ts"
import type { ModelSpec } from "../table/Table.ts"

export type { AnyLayer, Layer } from "./LayerTypes.ts"

export const layerOf = (spec: ModelSpec): AnyLayer => {
  switch (spec.layer) {
    case "raft":
      return raftLayer(spec) as unknown as AnyLayer
    case "one-of-two":
      return oneOfTwoLayer(spec) as unknown as AnyLayer
    case "kv":
      return kvLayer(spec) as unknown as AnyLayer
    case "disk":
      return diskLayer(spec) as unknown as AnyLayer
    case "shards":
      return shardsLayer(spec) as unknown as AnyLayer
    default:
      return familyLayer(spec) as unknown as AnyLayer
  }
}

/** For threads that build a model themselves. */
export const layerModule = import.meta.url

export const modelOf = (spec: ModelSpec): Model<unknown, unknown, unknown> =>
  // The comparison with TLC would show a change in place.
  ({ ...layerOf(spec).model, isKnownPure: true })
