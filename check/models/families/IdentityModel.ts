/** The explorer's model of wiped, copied and restored data directories, and its states as text. */
import type { ServerId } from "../../../src/raft/Server.ts"
import { Actions, InitWorld, properties, sometimes } from "../disk/Identity.ts"
import type { IdentityWorld } from "../disk/Identity.ts"
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { edgeLabel } from "../table/Module.ts"
import type { IdentitySpec } from "../table/Table.ts"
import { mustReach } from "../table/mustReach.ts"

export const serversOf = ({ servers }: IdentitySpec): ReadonlyArray<ServerId> => Array.from({ length: servers }, (_, n) => `s${n + 1}`)

/** Other actions are for tests, to see them violate something. */
export const identityModel = (spec: IdentitySpec, actions = Actions): Model<IdentityWorld, never, null> => ({
  name: spec.name,
  actors: ["servers"],
  root: { actors: [InitWorld(serversOf(spec), spec.restored)], messages: [], left: { ...spec.left }, ghost: null },
  actions: serversOf(spec).flatMap((s) =>
    actions.filter(({ restless }) => !restless || spec.restless.includes(s)).map(({ name, outcomes, spends }) => ({
      name: edgeLabel(name, s),
      ...(spends === undefined ? {} : { spends }),
      outcomes: (world: IdentityWorld) => outcomes(world, s).map((actor) => ({ actor, sends: [] }))
    }))
  ),
  ...silent,
  properties: properties(spec.left),
  mustReach: mustReach(spec.name, spec.mustReach, sometimes)
})

export const identityLines = ({ copy, servers }: IdentityWorld): ReadonlyArray<string> => [
  ...Object.entries(servers).map(([s, seat]) => `${s} ${canonical(seat)}`),
  ...copy.of === "" ? [] : [`copy ${canonical(copy)}`]
]
