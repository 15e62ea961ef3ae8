/**
 * Server discovery. A client knows the servers that it was given and those of the latest configuration that it has
 * seen. The client can therefore follow a cluster to new servers, as long as one known server is still reachable.
 */
import type { ServerId } from "../raft/Server.ts"
import { addressOf, textOf } from "../wire/Address.ts"
import type { Address } from "../wire/Address.ts"
import { serverNameOf } from "../wire/ServerAddresses.ts"

/** A server, and its client address as HOST:PORT. */
export type Located = readonly [id: ServerId, at: string]

interface Known<Link> {
  readonly at: string
  readonly link: Link
  readonly isPermanent: boolean
}

export class KnownServers<Link extends { readonly fails: boolean }> {
  /** The servers' names: ids, or addresses if the client was given addresses. */
  readonly names: Array<ServerId> = []
  readonly #known = new Map<ServerId, Known<Link>>()
  readonly #connect: (address: Address, id: ServerId | undefined) => Link
  readonly #hasIds: boolean
  /** The log index of the latest configuration. */
  #index = 0

  /**
   * `arePermanent`: the given servers stay known, whatever the cluster's configuration says. `connect` also gets the
   * server's id, if that is known.
   */
  constructor(
    given: ReadonlyMap<ServerId, Address>,
    arePermanent: boolean,
    connect: (address: Address, id: ServerId | undefined) => Link
  ) {
    this.#connect = connect
    this.#hasIds = [...given.keys()].every((name) => addressOf(name) === undefined)
    for (const [name, address] of given) this.#add(name, address, this.#hasIds ? name : undefined, arePermanent)
  }

  linkOf(name: ServerId): Link | undefined {
    return this.#known.get(name)?.link
  }

  /**
   * The name of a server that a reply mentions. The client prefers the address that it was given, because the address
   * that the servers advertise may be unreachable for it. If that connection fails, the server may have moved.
   */
  named([id, at = ""]: readonly [id: ServerId, at?: string | undefined]): ServerId | null {
    const atAddress = this.names.find((name) => this.#known.get(name)!.at === at)
    if (atAddress !== undefined) return atAddress
    const known = [id, serverNameOf(id)].find((name) => this.#known.has(name))
    const address = addressOf(at)
    if (address === undefined || (known !== undefined && !this.linkOf(known)!.fails)) return known ?? null
    return this.#add(this.#hasIds && !this.#known.has(id) ? id : at, address, id, false)
  }

  /** Applies configuration `index`, and forgets the servers that are not in it. */
  learn(index: number, servers: ReadonlyArray<Located>): void {
    if (index < this.#index) return
    this.#index = index
    const named = servers.map((server) => this.named(server))
    for (const [name, { isPermanent }] of this.#known) {
      if (isPermanent || named.includes(name)) continue
      this.#known.delete(name)
      this.names.splice(this.names.indexOf(name), 1)
    }
  }

  #add(name: ServerId, address: Address, id: ServerId | undefined, isPermanent: boolean): ServerId {
    this.names.push(name)
    this.#known.set(name, { at: textOf(address), link: this.#connect(address, id), isPermanent })
    return name
  }
}
