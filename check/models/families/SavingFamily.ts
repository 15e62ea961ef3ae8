/** The models of spec/Saving.tla: servers with state that is not yet on disk. */
import { mail } from "../raft/Clocks.ts"
import { SavingActions, SavingInit, savingProperties, savingSometimes } from "../raft/Saving.ts"
import type { SavingWorld } from "../raft/Saving.ts"
import { stateLine } from "../scenarios/story/Notation.ts"
import { toTla } from "../table/Encode.ts"
import { edgeLabel } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { replayed } from "../table/replayRoot.ts"
import type { SavingSpec } from "../table/Table.ts"
import { budget, restarts } from "./Bound.ts"
import { decodeWorld } from "./Decode.ts"
import { fieldsOf } from "./Family.ts"
import type { Family, Outline, Variables } from "./Family.ts"
import { extensionModule, messageLine, raftRoot } from "./RaftExtension.ts"
import { leftOf, worldBounds } from "./RaftModel.ts"

const extension = { extends: "Saving", init: "SavingInit", vars: "svars", variables: ["disk", "held", "vouches"] }

const savingModule = (spec: SavingSpec, init: SavingWorld, outline: Outline): Module => {
  const root = { actors: Object.values(init.servers), messages: init.messages, left: leftOf(spec), ghost: init.ghost }
  const byServer = (value: (id: string) => string): string =>
    `[${root.actors.map(({ id }) => `${id} |-> ${value(id)}`).join(", ")}]`
  const disk = byServer((id) => toTla(init.disk[id]!))
  const held = byServer((id) => `{${init.held[id]!.map(toTla).join(", ")}}`)
  const vouches = `{${init.vouches.map(toTla).join(", ")}}`
  const module = extensionModule(spec, root, outline, {
    ...extension,
    definitions: `MCSavingRoot == [disk |-> ${disk}, held |-> ${held}, vouches |-> ${vouches}]\n`
  })
  const constants = [
    `  SendWhileSaving = ${spec.sendWhileSaving === true ? "TRUE" : "FALSE"}`,
    "  SavingRoot <- MCSavingRoot"
  ]
  return { ...module, cfg: module.cfg.replace("VIEW MCView", `${constants.join("\n")}\nVIEW MCView`) }
}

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
    const firstLabel = spec.root.findIndex((command) => /^[A-Z]/.test(command))
    const commands = firstLabel < 0 ? spec.root : spec.root.slice(0, firstLabel)
    const root = raftRoot({ ...spec, root: commands })
    const bounds = { ...worldBounds(spec), sendWhileSaving: spec.sendWhileSaving === true }
    const moves = root.actors.flatMap(({ id }) =>
      SavingActions.map((action) => ({ ...action, by: id, next: (w: SavingWorld) => action.outcomes(bounds, w, id) }))
    )
    const init = replayed(
      { name: spec.name, root: spec.root.slice(commands.length) },
      moves.map(({ by, name, next }) => ({ label: edgeLabel(name, by), outcomes: next })),
      SavingInit(root.actors, root.messages, root.ghost)
    )
    return {
      actor: "servers",
      init,
      left: leftOf(spec),
      moves,
      properties: savingProperties,
      sometimes: savingSometimes,
      module: (outline) => savingModule(spec, init, outline),
      decode: (variables) => decode(spec, variables),
      lines
    }
  }
}
