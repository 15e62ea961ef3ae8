/**
 * `Peers` for a sharded cluster. Each group has its own members, but all processes connect to each other, because
 * shards migrate between groups.
 *
 * In a sharded cluster, the members of all groups are connected. A server learns of its removal through a control
 * message. It stops its replica of that group, and exits after its last group has removed it.
 */
import type { ServerId } from "../../raft/Server.ts"
import type { Address } from "../../wire/Address.ts"
import { addressInUse, placeOf, serverNameOf } from "../../wire/ServerAddresses.ts"
import type { GroupMembership } from "../GroupMembership.ts"
import { Beginning, latestDisks } from "./Peers.ts"
import type { PeerDirectory, Caller, Point, Refusal } from "./Peers.ts"

export class ShardedPeers implements PeerDirectory {
  readonly point = Beginning
  readonly voters = undefined
  readonly #id: ServerId
  readonly #membership: GroupMembership
  readonly #addresses: ReadonlyMap<ServerId, Address>
  readonly #overrideAddresses: boolean
  /** Whether the server has joined the cluster. Until then it waits for a peer to connect. */
  #hasJoined: boolean
  readonly #callers = new Map<ServerId, Caller>()

  /** `addresses`: the addresses in the cluster file. */
  constructor(
    id: ServerId,
    membership: GroupMembership,
    addresses: ReadonlyMap<ServerId, Address>,
    waitsToJoin: boolean,
    overrideAddresses: boolean = false
  ) {
    this.#id = id
    this.#membership = membership
    this.#addresses = addresses
    this.#overrideAddresses = overrideAddresses
    this.#hasJoined = !waitsToJoin
  }

  /**
   * A peer that is not blank is admitted: it may know of members that this server does not, or else learns of its
   * removal.
   */
  refusal(id: ServerId, _: Point, blank: boolean): Refusal | undefined {
    return !blank || this.#membership.members.has(id)
      ? undefined
      : { reason: `${JSON.stringify(id)} is not a member of this cluster` }
  }

  called(id: ServerId, caller: Caller): void {
    this.#hasJoined = true
    this.#callers.set(id, caller)
  }

  left(id: ServerId): void {
    this.#callers.delete(id)
  }

  dialled(): ReadonlyMap<ServerId, Address> {
    if (!this.#hasJoined && !this.#membership.hasByLog(this.#id)) return new Map()
    // The members may still include this server under the id of its previous disk.
    const others = [...this.#membership.members, ...this.#callers.keys()].filter((j) =>
      serverNameOf(j) !== serverNameOf(this.#id)
    )
    return latestDisks(this.#id, others, (j) => this.#addressOf(j))
  }

  #addressOf(j: ServerId): Address | undefined {
    const inLog = placeOf(this.#membership.placeOf(j) ?? "")?.peers
    return addressInUse(inLog, this.#addresses.get(serverNameOf(j)), this.#overrideAddresses)
      ?? this.#callers.get(j)?.address
  }
}
