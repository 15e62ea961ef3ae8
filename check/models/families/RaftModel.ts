/** A model of Raft, for the explorer, from its line in the table. */
import type { Model, World } from "../../tools/explorer/Model.ts"
import { Cluster, serverIds } from "../scenarios/cluster/Cluster.ts"
import type { Taken } from "../scenarios/cluster/Cluster.ts"
import { boxes, contents, progressLines, stateLine } from "../scenarios/story/Notation.ts"
import { runCommand } from "../scenarios/story/Script.ts"
import { stateProperties, stepProperties } from "../raft/Properties.ts"
import { placesOf, withAddresses, withoutAddresses } from "../raft/Addresses.ts"
import type { Addressing } from "../raft/Addresses.ts"
import { remembered } from "../raft/Ghost.ts"
import { sometimes } from "../raft/Sometimes.ts"
import { Dead, Handle } from "../../../src/raft/Raft.ts"
import type { Message, Step } from "../../../src/raft/Message.ts"
import type { Server } from "../../../src/raft/Server.ts"
import { Actions, receiveAction, Settle } from "../../../src/raft/World.ts"
import type { Bounds, Ghost, Left } from "../../../src/raft/World.ts"
import type { RaftSpec, WorldSpec } from "../table/Table.ts"
import { mustReach } from "../table/mustReach.ts"

export type RaftModel = Model<Server, Message, Ghost>
export type RaftWorld = World<Server, Message, Ghost>

const nothingLeft: Required<Left> = { requests: 0, heartbeats: 0, restarts: 0, snapshots: 0, changes: 0, transfers: 0, reads: 0 }

/**
 * The cluster after the model's root commands, and the messages under way then. After the command `lose`, nothing that
 * was sent before it ever arrives: one of the things that may happen, which keeps a model small.
 */
export const rootOf = (
  spec: WorldSpec,
  observe?: (taken: Taken) => void
): { readonly cluster: Cluster; readonly underWay: ReadonlyArray<Message> } => {
  const cluster = new Cluster(serverIds(spec.servers), spec.settings, observe, undefined, spec.first)
  let lost = 0
  for (const command of spec.root) {
    if (command === "lose") lost = cluster.sent.length
    else runCommand(cluster, command)
    if (!spec.applyAlone) for (const id of cluster.ids) while (cluster.execute({ type: "apply", server: id }));
  }
  return { cluster, underWay: cluster.sent.slice(lost) }
}

/** All budgets of a model. */
export const leftOf = (spec: WorldSpec): Required<Left> => ({ ...nothingLeft, ...spec.left })

export const worldBounds = (spec: WorldSpec): Bounds => ({
  maxTerm: spec.maxTerm,
  values: spec.values,
  together: spec.together,
  applyAlone: spec.applyAlone,
  change: (spec.change ?? []).map(({ places, ...members }) => ({ ...members, ...places && { places: placesOf(places, "new") } })),
  rounds: leftOf(spec).reads > 0
})

export const addressingOf = (spec: RaftSpec): Addressing =>
  spec.change?.some(({ places }) => places !== undefined) ? withAddresses : withoutAddresses

export const raftModel = (spec: RaftSpec): RaftModel => {
  const bounds = worldBounds(spec)
  const ids = serverIds(spec.servers)
  const position = new Map(ids.map((id, n) => [id, n]))
  const { cluster, underWay } = rootOf(spec)
  const addressed = addressingOf(spec)
  const outcome = (step: Step & { readonly args?: unknown }) => {
    const { sends, server } = addressed.result(step)
    return { actor: Settle(bounds, server), sends, args: step.args }
  }
  return {
    name: spec.name,
    actors: ids,
    root: {
      actors: ids.map((id) => cluster.servers.get(id)!),
      messages: underWay,
      left: leftOf(spec),
      ghost: cluster.ghost
    },
    actions: Actions.map(({ name, spends, steps }) => ({
      name,
      ...(spends === undefined ? {} : { spends }),
      outcomes: (s: Server) => steps(bounds, addressed.server(s)).map(outcome)
    })),
    dest: (m) => position.get(m.dest)!,
    receives: receiveAction,
    handle: (s, m) => {
      const step = Handle(addressed.server(s), addressed.message(m))
      return step === undefined ? undefined : outcome(step)
    },
    remember: (ghost, _, after, label) => remembered(ghost, after, label),
    ...(spec.prune ? { dead: Dead } : {}),
    properties: [...stateProperties, ...stepProperties],
    mustReach: mustReach(spec.name, spec.mustReach, sometimes)
  }
}

/** A state as text, in the notation of scenarios. */
export const worldLines = ({ actors, ghost, left, messages }: RaftWorld): ReadonlyArray<string> => [
  ...actors.flatMap((s) => [stateLine(s), ...(s.role === "leader" ? progressLines(s) : [])]),
  ...messages.map((m) => `${m.type} ${m.source}->${m.dest}: ${contents(m)}`).sort(),
  ...Object.entries(left).map(([budget, n]) => `${budget} left: ${n}`),
  ...ghost.committed.map(({ entry, term }, n) => `committed ${n + 1}: ${boxes([entry])} in t${term}`),
  ...ghost.leaders.map(({ leader, term }) => `led t${term}: ${leader}`)
]
