/** The models of spec/ServedReads.tla: linearizable reads as they are served. */
import { mail } from "../raft/Clocks.ts"
import { ReadsActions, ReadsInit, readsProperties, readsSometimes } from "../raft/ServedReads.ts"
import type { ReadsWorld } from "../raft/ServedReads.ts"
import { stateLine } from "../scenarios/story/Notation.ts"
import { stringSet } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import type { ReadsSpec } from "../table/Table.ts"
import { budget } from "./Bound.ts"
import { decodeWorld } from "./Decode.ts"
import { fieldsOf } from "./Family.ts"
import type { Family, Outline, Variables } from "./Family.ts"
import { extensionModule, messageLine, raftRoot } from "./RaftExtension.ts"
import { leftOf, worldBounds } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"

const extension = {
  extends: "ServedReads",
  init: "ReadsInit",
  vars: "rvars",
  variables: ["rounds", "began", "responses"]
}

const readsModule = (spec: ReadsSpec, root: RaftWorld, outline: Outline): Module => {
  const module = extensionModule(spec, root, outline, extension)
  return { ...module, cfg: module.cfg.replace("CONSTANTS\n", `CONSTANTS\n  Reader = ${stringSet(spec.readers)}\n`) }
}

const decode = (spec: ReadsSpec, variables: Variables): ReadsWorld => {
  const { actors, ghost, messages } = decodeWorld(variables, spec.settings)
  const { began, responses, rounds } = fieldsOf<ReadsWorld>(variables, extension.variables)
  return { ...ReadsInit(actors, messages, ghost), rounds, began, responses: mail(responses) }
}

const lines = ({ began, ghost, messages, responses, rounds, servers }: ReadsWorld): ReadonlyArray<string> => [
  ...Object.values(servers).map((s) => stateLine(s)),
  ...messages.map(messageLine),
  ...Object.entries(rounds).flatMap(([i, round]) => {
    if (round === null) return []
    const progress = round.read === null
      ? `told index ${round.told ?? "-"}`
      : `index ${round.read.index}, confirmed by [${round.vouchers.join(" ")}]`
    return [`${i} read round ${round.number} in t${round.term}, begun at ${began[i]} committed: ${progress}`]
  }),
  ...responses.map(({ by, index, number, term, to }) =>
    `${by}->${to} round ${number}: ${index === null ? `confirms the leader of t${term}` : `index ${index}`}`
  ),
  `committed: ${ghost.committed.length}`
]

export const reads: Family<ReadsSpec, ReadsWorld> = {
  bounds: { heartbeats: budget("heartbeats", "heartbeats") },
  define: (spec) => {
    const root = raftRoot(spec)
    const left = leftOf(spec)
    const bounds = { ...worldBounds(spec), readers: spec.readers, reads: left.reads }
    return {
      actor: "servers",
      init: ReadsInit(root.actors, root.messages, root.ghost),
      left,
      moves: root.actors.flatMap(({ id }) =>
        ReadsActions.map((action) => ({ ...action, by: id, next: (w) => action.outcomes(bounds, w, id) }))
      ),
      properties: readsProperties,
      sometimes: readsSometimes,
      module: (outline) => readsModule(spec, root, outline),
      decode: (variables) => decode(spec, variables),
      lines
    }
  }
}
