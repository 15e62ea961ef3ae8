/**
 * Checks that groups run before they are given shards: a shard that migrates to a stopped group is unavailable until
 * that group starts. The probe is an offer from group 0, which does not exist. An offer changes nothing, and every
 * version replies to it with whether the server leads its group.
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../raft/Server.ts"
import { change } from "../../shards/Configs.ts"
import type { Config, GroupId, ConfigChange } from "../../shards/Configs.ts"
import { encodeShardMessage } from "./ShardMessages.ts"
import type { ShardMessage } from "./ShardMessages.ts"

export const prober: GroupId = 0

const intervalMs = 50
const maxAttempts = 40

/** The groups that join or gain a shard by this request; none if the controller will refuse it. */
export const receiversOf = (config: Config, request: ConfigChange): ReadonlyArray<GroupId> => {
  const next = change(config, request)
  const gains = (g: GroupId): boolean => next!.holder.some((holder, n) => holder === g && config.holder[n] !== g)
  return next?.groups.filter((g) => !config.groups.includes(g) || gains(g)) ?? []
}

export class GroupProbe {
  readonly #serversOf: (group: GroupId) => ReadonlyArray<ServerId>
  readonly #send: (dest: ServerId, text: string) => void
  /** The number of replies from each group's leader so far. */
  readonly #replies = new Map<GroupId, number>()
  /** The reason why each group's leader accepts no shard, if its latest reply gave one. */
  readonly #refusals = new Map<GroupId, string | undefined>()

  constructor(
    serversOf: (group: GroupId) => ReadonlyArray<ServerId>,
    send: (dest: ServerId, text: string) => void
  ) {
    this.#serversOf = serversOf
    this.#send = send
  }

  hear({ opinion, to }: Extract<ShardMessage, { readonly type: "opinion" }>): void {
    if (opinion.type === "notLeader") return
    this.#replies.set(to, (this.#replies.get(to) ?? 0) + 1)
    this.#refusals.set(to, opinion.type === "notYet" ? opinion.refusal : undefined)
  }

  /** Why one of `groups` cannot take shards; `undefined` if all can. */
  objection(groups: ReadonlyArray<GroupId>): Effect.Effect<string | undefined> {
    return Effect.map(this.#leaderless(groups), (down) =>
      down.length === 0
        ? groups.map((g) => this.#refusals.get(g)).find((refusal) => refusal !== undefined)
        : `no leader of group ${down.join(", ")} responds, so shards that move there `
          + "would be unavailable: start its servers first (--force overrides this check). "
          + "Servers that have started empty under names that were used before are refused: give them new names")
  }

  /** The groups from which no leader replies within two seconds. */
  #leaderless(groups: ReadonlyArray<GroupId>): Effect.Effect<ReadonlyArray<GroupId>> {
    return Effect.gen({ self: this }, function*() {
      const before = new Map(this.#replies)
      let silent = groups
      for (let n = 0; n < maxAttempts && silent.length > 0; n++) {
        for (const to of silent) {
          const offer = encodeShardMessage({ type: "offer", from: prober, to, arrival: { shard: 1, num: 0 }, copy: 0 })
          for (const server of this.#serversOf(to)) this.#send(server, offer)
        }
        yield* Effect.sleep(intervalMs)
        silent = silent.filter((g) => this.#replies.get(g) === before.get(g))
      }
      return silent
    })
  }
}
