/**
 * Server discovery. A client knows the servers that it was given and those of the latest configuration that it has
 * seen. The client can therefore follow a cluster to new servers, as long as one known server is still reachable.
 */
import type { ServerId } from "../raft/Server.ts"
import { addressOf, textOf } from "../wire/Address.ts"
import type { Address } from "../wire/Address.ts"
import { serverNameOf } from "../wire/ServerAddresses.ts"

/** A server, and where it answers clients, as HOST:PORT. */
export type Located = readonly [id: ServerId, at: string]

interface Known<Link> {
  readonly at: string
  readonly link: Link
  readonly isForGood: boolean
}

export class KnownServers<Link extends { readonly fails: boolean }> {
  /** Their names: ids, or addresses where the client was given these. */
  readonly names: Array<ServerId> = []
  readonly #known = new Map<ServerId, Known<Link>>()
  readonly #connect: (address: Address, id: ServerId | undefined) => Link
  readonly #hasIds: boolean
  /** Of the latest configuration. */
  #index = 0

  /**
   * `areForGood`: who was given stays known, whatever the cluster says. `connect` gets the server's id, too, if it is known.
   */
  constructor(given: ReadonlyMap<ServerId, Address>, areForGood: boolean, connect: (address: Address, id: ServerId | undefined) => Link) {
    this.#connect = connect
    this.#hasIds = [...given.keys()].every((name) => addressOf(name) === undefined)
    for (const [name, address] of given) this.#add(name, address, this.#hasIds ? name : undefined, areForGood)
  }

  linkOf(name: ServerId): Link | undefined {
    return this.#known.get(name)?.link
  }

  /**
   * The name of a server that somebody speaks of. It is asked where the client was told to, since the address that servers have for it
   * may be one that the client can't reach; but if nobody answers there, it may have moved.
   */
  named([id, at = ""]: readonly [id: ServerId, at?: string | undefined]): ServerId | null {
    const there = this.names.find((name) => this.#known.get(name)!.at === at)
    if (there !== undefined) return there
    const known = [id, serverNameOf(id)].find((name) => this.#known.has(name))
    const address = addressOf(at)
    if (address === undefined || (known !== undefined && !this.linkOf(known)!.fails)) return known ?? null
    return this.#add(this.#hasIds && !this.#known.has(id) ? id : at, address, id, false)
  }

  /** Hears of configuration `index`: who isn't in it is forgotten. */
  learn(index: number, servers: ReadonlyArray<Located>): void {
    if (index < this.#index) return
    this.#index = index
    const named = servers.map((server) => this.named(server))
    for (const [name, { isForGood }] of this.#known) {
      if (isForGood || named.includes(name)) continue
      this.#known.delete(name)
      this.names.splice(this.names.indexOf(name), 1)
    }
  }

  #add(name: ServerId, address: Address, id: ServerId | undefined, isForGood: boolean): ServerId {
    this.names.push(name)
    this.#known.set(name, { at: textOf(address), link: this.#connect(address, id), isForGood })
    return name
  }
}
