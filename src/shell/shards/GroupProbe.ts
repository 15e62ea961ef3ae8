/**
 * Checks that groups run and have room before they are given shards, because a configuration cannot be withdrawn. The
 * probe is an offer from group 0, which does not exist. An offer changes nothing, and every version replies to it with
 * whether the server leads its group.
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../raft/Server.ts"
import { change } from "../../shards/Configs.ts"
import type { Config, Wish, GroupId, Shard } from "../../shards/Configs.ts"
import { lackOfRoom, unmeasuredShards } from "./Capacity.ts"
import type { Outcome } from "./ControllerRequests.ts"
import { encodeShardMessage } from "./ShardMessages.ts"
import type { ShardMessage } from "./ShardMessages.ts"

export const prober: GroupId = 0

/** The groups have two seconds to reply. */
const intervalMs = 50
const maxAttempts = 40

/** The caller retries on `notDone`, which gives a starting group time to come up. */
export type Objection = Extract<Outcome, { readonly type: "notDone" | "refused" }>

type Reply = Extract<ShardMessage, { readonly type: "opinion" }>

/** The latest reply of each group's leader. */
type Replies = Map<GroupId, Reply>

/** The groups that join or gain a shard in configuration `next`. */
export const receiversOf = (config: Config, next: Config): ReadonlyArray<GroupId> => {
  const gains = (g: GroupId): boolean => next.holder.some((holder, n) => holder === g && config.holder[n] !== g)
  return next.groups.filter((g) => !config.groups.includes(g) || gains(g))
}

const downText = (groups: ReadonlyArray<GroupId>): string =>
  `no leader of group ${groups.join(", ")} responds, so the groups that send it shards could migrate nothing: `
  + "start its servers first (--force overrides this check). "
  + "Servers that have started empty under names that were used before are refused: give them new names"

const unmeasuredText = (shards: ReadonlyArray<Shard>): string =>
  `no running group has shard ${shards.join(", ")}, so the room that it needs is unknown: `
  + "start the group that has it first (--force overrides this check)"

export class GroupProbe {
  readonly #groups: ReadonlyMap<GroupId, ReadonlyArray<ServerId>>
  readonly #send: (dest: ServerId, text: string) => void
  /** For each check in progress, the replies since it began. */
  readonly #checks = new Set<Replies>()

  constructor(groups: ReadonlyMap<GroupId, ReadonlyArray<ServerId>>, send: (dest: ServerId, text: string) => void) {
    this.#groups = groups
    this.#send = send
  }

  hear(reply: Reply): void {
    if (reply.opinion.type === "notLeader") return
    for (const replies of this.#checks) replies.set(reply.to, reply)
  }

  /** Why a group cannot take the shards that the request gives it; `undefined` if all can, or the request is invalid. */
  objection(config: Config, request: Wish): Effect.Effect<Objection | undefined> {
    return Effect.suspend(() => {
      const next = change(config, request)
      if (next === undefined) return Effect.undefined
      const replies: Replies = new Map()
      this.#checks.add(replies)
      return Effect.ensuring(this.#check(config, next, replies), Effect.sync(() => this.#checks.delete(replies)))
    })
  }

  #check(config: Config, next: Config, replies: Replies): Effect.Effect<Objection | undefined> {
    return Effect.gen({ self: this }, function*() {
      // The controller refuses a group that the cluster file lacks.
      const receivers = receiversOf(config, next).filter((g) => this.#groups.has(g))
      for (let attempts = 0;; attempts++) {
        const objection = objectionOf(config, next, receivers, replies)
        if (objection?.type !== "notDone" || attempts === maxAttempts) return objection
        for (const [to, servers] of this.#groups) {
          const offer = encodeShardMessage({ type: "offer", from: prober, to, arrival: { shard: 1, num: 0 }, copy: 0 })
          for (const server of servers) this.#send(server, offer)
        }
        yield* Effect.sleep(intervalMs)
      }
    })
  }
}

const objectionOf = (
  config: Config,
  next: Config,
  receivers: ReadonlyArray<GroupId>,
  replies: Replies
): Objection | undefined => {
  const down = receivers.filter((g) => !replies.has(g))
  if (down.length > 0) return { type: "notDone", reason: downText(down) }
  for (const { opinion } of receivers.map((g) => replies.get(g)!))
    if (opinion.type === "notYet" && opinion.refusal !== undefined) return { type: "notDone", reason: opinion.refusal }
  const loads = new Map([...replies].flatMap(([g, { load }]) => load === undefined ? [] : [[g, load] as const]))
  const lack = receivers.map((g) => lackOfRoom(next, g, loads)).find((reason) => reason !== undefined)
  if (lack !== undefined) return { type: "refused", reason: lack }
  const unmeasured = receivers.flatMap((g) => unmeasuredShards(config, next, g, loads))
  return unmeasured.length > 0 ? { type: "notDone", reason: unmeasuredText(unmeasured) } : undefined
}
