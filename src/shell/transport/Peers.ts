/** The cluster members known to this server: the peers that it dials, and the peers that may dial it. */
import * as Latch from "effect/Latch"
import type * as Effect from "effect/Effect"
import { Configuration, Members } from "../../raft/Server.ts"
import type { Index, ServerId, Term } from "../../raft/Server.ts"
import { textOf } from "../../wire/Address.ts"
import type { Address } from "../../wire/Address.ts"
import { diskOf, placeOf, serverNameOf } from "../../wire/ServerAddresses.ts"
import type { Participants } from "../identity/IdentityService.ts"

/** Where a log has a configuration. */
export interface Point {
  readonly term: Term
  readonly index: Index
}

/** What the cluster began with is in no log. */
export const Beginning: Point = { term: 0, index: 0 }

/** As of logs (5.4.1). If `b` is committed, an earlier `a` is history, or was never committed. */
export const isLater = (a: Point, b: Point): boolean => a.term > b.term || (a.term === b.term && a.index > b.index)

/** Why a peer isn't let in. */
export interface Refusal {
  /** In one line. */
  readonly reason: string
  /** Where a committed configuration is that the peer should know of: it isn't in it any more. */
  readonly removed?: Point
}

/** What a peer that calls says of itself. */
export interface Caller {
  readonly point: Point
  /** Where it is reached, if it says so. */
  readonly address?: Address
}

interface Known {
  readonly configuration: Configuration
  readonly point: Point
}

/** The transport's view of the cluster's membership. */
export interface PeerDirectory {
  /** Where the configuration in force is; of several groups, which each have their own, `Beginning`. */
  readonly point: Point
  /** Who votes, unless that is still as it was at first. */
  readonly voters: Participants["voters"] | undefined
  /** Why a server isn't let in that says this of itself; `undefined`: it may be. */
  readonly refusal: (id: ServerId, point: Point, blank: boolean) => Refusal | undefined
  /** This one has been let in. */
  readonly called: (id: ServerId, caller: Caller) => void
  readonly left: (id: ServerId) => void
  /** Whom to dial, and where. */
  readonly dialled: () => ReadonlyMap<ServerId, Address>
}

/** Where these are, but for the server itself. Where one disk has replaced another, nobody answers for that any more. */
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
  readonly #first: ReadonlyArray<ServerId>
  readonly #addresses: ReadonlyMap<ServerId, Address>
  #inForce: Known
  #members: ReadonlyArray<ServerId>
  #committed: Known
  /** Those that are connected to this server. */
  readonly #callers = new Map<ServerId, Caller>()
  /** Some peer has let it in: until then, a server that waits to be added again hears only what it knows, that it was removed. */
  #isIn: boolean
  #removedAt: Point | undefined
  readonly #removed = Latch.makeUnsafe(false)

  /** `first`: whom the cluster began with, none for a server that waits to be added, and `addresses`: where they are. */
  constructor(id: ServerId, first: ReadonlyArray<ServerId>, addresses: ReadonlyMap<ServerId, Address>) {
    this.#id = id
    this.#first = first
    this.#isIn = first.length > 0
    this.#addresses = addresses
    this.#inForce = this.#committed = { configuration: Configuration([first], []), point: Beginning }
    this.#members = this.#others()
  }

  #others(): ReadonlyArray<ServerId> {
    return Members(this.#inForce.configuration).filter((j) => j !== this.#id)
  }

  get point(): Point {
    return this.#inForce.point
  }

  get voters(): Participants["voters"] | undefined {
    return this.#isFirst(this.#inForce) ? undefined : this.#inForce.configuration.voters
  }

  /** Everyone else in the configuration in force. (Each read asks what their programs understand.) */
  get members(): ReadonlyArray<ServerId> {
    return this.#members
  }

  /** Waits until a peer has said that this server was removed, and nobody knows better. */
  get removed(): Effect.Effect<void> {
    return this.#removed.await
  }

  #isFirst({ configuration: { learners, places, voters }, point }: Known): boolean {
    return point.index === 0
      || (places === undefined && learners.length === 0 && voters.length === 1 && voters[0]!.join() === this.#first.join())
  }

  goBy(configuration: Configuration, point: Point, committed: boolean): void {
    this.#inForce = { configuration, point }
    this.#members = this.#others()
    if (committed) this.#committed = this.#inForce
    this.#judge()
  }

  refusal(id: ServerId, point: Point, blank: boolean): Refusal | undefined {
    const { configuration, point: here } = this.#committed
    // Who knows a later configuration may be in that (6).
    if ([configuration, this.#inForce.configuration].some((known) => Members(known).includes(id)) || isLater(point, here)) return undefined
    return blank || this.#isFirst(this.#committed)
      ? { reason: `${JSON.stringify(id)} isn't a server of this cluster` }
      : { reason: `${id} was removed from this cluster, by index ${here.index}`, removed: here }
  }

  called(id: ServerId, caller: Caller): void {
    this.#callers.set(id, caller)
    this.#judge()
  }

  left(id: ServerId): void {
    this.#callers.delete(id)
  }

  /** A peer has let this server in. */
  wasWelcome(): void {
    this.#isIn = true
  }

  /** A peer has refused this server, since a committed configuration there is without it. */
  wasRemoved(at: Point): void {
    if (this.#isIn) this.#removedAt = at
    this.#judge()
  }

  /** A server that was added again may come upon a peer that hasn't heard of it. */
  #judge(): void {
    const at = this.#removedAt
    const is = at !== undefined && ![this, ...this.#callers.values()].some(({ point }) => isLater(point, at))
    if (is) this.#removed.openUnsafe()
    else this.#removed.closeUnsafe()
  }

  /** All members, and who has called, since it waits for answers. */
  dialled(): ReadonlyMap<ServerId, Address> {
    const ids = [this.#inForce, this.#committed].flatMap(({ configuration }) => Members(configuration))
    return latestDisks(this.#id, [...ids, ...this.#callers.keys()], (j) => this.#addressOf(j))
  }

  #addressOf(j: ServerId): Address | undefined {
    const place = this.#inForce.configuration.places?.[j] ?? this.#committed.configuration.places?.[j]
    return (place === undefined ? undefined : placeOf(place)?.peers) ?? this.#addresses.get(serverNameOf(j)) ?? this.#callers.get(j)?.address
  }
}
