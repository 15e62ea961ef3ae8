/** The explorer's model of leases and their clocks, and its states as text. */
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { settled } from "../../tools/explorer/Naive.ts"
import { ClockedActions, ClockedInit, clockedProperties, clockedSometimes } from "../raft/Clocks.ts"
import type { ClockedWorld } from "../raft/Clocks.ts"
import { contents, stateLine } from "../story/Notation.ts"
import type { Message } from "../../../src/raft/Message.ts"
import type { Server } from "../../../src/raft/Server.ts"
import type { Ghost } from "../../../src/raft/World.ts"
import { edgeLabel } from "../table/Module.ts"
import { leftOf, raftModel, worldBounds } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"
import type { ClocksSpec, WorldSpec } from "../table/Table.ts"
import { mustReach } from "../table/mustReach.ts"

/** The world of Raft that something is added to. */
export const worldBefore = (spec: WorldSpec): RaftWorld => {
  const model = raftModel({ ...spec, layer: "raft", mustReach: [] })
  return settled(model, model.root)
}

export const clocksModel = (spec: ClocksSpec, { actors, ghost, messages }: RaftWorld): Model<ClockedWorld, never, null> => {
  const bounds = { ...worldBounds(spec), electionTimeout: spec.electionTimeout, drift: spec.drift, end: spec.end, apart: spec.apart }
  return {
    name: spec.name,
    actors: ["servers"],
    root: { actors: [ClockedInit(actors, messages, ghost)], messages: [], left: leftOf(spec), ghost: null },
    actions: actors.flatMap(({ id }) =>
      ClockedActions.map(({ name, outcomes, perMessage = false, spends }) => ({
        name: edgeLabel(name, id),
        perMessage,
        ...(spends === undefined ? {} : { spends }),
        outcomes: (world: ClockedWorld) => outcomes(bounds, world, id).map((actor) => ({ actor, sends: [] }))
      }))
    ),
    ...silent,
    properties: clockedProperties,
    mustReach: mustReach(spec.name, spec.mustReach, clockedSometimes)
  }
}

const serverText = ({ clock, silence }: ClockedWorld, s: Server): string => {
  const quiet = silence[s.id] === 0 ? "" : `, silent for ${silence[s.id]}`
  const rounds = Object.entries(s.answered).map(([j, round]) => `${j}@${round}`).join(" ")
  return `${stateLine(s)} at ${clock[s.id]}${quiet}${rounds === "" ? "" : `, answered by ${rounds}`}`
}

const ghostText = ({ committed }: Ghost): string => `committed: ${committed.length}`

export const clocksLines = (w: ClockedWorld): ReadonlyArray<string> => [
  ...Object.values(w.servers).map((s) => serverText(w, s)),
  ...w.messages.map((m: Message) => `${m.type} ${m.source}->${m.dest}: ${contents(m)}`),
  ghostText(w.ghost)
]
