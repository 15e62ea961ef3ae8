/** The models of spec/Saving.tla: servers with state that is not yet on disk. */
import { mail } from "../raft/Clocks.ts"
import { SavingActions, SavingInit, savingProperties, savingSometimes } from "../raft/Saving.ts"
import type { SavingWorld } from "../raft/Saving.ts"
import { stateLine } from "../story/Notation.ts"
import type { SavingSpec } from "../table/Table.ts"
import { budget, restarts } from "./Bound.ts"
import { decodeWorld } from "./Decode.ts"
import { fieldsOf } from "./Family.ts"
import type { Family, Variables } from "./Family.ts"
import { extensionModule, messageLine, raftRoot } from "./RaftExtension.ts"
import { leftOf, worldBounds } from "./RaftModel.ts"

const extension = { extends: "Saving", init: "SavingInit", vars: "svars", variables: ["disk", "held", "vouches"] }

const decode = ({ settings }: SavingSpec, variables: Variables): SavingWorld => {
  const { actors, ghost, messages } = decodeWorld(variables, settings)
  const { disk, held, vouches } = fieldsOf<SavingWorld>(variables, extension.variables)
  return {
    servers: Object.fromEntries(actors.map((s) => [s.id, s])),
    messages: mail(messages),
    ghost,
    disk: Object.fromEntries(actors.map(({ id }) => [id, { ...disk[id]!, settings }])),
    held: Object.fromEntries(actors.map(({ id }) => [id, mail(held[id]!)])),
    vouches
  }
}

const lines = ({ disk, ghost, held, messages, servers, vouches }: SavingWorld): ReadonlyArray<string> => [
  ...Object.values(servers).flatMap((s) => [
    stateLine(s),
    `  its disk: ${stateLine(disk[s.id]!)}`,
    ...held[s.id]!.map((m) => `  not yet sent: ${messageLine(m)}`)
  ]),
  ...messages.map(messageLine),
  ...vouches.map(({ by, known, term }) =>
    `${by} has vouched for the leader of term ${term} when ${known} were committed`
  ),
  `committed: ${ghost.committed.length}`
]

export const saving: Family<SavingSpec, SavingWorld> = {
  bounds: {
    restarts: budget("restarts", restarts),
    reads: budget("reads", "leadership confirmations (ReadIndex)")
  },
  define: (spec) => {
    const root = raftRoot(spec)
    const bounds = worldBounds(spec)
    return {
      actor: "servers",
      init: SavingInit(root.actors, root.messages, root.ghost),
      left: leftOf(spec),
      moves: root.actors.flatMap(({ id }) =>
        SavingActions.map((action) => ({ ...action, by: id, next: (w) => action.outcomes(bounds, w, id) }))
      ),
      properties: savingProperties,
      sometimes: savingSometimes,
      module: (outline) => extensionModule(spec, root, outline, extension),
      decode: (variables) => decode(spec, variables),
      lines
    }
  }
}
