/**
 * The cluster members known to this server: the peers that it dials, and the peers that may dial it.
 *
 * A server dials the members of its active configuration and of the latest committed one. It takes their addresses from
 * those configurations, or else from the cluster file. A new member is therefore dialled at once, and a removed member
 * is disconnected when its removal commits.
 *
 * A server accepts a non-member whose configuration is later than its own committed one, because the accepting server
 * may be behind. Replies go to the address that the non-member announces. Any other non-member is refused, and learns
 * the index of its removal. That server then exits.
 */
import * as Latch from "effect/Latch"
import type * as Effect from "effect/Effect"
import { Configuration, Members } from "../../raft/Server.ts"
import type { Index, ServerId, Term } from "../../raft/Server.ts"
import { textOf } from "../../wire/Address.ts"
import type { Address } from "../../wire/Address.ts"
import { addressInUse, diskOf, placeOf, serverNameOf } from "../../wire/ServerAddresses.ts"
import type { Participants } from "../identity/IdentityService.ts"
import { isChanged } from "../membershipChange.ts"

/** The log position of a configuration. */
export interface Point {
  readonly term: Term
  readonly index: Index
}

/** The position of the initial configuration, which is in no log. */
export const Beginning: Point = { term: 0, index: 0 }

/**
 * Compares positions as Raft compares logs (5.4.1). If `b` is committed, an earlier `a` is superseded, or was never
 * committed.
 */
export const isLater = (a: Point, b: Point): boolean => a.term > b.term || (a.term === b.term && a.index > b.index)

/**
 * A server whose disk waits for admission has no log, and learns the voters only from its peers' hellos. The voters may
 * change meanwhile, so that server closes a connection this long after such a hello, and the peer sends a new one.
 */
export const votersLifetimeMs = 5000

/** The refusal of a peer's connection. */
export interface Refusal {
  /** One line of text. */
  readonly reason: string
  /** The position of a committed configuration from which the peer was removed. */
  readonly removed?: Point
}

/** The data that a peer reports about itself when it connects. */
export interface Caller {
  readonly point: Point
  /** The peer's address, if it reports one. */
  readonly address?: Address
}

export interface ConfigurationAt {
  readonly configuration: Configuration
  readonly point: Point
}

/** The transport's view of the cluster's membership. */
export interface PeerDirectory {
  /** The position of the configuration in force; `Beginning` in a sharded cluster, where each group has its own. */
  readonly point: Point
  /** The voters; `undefined` while the configuration is the initial one. */
  readonly voters: Participants["voters"] | undefined
  /** The refusal for a server that connects with this data; `undefined` if the server may be admitted. */
  readonly refusal: (id: ServerId, point: Point, blank: boolean) => Refusal | undefined
  /** Records a peer whose connection was admitted. */
  readonly called: (id: ServerId, caller: Caller) => void
  readonly left: (id: ServerId) => void
  /** The peers to dial, with their addresses. */
  readonly dialled: () => ReadonlyMap<ServerId, Address>
}

/**
 * The addresses of `ids`, without the server itself. The id of a replaced disk is omitted, because no server replies to
 * it any more.
 */
export const latestDisks = (
  own: ServerId,
  ids: Iterable<ServerId>,
  addressOf: (id: ServerId) => Address | undefined
): ReadonlyMap<ServerId, Address> => {
  const found = new Map<string, readonly [ServerId, Address]>()
  for (const j of new Set([...ids, own])) {
    const address = addressOf(j)
    if (address === undefined) continue
    const at = `${serverNameOf(j)} ${textOf(address)}`
    if (diskOf(j) >= diskOf(found.get(at)?.[0] ?? j)) found.set(at, [j, address])
  }
  return new Map([...found.values()].filter(([j]) => j !== own))
}

export class Peers implements PeerDirectory {
  readonly #id: ServerId
  readonly #addresses: ReadonlyMap<ServerId, Address>
  readonly #overrideAddresses: boolean
  #inForce: ConfigurationAt
  #committed: ConfigurationAt
  /** The peers that are connected to this server. */
  readonly #callers = new Map<ServerId, Caller>()
  /**
   * Whether the server is an initial member, or a peer has admitted it. Until then it ignores reports of its removal: a
   * server that waits to be added again already knows of that.
   */
  #isAdmitted: boolean
  #removedAt: Point | undefined
  readonly #removed = Latch.makeUnsafe(false)

  /** `founders`: none for a server that waits to be added. `addresses`: their addresses. */
  constructor(
    id: ServerId,
    founders: ReadonlyArray<ServerId>,
    addresses: ReadonlyMap<ServerId, Address>,
    overrideAddresses: boolean = false
  ) {
    this.#id = id
    this.#isAdmitted = founders.length > 0
    this.#addresses = addresses
    this.#overrideAddresses = overrideAddresses
    this.#inForce = this.#committed = { configuration: Configuration([founders], []), point: Beginning }
  }

  get point(): Point {
    return this.#inForce.point
  }

  get voters(): Participants["voters"] | undefined {
    return isChanged(this.#inForce.configuration) ? this.#inForce.configuration.voters : undefined
  }

  /** Waits until a peer has reported this server's removal, and no later configuration is known. */
  get removed(): Effect.Effect<void> {
    return this.#removed.await
  }

  goBy(configuration: Configuration, point: Point, committed: boolean): void {
    this.#inForce = { configuration, point }
    if (committed) this.#committed = this.#inForce
    this.#updateRemoved()
  }

  refusal(id: ServerId, point: Point, blank: boolean): Refusal | undefined {
    const { configuration, point: committedAt } = this.#committed
    // A peer that knows a later configuration may be a member of it (6).
    if (
      [configuration, this.#inForce.configuration].some((known) => Members(known).includes(id))
      || isLater(point, committedAt)
    ) return undefined
    return blank || !isChanged(configuration)
      ? { reason: `${JSON.stringify(id)} is not a member of this cluster` }
      : { reason: `${id} was removed from this cluster at or before index ${committedAt.index}`, removed: committedAt }
  }

  called(id: ServerId, caller: Caller): void {
    this.#callers.set(id, caller)
    this.#updateRemoved()
  }

  left(id: ServerId): void {
    this.#callers.delete(id)
  }

  /** Records that a peer has admitted this server. */
  wasWelcome(): void {
    this.#isAdmitted = true
  }

  /** Records that a peer has refused this server, because the committed configuration at `at` excludes it. */
  wasRemoved(at: Point): void {
    if (this.#isAdmitted) this.#removedAt = at
    this.#updateRemoved()
  }

  /**
   * A later configuration overrides a removal: a server that was added again may meet a peer that does not know it yet.
   */
  #updateRemoved(): void {
    const at = this.#removedAt
    const isRemoved = at !== undefined && ![this, ...this.#callers.values()].some(({ point }) => isLater(point, at))
    if (isRemoved) this.#removed.openUnsafe()
    else this.#removed.closeUnsafe()
  }

  /** All members, and every connected peer, because it waits for replies. */
  dialled(): ReadonlyMap<ServerId, Address> {
    const ids = [this.#inForce, this.#committed].flatMap(({ configuration }) => Members(configuration))
    return latestDisks(this.#id, [...ids, ...this.#callers.keys()], (j) => this.#addressOf(j))
  }

  #addressOf(j: ServerId): Address | undefined {
    const place = this.#inForce.configuration.places?.[j] ?? this.#committed.configuration.places?.[j]
    return addressInUse(placeOf(place ?? "")?.peers, this.#addresses.get(serverNameOf(j)), this.#overrideAddresses)
      ?? this.#callers.get(j)?.address
  }
}
