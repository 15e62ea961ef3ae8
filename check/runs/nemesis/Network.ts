/** The network between servers: a link for each direction of each pair, all of which can go wrong. */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../src/raft/Server.ts"
import { Random } from "../../tools/support/Random.ts"
import { fine, Link, noToll } from "./Proxy.ts"
import type { Conditions, LinkOptions, Toll } from "./Proxy.ts"

/** One direction between two servers. */
export interface Way {
  readonly from: ServerId
  readonly to: ServerId
}

interface Wire extends Way {
  readonly link: Link
}

export class Network {
  readonly #wires: ReadonlyArray<Wire>

  constructor(wires: ReadonlyArray<Wire>) {
    this.#wires = wires
  }

  link(from: ServerId, to: ServerId): Link {
    return this.#wires.find((wire) => wire.from === from && wire.to === to)!.link
  }

  /** Where `from` finds `to`. */
  port(from: ServerId, to: ServerId): number {
    return this.link(from, to).port
  }

  /** All that goes this way or that; the others are as they were. */
  make(conditions: Partial<Conditions>, which: (way: Way) => boolean = () => true): void {
    for (const wire of this.#wires) if (which(wire)) wire.link.conditions = { ...fine, ...conditions }
  }

  heal(): void {
    this.make(fine)
  }

  /** What has happened so far. */
  toll(): Toll {
    const sum = noToll()
    for (const { link } of this.#wires) for (const name of Object.keys(sum) as Array<keyof Toll>) sum[name] += link.toll[name]
    return sum
  }
}

/** A link from each server to each other one's port, until the scope is closed. */
export const network = (ports: ReadonlyMap<ServerId, number>, random: Random, options: LinkOptions = {}) =>
  Effect.acquireRelease(
    Effect.promise(async () => {
      const wires: Array<Wire> = []
      for (const from of ports.keys()) {
        for (const [to, port] of ports) if (to !== from) wires.push({ from, to, link: await Link.open(port, random, options) })
      }
      return { network: new Network(wires), wires }
    }),
    ({ wires }) => Effect.promise(() => Promise.all(wires.map(({ link }) => link.close())))
  ).pipe(Effect.map(({ network }) => network))

/**
 * The same where a server has one address for all others: a door for each port, through which a connection comes to the
 * link of whoever has opened it. `callerOf` tells by what it has sent; until then nothing holds it.
 */
export const doors = (ports: ReadonlyMap<ServerId, number>, network: Network, callerOf: (bytes: Buffer) => ServerId | undefined) =>
  Effect.acquireRelease(
    Effect.promise(async () => {
      const links = new Map<ServerId, Link>()
      for (const [to, port] of ports) {
        const wireOf = (bytes: Buffer) => {
          const from = callerOf(bytes)
          return from === undefined || from === to ? undefined : network.link(from, to)
        }
        links.set(to, await Link.open(port, new Random(), { hasFrames: false, wireOf }))
      }
      return links
    }),
    (links) => Effect.promise(() => Promise.all([...links.values()].map((link) => link.close())))
  )
