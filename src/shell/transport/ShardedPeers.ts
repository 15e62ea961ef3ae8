/**
 * `Peers` for a sharded cluster. Each group has its own members, but all processes connect to each other, because
 * shards migrate between groups.
 */
import type { ServerId } from "../../raft/Server.ts"
import type { Address } from "../../wire/Address.ts"
import { placeOf, serverNameOf } from "../../wire/ServerAddresses.ts"
import type { GroupMembership } from "../GroupMembership.ts"
import { Beginning, latestDisks } from "./Peers.ts"
import type { PeerDirectory, Caller, Point, Refusal } from "./Peers.ts"

export class ShardedPeers implements PeerDirectory {
  readonly point = Beginning
  readonly voters = undefined
  readonly #id: ServerId
  readonly #roster: GroupMembership
  readonly #addresses: ReadonlyMap<ServerId, Address>
  /** It has to do with the cluster; else it waits to be called. */
  #isIn: boolean
  readonly #callers = new Map<ServerId, Caller>()

  /** `addresses`: where the servers are that the cluster file has. */
  constructor(id: ServerId, roster: GroupMembership, addresses: ReadonlyMap<ServerId, Address>, waits: boolean) {
    this.#id = id
    this.#roster = roster
    this.#addresses = addresses
    this.#isIn = !waits
  }

  /** Who had a part in the cluster may know of members that this server hasn't heard of; or hears that it is out. */
  refusal(id: ServerId, _: Point, blank: boolean): Refusal | undefined {
    return !blank || this.#roster.members.has(id) ? undefined : { reason: `${JSON.stringify(id)} isn't a server of this cluster` }
  }

  called(id: ServerId, caller: Caller): void {
    this.#isIn = true
    this.#callers.set(id, caller)
  }

  left(id: ServerId): void {
    this.#callers.delete(id)
  }

  dialled(): ReadonlyMap<ServerId, Address> {
    if (!this.#isIn && !this.#roster.hasByLog(this.#id)) return new Map()
    // (With its last disk this server may still be named where it is.)
    const others = [...this.#roster.members, ...this.#callers.keys()].filter((j) => serverNameOf(j) !== serverNameOf(this.#id))
    return latestDisks(this.#id, others, (j) => this.#addressOf(j))
  }

  #addressOf(j: ServerId): Address | undefined {
    return placeOf(this.#roster.placeOf(j) ?? "")?.peers ?? this.#addresses.get(serverNameOf(j)) ?? this.#callers.get(j)?.address
  }
}
