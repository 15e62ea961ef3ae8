/** Models of Raft, for tools that take any. */
import { settled } from "../../tools/explorer/Naive.ts"
import { sometimes } from "../raft/Sometimes.ts"
import { contents, stateLine } from "../scenarios/story/Notation.ts"
import { fromBehaviour } from "../scenarios/runner/FromBehaviour.ts"
import type { Message } from "../../../src/raft/Message.ts"
import type { Server } from "../../../src/raft/Server.ts"
import type { Ghost } from "../../../src/raft/World.ts"
import { decodeWorld } from "../families/Decode.ts"
import type { Layer } from "./LayerTypes.ts"
import { edgeLabel } from "../table/Module.ts"
import { raftModel, worldLines } from "../families/RaftModel.ts"
import type { RaftWorld } from "../families/RaftModel.ts"
import { raftModule } from "../families/RaftModule.ts"
import { reduced } from "../table/singleCheck.ts"
import type { RaftSpec } from "../table/Table.ts"

const refuted = (spec: RaftSpec, worlds: ReadonlyArray<RaftWorld>, property: string): string | undefined => {
  const { missing, text } = fromBehaviour(spec, worlds, `violates ${property}`)
  if (missing !== undefined) return `step ${missing.step}: ${missing.reason}`
  return text.includes(`\nviolates ${property}: `) ? undefined : "its replay does not violate the property"
}

export const raftLayer = (spec: RaftSpec): Layer<Server, Message, Ghost> => {
  const model = raftModel(spec)
  return {
    model,
    reduced: (name) => reduced(model, sometimes, name),
    module: raftModule(spec, settled(model, model.root)),
    edgeLabel,
    worldOf: (variables) => decodeWorld(variables, spec.settings),
    actorText: stateLine,
    messageText: (m) => `${m.type} ${m.source}->${m.dest} ${contents(m)}`,
    worldLines,
    refuted: (worlds, property) => refuted(spec, worlds, property)
  }
}
