/**
 * The identity handshake of simulated servers. Two server incarnations exchange disk identities before their first
 * message, as src/shell/transport does over sockets. A server without the disk that its peers know is not counted and
 * is refused (src/shell/identity).
 */
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { Acknowledged, Standing } from "../../../../src/shell/identity/IdentityService.ts"
import type { StorageError } from "../../../../src/shell/Storage.ts"
import type { Transport } from "../../../../src/shell/Transport.ts"
import { Acknowledgements } from "../../../../src/shell/transport/Acknowledgements.ts"
import { meet, refusal } from "../../../../src/shell/transport/Handshake.ts"
import { protocolVersion } from "../../../../src/wire/protocolVersion.ts"
import type { Hello } from "../../../../src/shell/transport/Handshake.ts"
import { Beginning, isLater, votersLifetimeMs } from "../../../../src/shell/transport/Peers.ts"
import type { PeerDirectory } from "../../../../src/shell/transport/Peers.ts"
import { addressOf } from "../../../../src/wire/Address.ts"
import { diskOf, placeText, serverNameOf } from "../../../../src/wire/ServerAddresses.ts"
import type { Place } from "../../../../src/wire/ServerAddresses.ts"
import type { Life, Machines, Serving } from "./Machines.ts"

/** A life as the others know it. */
export interface Party<Program> {
  readonly id: ServerId
  readonly machine: ServerId
  readonly life: Life<Program>
  readonly standing: Standing["Service"]
  readonly peers: PeerDirectory
  /** Whom it has called, and when; and who has let it in: those take its messages. */
  readonly called: Map<ServerId, number>
  readonly reaches: Map<ServerId, Party<Program>>
  /** For each peer, when the voters in the latest hello to it expire. */
  readonly votersExpire: Map<ServerId, number>
  /** Why it wasn't let in: each is told once. */
  readonly refused: Set<string>
  readonly acknowledgements: Acknowledgements
}

export const cluster = "simulated"
/** Milliseconds between two calls, and after which one is taken for lost. */
const callEvery = 40
const callLasts = 200
/** How many disks a server may have had in a run. */
const mostDisks = 6

export const addressIn = (id: ServerId) => addressOf(`${serverNameOf(id)}:1`)!
/** Where a server is reached, as the log has it. */
export const placeIn = (id: ServerId): string =>
  placeText({ peers: addressIn(id), clients: addressIn(id) } satisfies Place)

/** As which servers take part that have lost a disk. */
export const laterDisks = (servers: ReadonlyArray<ServerId>): ReadonlyArray<ServerId> =>
  servers.flatMap((id) => Array.from({ length: mostDisks - 1 }, (_, n) => `${id}.${n + 2}`))

export class IdentityHandshakes<Program extends Serving> {
  readonly #world: Machines<Program>
  /** The server's machine does something, if this life of it goes on. */
  readonly #does: (machine: ServerId, life: Life<Program>, work: Effect.Effect<unknown>) => void
  readonly #ids = new Map<ServerId, ServerId>()
  readonly #parties = new Map<ServerId, Party<Program>>()
  /** What tells files from copies of them: of a whole disk, and of what a server has of a group. */
  readonly #volumes = new Map<string, number>()
  #lastVolume = 0

  /** Those whose disk isn't the one that the others know, until it is replaced. */
  readonly lost = new Set<ServerId>()

  constructor(
    world: Machines<Program>,
    does: (machine: ServerId, life: Life<Program>, work: Effect.Effect<unknown>) => void
  ) {
    this.#world = world
    this.#does = does
  }

  idOf(machine: ServerId): ServerId {
    return this.#ids.get(machine) ?? machine
  }

  /** From now on the others call it that. */
  names(machine: ServerId, id: ServerId): void {
    this.#ids.set(machine, id)
  }

  /** `group`: only what the server has of it. */
  fileName(machine: ServerId, group?: string) {
    const of = (name: string) => this.#volumes.get(name) ?? 0
    const name = group === undefined ? `${of(machine)}` : `${of(machine)} ${of(`${machine} ${group}`)}`
    return () => Effect.succeed(name)
  }

  /** The files aren't those any more that the server has written. */
  changes(machine: ServerId, group?: string): void {
    this.#volumes.set(group === undefined ? machine : `${machine} ${group}`, ++this.#lastVolume)
    this.#parties.delete(machine)
  }

  /** Whether the server counts with the disk that it has. */
  counts(machine: ServerId): boolean {
    return this.#parties.get(machine)?.standing.own.blank === false
  }

  /** Whether the server has heard that it isn't let in with the disk that it has, or won't even start with it. */
  isRefused(machine: ServerId): boolean {
    const party = this.#parties.get(machine)
    return party === undefined ? !this.#world.isUp(machine) : party.refused.size > 0
  }

  /** Whether some other server has written down that it has started with the disk that it has. */
  isKnown(machine: ServerId): boolean {
    const party = this.#parties.get(machine)
    return party !== undefined && !party.life.over && party.reaches.size > 0
  }

  /** There are ids for as many disks as a run may need. */
  hasAnotherDisk(machine: ServerId): boolean {
    return diskOf(this.idOf(machine)) < mostDisks
  }

  /** Where what the one sends the other arrives, if it does. */
  reached(source: ServerId, dest: ServerId): Party<Program> | undefined {
    return this.#parties.get(serverNameOf(source))?.reaches.get(dest)
  }

  /** The transport of a group's replica, whose server notes the acknowledgements that it receives. */
  noting(machine: ServerId, transport: Transport["Service"], group?: string): Transport["Service"] {
    const listen: Transport["Service"]["listen"] = (listener) =>
      transport.listen((parcel) => {
        this.#parties.get(machine)?.acknowledgements.record(group === undefined ? parcel : { ...parcel, group })
        listener(parcel)
      })
    return { ...transport, listen }
  }

  /** Those who wouldn't be let in any more by this server are cut off from it. */
  review({ id, peers }: Pick<Party<Program>, "id" | "peers">): void {
    for (const other of this.#parties.values()) {
      if (peers.refusal(other.id, other.peers.point, other.standing.own.blank) !== undefined) other.reaches.delete(id)
    }
  }

  /** A server that comes upon somebody else's data ends by itself, as it should. */
  judge(life: Life<Program>, { kind }: StorageError): Effect.Effect<void> {
    return Effect.sync(() => {
      if (kind !== "foreign") return
      life.failing = true
      this.#world.happens("foreignDisksRefused")
    })
  }

  /** It has another id from now on. */
  startsAnew(machine: ServerId, id: ServerId): Effect.Effect<never> {
    const world = this.#world
    world.tell(machine, `starts empty as ${id}`)
    return Effect.andThen(
      Effect.forkDetach(Effect.andThen(world.stop(machine), Effect.sync(() => world.start(machine)))),
      Effect.never
    )
  }

  /** The life has begun: it calls everybody who hasn't let it in, for as long as that runs. */
  begin(newcomer: Pick<Party<Program>, "id" | "life" | "machine" | "peers" | "standing">): Effect.Effect<never> {
    const party: Party<Program> = {
      ...newcomer,
      called: new Map(),
      reaches: new Map(),
      votersExpire: new Map(),
      refused: new Set(),
      acknowledgements: new Acknowledgements()
    }
    this.#parties.set(party.machine, party)
    return Effect.forever(this.#call(party))
  }

  #call(from: Party<Program>): Effect.Effect<void> {
    return Effect.suspend(() => {
      const { now } = this.#world.simulator
      for (const dest of from.peers.dialled().keys()) {
        const to = from.reaches.get(dest)
        const hasExpired = to?.standing.own.blank === true && now >= (from.votersExpire.get(dest) ?? Infinity)
        const isConnected = to?.life.over === false && !hasExpired
        if (isConnected || now < (from.called.get(dest) ?? -Infinity) + callLasts) continue
        from.called.set(dest, now)
        const hello = helloOf(from, dest)
        if (hello.voters !== undefined) from.votersExpire.set(dest, now + votersLifetimeMs)
        this.#world.network.connection(from.machine, serverNameOf(dest), () => this.#hear(from, hello), () => {})
      }
      return Effect.sleep(callEvery)
    })
  }

  /** Somebody has called: is let in, or told why not. */
  #hear(from: Party<Program>, hello: Hello): void {
    const { dest } = hello
    const to = this.#parties.get(serverNameOf(dest))
    if (to === undefined) return
    const { id, life, machine, peers, standing } = to
    const refused = refusal({ cluster, id, agreement: {} }, peers, hello)
    const met = refused === undefined ? orWhyNot(meet(standing, id, hello)) : Effect.succeed(refused.reason)
    this.#does(
      machine,
      life,
      Effect.map(met, (reason) => {
        if (life.over) return
        if (reason === undefined) this.#welcome(to, hello)
        const answer = reason ?? to.acknowledgements.welcome(hello.id, hello.starts)
        this.#world.network.connection(machine, from.machine, () => this.#isAnswered(from, to, dest, answer), () => {})
      })
    )
  }

  #welcome(
    { life, machine, peers, standing }: Party<Program>,
    { address, id, point = Beginning, voters }: Hello
  ): void {
    peers.called(id, { point, address: addressOf(address!)! })
    if (voters !== undefined && isLater(point, peers.point))
      this.#does(machine, life, standing.goBy({ voters, changed: true }))
  }

  #isAnswered(from: Party<Program>, to: Party<Program>, dest: ServerId, answer: Acknowledged | string): void {
    const { life, machine, standing } = from
    from.called.delete(dest)
    if (typeof answer === "string") return this.#isRefused(from, answer)
    this.#does(
      machine,
      life,
      Effect.map(orWhyNot(standing.welcomed({ ...to.standing.own, id: dest, acknowledged: answer })), (reason) => {
        if (reason === undefined) from.reaches.set(dest, to)
        else this.#isRefused(from, reason)
      })
    )
  }

  #isRefused({ machine, refused }: Party<Program>, reason: string): void {
    if (refused.has(reason)) return
    // No fault of these runs shortens a log.
    if (reason.includes("has lost its end")) this.#world.violate("OnlyLossIsRefused", reason)
    if (refused.size === 0 && /may lack votes|moved data directory/.test(reason)) this.#world.happens("disksRefused")
    refused.add(reason)
    this.#world.tell(machine, `is refused: ${reason}`)
  }
}

/** A disk that can't write somebody down lets nobody in. */
const orWhyNot = (met: Effect.Effect<string | undefined, StorageError>) =>
  Effect.catch(met, ({ message }) => Effect.succeed(message))

const helloOf = ({ id, peers, standing }: Pick<Party<never>, "id" | "peers" | "standing">, dest: ServerId): Hello => ({
  version: protocolVersion,
  cluster,
  agreement: {},
  id,
  dest,
  incarnation: "",
  address: `${serverNameOf(id)}:1`,
  ...peers.point === Beginning ? {} : { point: peers.point },
  ...peers.voters === undefined ? {} : { voters: peers.voters },
  ...standing.own
})
