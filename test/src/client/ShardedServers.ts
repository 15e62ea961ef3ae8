/**
 * Fake groups of a sharded cluster, as clients see them. The test sets the leaders, the owner of each shard, the
 * migrations in flight and the dead servers. Each shard is a state machine of src/kv/Sessions.ts, and migrates with its
 * sessions.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type { InternalReadMode } from "../../../src/client/ReadMode.ts"
import { kindOf } from "../../../src/client/ReadMode.ts"
import { reserved, overdue } from "../../../src/client/Servers.ts"
import type { Answer, Values } from "../../../src/client/Servers.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { Shard } from "../../../src/shards/Configs.ts"
import { InitShard, Serve } from "../../../src/shards/Group.ts"
import type { Content, Group } from "../../../src/shards/Group.ts"
import type { TransactionRequest, Vote } from "../../../src/shards/Intents.ts"
import { ServeTransaction } from "../../../src/shards/Machine.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import { Read } from "../../../src/shards/Access.ts"
import type { Obstacle } from "../../../src/shards/Access.ts"
import { get, tableOf } from "../../../src/kv/Table.ts"

const obstructed = ({ status }: Obstacle): Answer<never> =>
  status === "LOCKED" ? { type: "busy", locked: true } : reserved

export interface ShardAttempt {
  readonly at: number
  readonly server: ServerId
  readonly shard: Shard | undefined
  readonly request: Request
  readonly said: Answer["type"]
}

export class ShardedServers {
  /** Those that a client knows at first; answers name the others. */
  ids: Array<ServerId> = ["s1", "s2", "s3", "s4", "s5", "s6"]
  /** By group, from 0; the leader comes first. */
  readonly groups: ReadonlyArray<Array<ServerId>> = [["s1", "s2", "s3"], ["s4", "s5", "s6"]]
  /** By shard, from 1: its group; -1: none. */
  readonly holder: Array<number>
  /** Shards that their groups haven't got yet, and which group had them. */
  readonly underWay = new Map<Shard, number>()
  /** They say nothing, for ever. */
  readonly dead = new Set<ServerId>()
  readonly attempts: Array<ShardAttempt> = []
  /** So many commands more are decided, and their replies lost. */
  lost = 0
  /** Milliseconds until a server answers. */
  latency = (): number => 2
  /** Milliseconds from an entry's effect to its reply. */
  replyLatency = (): number => 0
  /** The requests that have reached a log, by their types. */
  readonly entries: Array<string> = []
  /** Whether they say what keys have without an entry of the log. */
  looks = false
  /** All shards, as one group would have them. */
  #all: Group
  readonly #shards: number
  #told = false

  constructor(shards = 4) {
    this.#shards = shards
    this.holder = Array.from({ length: shards }, (_, n) => n % 2)
    const every = this.holder.map((_, n) => n + 1)
    this.#all = {
      config: { num: 1, groups: [1], holder: every.map(() => 1) },
      shards: tableOf(every.map((s) => [s, InitShard] as const)),
      arriving: tableOf([]),
      leaving: []
    }
  }

  /** As clients over the network learn it: from the first answer. */
  shardOf(key: string): Shard | undefined {
    return this.#told ? shardOf(key, this.#shards) : undefined
  }

  /** Hands the shard to a group, where it arrives after so many milliseconds. */
  move(shard: Shard, group: number, milliseconds: number): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.underWay.set(shard, this.holder[shard - 1]!)
      this.holder[shard - 1] = group
      return Effect.andThen(Effect.sleep(milliseconds), Effect.sync(() => void this.underWay.delete(shard)))
    })
  }

  ask(server: ServerId, request: Request, shard: Shard | undefined): Effect.Effect<Answer> {
    return Effect.gen({ self: this }, function*() {
      const clock = yield* Clock.Clock
      const at = clock.currentTimeMillisUnsafe()
      if (!this.dead.has(server)) yield* Effect.sleep(this.latency())
      const answer = this.dead.has(server)
        ? undefined
        : this.#answer(server, request, shard, clock.currentTimeMillisUnsafe())
      this.attempts.push({ at, server, request, shard, said: answer?.type ?? "unreachable" })
      if (answer?.type === "replied") yield* this.delayed()
      return answer ?? (yield* Effect.never)
    })
  }

  delayed(): Effect.Effect<void> {
    const milliseconds = this.replyLatency()
    return milliseconds === 0 ? Effect.void : Effect.sleep(milliseconds)
  }

  transact(server: ServerId, request: TransactionRequest, shard: Shard): Effect.Effect<Answer<Vote>> {
    return Effect.gen({ self: this }, function*(): Effect.fn.Return<Answer<Vote>> {
      yield* this.dead.has(server) ? Effect.never : Effect.sleep(this.latency())
      const elsewhere = this.#elsewhere(server, shard)
      if (elsewhere !== undefined) return elsewhere
      const { group, reply } = ServeTransaction(this.#all, 1, shard, yield* Clock.currentTimeMillis, request)
      this.#all = group
      this.entries.push(request.type)
      yield* this.delayed()
      return reply.status === "VOTED" ? { type: "replied", reply: reply.vote } : obstructed(reply as Obstacle)
    })
  }

  /** Converts these shards to intents; by default all. */
  convert(shards = this.holder.map((_, n) => n + 1)): void {
    for (const shard of shards) this.#all = ServeTransaction(this.#all, 1, shard, 0, { type: "convert" }).group
  }

  /** What a server says to a look. */
  look(
    server: ServerId,
    keys: ReadonlyArray<string>,
    mode: InternalReadMode = "linearizable",
    shard = shardOf(keys[0]!, this.#shards)
  ): Effect.Effect<Answer<Values>> {
    return Effect.andThen(
      this.dead.has(server) ? Effect.never : Effect.sleep(this.latency()),
      Effect.sync((): Answer<Values> => {
        const elsewhere = this.#elsewhere(server, shard)
        if (elsewhere !== undefined) return elsewhere
        const content = this.content(shard)
        const seen = Read(content, content.kv.time, keys, kindOf(mode))
        if (seen === "overdue") return overdue
        return "status" in seen ? obstructed(seen) : { type: "replied", reply: seen }
      })
    )
  }

  content(shard: Shard): Content {
    return get(this.#all.shards, shard)!
  }

  /** Whom to ask instead; `undefined`: this server can say. */
  #elsewhere(server: ServerId, shard: Shard): Answer<never> | undefined {
    const group = this.groups[this.holder[shard - 1]!]
    if (group === undefined) return { type: "elsewhere", server: null }
    const [leader] = group
    if (!group.includes(server)) return { type: "elsewhere", server: group.at(-1)! }
    const before = this.underWay.get(shard)
    if (before !== undefined) return { type: "elsewhere", server: this.groups[before]!.at(-1)! }
    return server === leader ? undefined : { type: "notLeader", leader: leader! }
  }

  #answer(server: ServerId, request: Request, shard: Shard | undefined, time: number): Answer | undefined {
    if (shard === undefined) {
      this.#told = true
      return { type: "refused", reason: `SHARDED ${this.#shards}` }
    }
    const elsewhere = this.#elsewhere(server, shard)
    if (elsewhere !== undefined) return elsewhere
    const { group: after, says: [reply] } = Serve(this.#all, 1, { time, request, shard })
    this.#all = after
    this.entries.push(request.type)
    if (reply === undefined || reply.status === "WRONG_GROUP") throw new Error(`nobody has shard ${shard}`)
    if (!("session" in reply)) return obstructed(reply)
    if (request.type === "command" && this.lost > 0) {
      this.lost--
      return { type: "unreachable", reason: "the connection is lost" }
    }
    return { type: "replied", reply }
  }
}
