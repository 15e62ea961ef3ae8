/** Every state that each shard has had, as the replicas applied it. The watchers' views are judged against these. */
import * as Table from "../../../../src/kv/Table.ts"
import type { KV } from "../../../../src/kv/Sessions.ts"
import type { Index } from "../../../../src/raft/Server.ts"
import type { GroupId, Shard } from "../../../../src/shards/Configs.ts"
import { serves } from "../../../../src/shards/Group.ts"
import type { Content } from "../../../../src/shards/Group.ts"
import type { GroupState } from "../../../../src/shards/Machine.ts"

/** A state of a shard while a group served it. A cluster without shards counts as shard 1 of group 1. */
export interface ShardState {
  /** The number of restores before the state. */
  readonly era: number
  /** The real time at which the first replica applied it. */
  readonly at: number
  readonly group: GroupId
  readonly content: Content
}

/** What a replica has applied: a group's state, or the store of a cluster without shards. */
export type ReplicaState = GroupState | KV

interface Log {
  readonly era: number
  readonly group: GroupId
  readonly states: Map<Index, { readonly at: number; readonly state: ReplicaState }>
}

export const contentOf = (state: ReplicaState, group: GroupId, shard: Shard): Content | undefined => {
  if (!("config" in state)) return { opened: 0, kv: state }
  return serves(state, group, shard) ? Table.get(state.shards, shard) : undefined
}

export class AppliedStates {
  readonly #all: Array<Log> = []
  readonly #current = new Map<GroupId, Log>()

  /** A later call replaces the state: a group of one server may apply an entry, and lose it in a power cut. */
  add(era: number, group: GroupId, index: Index, state: ReplicaState, now: number): void {
    if (this.#current.get(group)?.era !== era) {
      this.#all.push({ era, group, states: new Map() })
      this.#current.set(group, this.#all.at(-1)!)
    }
    const { states } = this.#current.get(group)!
    states.set(index, { at: states.get(index)?.at ?? now, state })
  }

  /** Another log takes the place of the group's. */
  forget(group: GroupId): void {
    this.#current.delete(group)
  }

  /** The shard's states in their order. Only one group serves a shard in each configuration. */
  of(shard: Shard): ReadonlyArray<ShardState> {
    return this.#all
      .flatMap(({ era, group, states }) =>
        [...states].flatMap(([index, { at, state }]) => {
          const content = contentOf(state, group, shard)
          const config = "config" in state ? state.config.num : 0
          return content === undefined ? [] : [{ era, at, group, content, config, index }]
        })
      )
      .sort((a, b) => a.era - b.era || a.config - b.config || a.index - b.index)
  }
}
