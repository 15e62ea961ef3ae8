/** The explorer's model in which one of two servers continues alone. */
import { mustReach } from "../table/mustReach.ts"
import { GoOnAloneAction, oneOfTwoProperties, oneOfTwoSometimes } from "../raft/OneOfTwo.ts"
import { raftModel, worldBounds } from "./RaftModel.ts"
import type { RaftModel } from "./RaftModel.ts"
import type { OneOfTwoSpec } from "../table/Table.ts"

export const oneOfTwoModel = (spec: OneOfTwoSpec): RaftModel => {
  const raft = raftModel({ ...spec, layer: "raft", mustReach: [] })
  return {
    ...raft,
    root: { ...raft.root, left: { ...raft.root.left, alone: 1 } },
    actions: [...raft.actions, GoOnAloneAction(worldBounds(spec))],
    properties: oneOfTwoProperties,
    mustReach: mustReach(spec.name, spec.mustReach, oneOfTwoSometimes)
  }
}
