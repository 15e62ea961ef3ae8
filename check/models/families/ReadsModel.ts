/** The explorer's model of served linearizable reads, and its states as text. */
import type { Message } from "../../../src/raft/Message.ts"
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { ReadsActions, ReadsInit, readsProperties, readsSometimes } from "../raft/ServedReads.ts"
import type { ReadsWorld } from "../raft/ServedReads.ts"
import { contents, stateLine } from "../story/Notation.ts"
import { edgeLabel } from "../table/Module.ts"
import { mustReach } from "../table/mustReach.ts"
import { leftOf, worldBounds } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"
import type { ReadsSpec } from "../table/Table.ts"

export const readsModel = (spec: ReadsSpec, { actors, ghost, messages }: RaftWorld): Model<ReadsWorld, never, null> => {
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

const messageText = (m: Message): string => `${m.type} ${m.source}->${m.dest}: ${contents(m)}`

export const readsLines = ({ began, ghost, messages, responses, rounds, servers }: ReadsWorld): ReadonlyArray<string> => [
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
