/** The models of served linearizable reads (spec/ServedReads.tla), behind the interface that all model tools use. */
import type { Message } from "../../src/raft/Message.ts"
import { silent } from "../tools/explorer/Model.ts"
import type { Model, World } from "../tools/explorer/Model.ts"
import { mail } from "./raft/Clocks.ts"
import { ReadsActions, ReadsInit, readsProperties, readsSometimes } from "./raft/ServedReads.ts"
import type { ReadsWorld } from "./raft/ServedReads.ts"
import { contents, stateLine } from "./story/Notation.ts"
import { worldBefore } from "./ClocksLayer.ts"
import { decodeWorld, variableOf } from "./Decode.ts"
import type { Layer } from "./Layer.ts"
import { checked, edgeLabel, nextOf, numbered, stringSet } from "./Module.ts"
import type { Module } from "./Module.ts"
import { mustReach } from "./mustReach.ts"
import { oneActorLayer } from "./SingleActor.ts"
import { leftOf, worldBounds } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"
import { moduleOf } from "./RaftModule.ts"
import type { ReadsSpec } from "./Table.ts"
import type { Value } from "../tools/tlc/Value.ts"

const readsModel = (spec: ReadsSpec, { actors, ghost, messages }: RaftWorld): Model<ReadsWorld, never, null> => {
  const left = leftOf(spec)
  const bounds = { ...worldBounds(spec), readers: spec.readers, reads: left.reads }
  return {
    name: spec.name,
    actors: ["servers"],
    root: { actors: [ReadsInit(actors, messages, ghost)], messages: [], left, ghost: null },
    actions: actors.flatMap(({ id }) =>
      ReadsActions.map(({ name, outcomes, perMessage = false, spends }) => ({
        name: edgeLabel(name, id),
        perMessage,
        ...(spends === undefined ? {} : { spends }),
        outcomes: (world: ReadsWorld) => outcomes(bounds, world, id).map((actor) => ({ actor, sends: [] }))
      }))
    ),
    ...silent,
    properties: readsProperties,
    mustReach: mustReach(spec.name, spec.mustReach, readsSometimes)
  }
}

const readsModule = (spec: ReadsSpec, root: RaftWorld): Module => {
  const actors = root.actors.map(({ id }) => ({ id, actions: ReadsActions.map(({ name }) => name) }))
  const module = moduleOf(spec, root, "ServedReads", "MCSpec", nextOf(actors, "ReadsInit", "rvars"))
  const cfg = module.cfg.replace("CONSTANTS\n", `CONSTANTS\n  Reader = ${stringSet(spec.readers)}\n`)
  const variables = ["servers", "messages", "left", "ghost", "rounds", "began", "responses"]
  return numbered({ ...module, cfg: cfg + checked(readsProperties) }, variables)
}

const worldOf = (spec: ReadsSpec, variables: Readonly<Record<string, Value>>): World<ReadsWorld, never, null> => {
  const { actors, ghost, left, messages } = decodeWorld(variables, spec.settings)
  const variable = <Name extends keyof ReadsWorld>(name: Name) =>
    variableOf(variables, name) as unknown as ReadsWorld[Name]
  const reads = { rounds: variable("rounds"), began: variable("began"), responses: mail(variable("responses")) }
  return { actors: [{ ...ReadsInit(actors, messages, ghost), ...reads }], messages: [], left, ghost: null }
}

const messageText = (m: Message): string => `${m.type} ${m.source}->${m.dest}: ${contents(m)}`

const linesOf = ({ began, ghost, messages, responses, rounds, servers }: ReadsWorld): ReadonlyArray<string> => [
  ...Object.values(servers).map((s) => stateLine(s)),
  ...messages.map(messageText),
  ...Object.entries(rounds).flatMap(([i, round]) => {
    if (round === null) return []
    const progress = round.read === null
      ? `told index ${round.told ?? "-"}`
      : `index ${round.read.index}, confirmed by [${round.vouchers.join(" ")}]`
    return [`${i} read round ${round.number} in t${round.term}, begun at ${began[i]} committed: ${progress}`]
  }),
  ...responses.map(({ by, index, number, term, to }) =>
    `${by}->${to} round ${number}: ${index === null ? `confirms the leader of t${term}` : `index ${index}`}`),
  `committed: ${ghost.committed.length}`
]

export const readsLayer = (spec: ReadsSpec): Layer<ReadsWorld, never, null> => {
  const before = worldBefore(spec)
  return oneActorLayer({
    model: readsModel(spec, before),
    sometimes: readsSometimes,
    module: readsModule(spec, before),
    worldOf: (variables) => worldOf(spec, variables),
    linesOf
  })
}
