/** The explorer's model of servers with state that is not yet on disk, and its states as text. */
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { SavingActions, SavingInit, savingProperties, savingSometimes } from "../raft/Saving.ts"
import type { SavingWorld } from "../raft/Saving.ts"
import { contents, stateLine } from "../story/Notation.ts"
import type { Message } from "../../../src/raft/Message.ts"
import { edgeLabel } from "../table/Module.ts"
import { leftOf, worldBounds } from "./RaftModel.ts"
import type { RaftWorld } from "./RaftModel.ts"
import type { SavingSpec } from "../table/Table.ts"
import { mustReach } from "../table/mustReach.ts"

export const savingModel = (spec: SavingSpec, { actors, ghost, messages }: RaftWorld): Model<SavingWorld, never, null> => {
  const bounds = worldBounds(spec)
  return {
    name: spec.name,
    actors: ["servers"],
    root: { actors: [SavingInit(actors, messages, ghost)], messages: [], left: leftOf(spec), ghost: null },
    actions: actors.flatMap(({ id }) =>
      SavingActions.map(({ name, outcomes, perMessage = false, spends }) => ({
        name: edgeLabel(name, id),
        perMessage,
        ...(spends === undefined ? {} : { spends }),
        outcomes: (world: SavingWorld) => outcomes(bounds, world, id).map((actor) => ({ actor, sends: [] }))
      }))
    ),
    ...silent,
    properties: savingProperties,
    mustReach: mustReach(spec.name, spec.mustReach, savingSometimes)
  }
}

const messageText = (m: Message): string => `${m.type} ${m.source}->${m.dest}: ${contents(m)}`

export const savingLines = ({ disk, ghost, held, messages, servers, vouches }: SavingWorld): ReadonlyArray<string> => [
  ...Object.values(servers).flatMap((s) => [stateLine(s), `  its disk: ${stateLine(disk[s.id]!)}`, ...held[s.id]!.map((m) => `  not yet sent: ${messageText(m)}`)]),
  ...messages.map(messageText),
  ...vouches.map(({ by, known, term }) => `${by} has vouched for the leader of term ${term} when ${known} were committed`),
  `committed: ${ghost.committed.length}`
]
