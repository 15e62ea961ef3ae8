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

/** Milliseconds. */
const interval = 200

type MembersWord = Extract<ShardMessage, { readonly type: "members" | "membersAfter" }>

const question = ({ indices }: GroupMembership): MembersWord => ({ type: "membersAfter", indices })

/** Polls the peers in turn, and all at once after a local change. */
export const gossipMembership = Effect.fnUntraced(function*(roster: GroupMembership, id: ServerId): Effect.fn.Return<unknown, never, Mail> {
  const mail = yield* Mail
  let asked: string | undefined
  let turn = 0
  return yield* Effect.repeat(Effect.suspend(() => {
    const others = [...roster.members].filter((j) => j !== id)
    const text = encodeShardMessage(question(roster))
    const isNews = text !== asked
    asked = text
    const dests = isNews ? others : others.length === 0 ? [] : [others[turn++ % others.length]!]
    return Effect.forEach(dests, (dest) => mail.send(dest, text), { discard: true })
  }), Schedule.spaced(interval))
})

/**
 * The message without the members of groups that were created anew. A group counts as such while it has no tenure, if
 * this server knows it by entirely different servers. The former members would otherwise outlive every rolling restart.
 */
export const withoutFormerGroups = (word: MembersWord, roster: GroupMembership, latest: Config, id?: ServerId): MembersWord => {
  if (word.type !== "members") return word
  const groups = word.groups.filter(([name, { configuration }]) => {
    const known = new Set(roster.membersOf(name).map(serverNameOf))
    return name === controllerName || known.size === 0 || isNamed(latest, Number(name))
      || Members(configuration).some((j) => j === id || known.has(serverNameOf(j)))
  })
  return { type: "members", groups }
}

/** Handles a gossip message and replies if necessary. */
export const handleMembershipGossip = (roster: GroupMembership, word: MembersWord): ShardMessage | undefined => {
  if (word.type === "members") {
    for (const [name, enrolled] of word.groups) roster.learn(name, enrolled)
    return undefined
  }
  const groups = roster.after(word.indices)
  if (groups.length > 0) return { type: "members", groups }
  // Who asks knows more than is known here.
  const { indices } = roster
  return Object.entries(word.indices).some(([name, index]) => index > (indices[name] ?? 0)) ? question(roster) : undefined
}
