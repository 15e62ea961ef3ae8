/**
 * The vocabulary of the labs' key-value suites, on a world of real replicas and clerks (check/runs/simulation/replicas): clients, the
 * history of all that they saw, and claims that are watched. Every property is checked after every step; a run ends
 * with the verdict on the history, which must be definite (W-2).
 */
import * as Effect from "effect/Effect"
import { toPieces } from "../../../src/kv/Encoding.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import type { Configuration } from "../../../src/shell/Configuration.ts"
import { Choices, departures } from "../simulation/replicas/Choices.ts"
import type { Conditions } from "../simulation/replicas/Network.ts"
import { World } from "../simulation/replicas/World.ts"
import { Chance } from "../simulation/rules/Chance.ts"
import { LabClients, telling } from "./LabClients.ts"
import type { Client } from "./LabClients.ts"
import { usualConfiguration } from "./Lab.ts"
import type { Lab, Options } from "./Lab.ts"

/** labrpc's unreliable network, which also repeats messages and lets them overtake each other (W-9). */
export const unreliable: Conditions = {
  delay: [0, 26],
  slowPercent: 5,
  slowest: 200,
  lossPercent: 10,
  repeatPercent: 5
}

/** On average one in so many choices of the scheduler is another than the usual one. */
const departsEvery = 100

/** What a world has of its seed. */
export const chanceOf = (seed: number) => ({
  chance: new Chance(seed),
  choices: new Choices(departures(new Chance(seed, 1), departsEvery))
})

const sizeOf = (pieces: ReadonlyArray<string>): number =>
  pieces.reduce((sum, piece) => sum + Buffer.byteLength(piece), 0)

export interface ServiceOptions {
  /** How many milliseconds each server's wall clock is ahead. */
  readonly skews?: ReadonlyArray<number>
  /** Servers that are up, and take part once a story lets them. */
  readonly joining?: ReadonlyArray<ServerId>
}

export class Service extends LabClients<World> {
  readonly configuration: Configuration
  readonly #watched: Map<string, (stepped: ServerId) => boolean>
  readonly #logSizes = new WeakMap<object, number>()

  constructor(configuration: Configuration, seed: number, { joining = [], skews = [] }: ServiceOptions = {}) {
    const watched = new Map<string, (stepped: ServerId) => boolean>()
    const events = new Set<string>()
    const world: World = new World({
      ...chanceOf(seed),
      configuration,
      joining,
      skews,
      count: (event) => events.add(event),
      onStep: ({ taken: { server } }) => {
        for (const [claim, holds] of watched) if (!holds(server)) world.observed.violate(claim)
      }
    })
    super(world, events)
    this.configuration = configuration
    this.#watched = watched
  }

  get ids(): ReadonlyArray<ServerId> {
    return this.world.ids
  }

  /** Asserts it of the server that has taken a step, after every step from now on. */
  watch(claim: string, holds: (stepped: ServerId) => boolean): void {
    this.#watched.set(claim, holds)
  }

  // Servers.

  /** The server after `id`, or the `nth` after it, in a ring. */
  after(id: ServerId, nth = 1): ServerId {
    return this.ids[(this.ids.indexOf(id) + nth) % this.ids.length]!
  }

  /** Cuts servers into groups that hear nothing of each other; clients reach all of them. */
  divide(...groups: ReadonlyArray<ReadonlyArray<ServerId>>): void {
    this.world.tell("", `divided: ${groups.map((group) => group.join(" ")).join(" | ")}`)
    this.world.network.heal()
    for (const a of this.ids) {
      for (const b of this.ids) {
        if (a < b && !groups.some((group) => group.includes(a) && group.includes(b))) this.world.cut(a, b)
      }
    }
    if (this.ids.some((id) => !this.world.network.connects(id, this.after(id)))) this.world.happens("partitions")
  }

  /** Clients of one part don't reach the servers of another. */
  keepFrom(clients: ReadonlyArray<Client>, servers: ReadonlyArray<ServerId>): void {
    for (const { address } of clients) for (const id of servers) this.world.cut(address, id)
  }

  heal(): void {
    this.world.tell("", "healed")
    this.world.network.heal()
  }

  crash(...ids: ReadonlyArray<ServerId>): void {
    for (const id of ids) this.world.crash(id)
  }

  start(...ids: ReadonlyArray<ServerId>): void {
    for (const id of ids) this.world.start(id)
  }

  /** Waits until all servers have applied all that is decided. */
  readonly settled: Effect.Effect<void> = Effect.suspend(() =>
    this.world.until(() => {
      const decided = Math.max(...this.ids.map((id) => this.world.server(id).commitIndex))
      return this.ids.every((id) => this.world.isUp(id) && this.world.server(id).lastApplied === decided)
    })
  )

  // Sizes, in bytes.

  /** Of what the server has on disk besides its snapshot, as JSON. */
  logBytes(id: ServerId): number {
    const { currentTerm, log, votedFor } = this.world.observed.disks.get(id)!
    const known = this.#logSizes.get(log)
    if (known !== undefined) return known
    const size = Buffer.byteLength(JSON.stringify({ currentTerm, votedFor, log }))
    this.#logSizes.set(log, size)
    return size
  }

  snapshotBytes(id: ServerId): number {
    return sizeOf(this.world.server(id).snapshot.data)
  }

  /** Of the map, the sessions and their answers, as a snapshot would have them. */
  stateBytes(id: ServerId): number {
    return sizeOf(toPieces(this.world.observed.machine(id), 65_536))
  }
}

/** A story told to servers at work and their clients; what it returns was measured. */
export const service = (
  id: string,
  title: string,
  servers: number,
  story: (s: Service) => Effect.fn.Return<string | void, unknown>,
  options: Options & ServiceOptions = {}
): Lab => ({
  id,
  title,
  kind: "replicas",
  run: (seed) => {
    const s = new Service(usualConfiguration(servers, seed, options), seed, options)
    return telling({ id, title }, seed, s, story, (told, limit) => s.world.run(() => told, limit))
  }
})
