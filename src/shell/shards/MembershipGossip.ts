/**
 * Gossip by which a process learns the membership of groups that it is not in. Each process tells its peers, in turn,
 * how much it knows. A peer that knows more sends an update, and a peer that knows less requests one.
 */
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import { Members } from "../../raft/Server.ts"
import type { ServerId } from "../../raft/Server.ts"
import type { Config } from "../../shards/Configs.ts"
import { isNamed } from "../../shards/GroupIdentity.ts"
import { serverNameOf } from "../../wire/ServerAddresses.ts"
import { controllerName } from "../GroupMembership.ts"
import type { GroupMembership } from "../GroupMembership.ts"
import { Mail } from "../Transport.ts"
import { encodeShardMessage } from "./ShardMessages.ts"
import type { ShardMessage } from "./ShardMessages.ts"

/** The time between two polls. */
const pollIntervalMs = 200

type MembershipMessage = Extract<ShardMessage, { readonly type: "members" | "membersAfter" }>

const updateRequest = ({ indices }: GroupMembership): MembershipMessage => ({ type: "membersAfter", indices })

/** Polls the peers in turn, and all at once after a local change. */
export const gossipMembership = Effect.fnUntraced(
  function*(membership: GroupMembership, id: ServerId): Effect.fn.Return<unknown, never, Mail> {
    const mail = yield* Mail
    let lastRequest: string | undefined
    let turn = 0
    return yield* Effect.repeat(
      Effect.sync(() => {
        const others = [...membership.members].filter((j) => j !== id)
        const text = encodeShardMessage(updateRequest(membership))
        const hasChanged = text !== lastRequest
        lastRequest = text
        const dests = hasChanged ? others : others.length === 0 ? [] : [others[turn++ % others.length]!]
        for (const dest of dests) mail.post(dest, text)
      }),
      Schedule.spaced(pollIntervalMs)
    )
  }
)

/**
 * The message without the members of groups that were created anew. A group counts as such while it has no tenure, if
 * this server knows it by entirely different servers. The former members would otherwise outlive every rolling restart.
 */
export const withoutFormerGroups = (
  message: MembershipMessage,
  membership: GroupMembership,
  latest: Config,
  id?: ServerId
): MembershipMessage => {
  if (message.type !== "members") return message
  const groups = message.groups.filter(([name, { configuration }]) => {
    const known = new Set(membership.membersOf(name).map(serverNameOf))
    return name === controllerName || known.size === 0 || isNamed(latest, Number(name))
      || Members(configuration).some((j) => j === id || known.has(serverNameOf(j)))
  })
  return { type: "members", groups }
}

/** Handles a gossip message and replies if necessary. */
export const handleMembershipGossip = (
  membership: GroupMembership,
  message: MembershipMessage
): ShardMessage | undefined => {
  if (message.type === "members") {
    for (const [name, enrolled] of message.groups) membership.learn(name, enrolled)
    return undefined
  }
  const groups = membership.after(message.indices)
  if (groups.length > 0) return { type: "members", groups }
  // If the sender knows more than this process, the reply requests an update.
  const { indices } = membership
  return Object.entries(message.indices).some(([name, index]) => index > (indices[name] ?? 0))
    ? updateRequest(membership)
    : undefined
}
