/** The log entries for a group's identity (`GroupIdentity.ts`), and its part of the state. They carry no log time. */
import type { Config, GroupId } from "./Configs.ts"
import type { Group } from "./Group.ts"
import { Skip } from "./GroupIdentity.ts"
import type { Identity } from "./GroupIdentity.ts"
import { sizesOf } from "./Sizes.ts"
import type { Sizes } from "./Sizes.ts"

export interface LogIdentity {
  readonly id: Identity
  /** The log began while a server ran a version without identities, so a tenure of that time may be its own. */
  readonly inherited: boolean
  /** The configuration to which the log has last skipped; 0: none. */
  readonly since: number
}

export interface Identified {
  /** Absent until a leader has proposed one. */
  readonly identity?: LogIdentity
}

export type IdentityRequest =
  /** The first such entry gives the log its identity. */
  | { readonly type: "identify"; readonly id: Identity; readonly inherited: boolean }
  /** The next tenure belongs to another log, and this configuration ends it. */
  | { readonly type: "skip"; readonly config: Config }

export const afterIdentityRequest = <State extends Group & Identified & Sizes>(
  state: State,
  i: GroupId,
  request: IdentityRequest
): State => {
  const { identity } = state
  if (request.type === "identify") {
    return { ...state, identity: identity ?? { id: request.id, inherited: request.inherited, since: 0 } }
  }
  const group = Skip(state, i, request.config)
  if (identity === undefined || group === state) return state
  return { ...state, ...group, ...sizesOf(group), identity: { ...identity, since: group.config.num } }
}
