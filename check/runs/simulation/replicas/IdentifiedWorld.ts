/** A simulated cluster whose servers track each other's disk identities and may lose their disks. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { own, presentIdOn } from "../../../../src/shell/identity/Owner.ts"
import { keep } from "../../../../src/shell/identity/IdentityStore.ts"
import { isChanged } from "../../../../src/shell/membershipChange.ts"
import type { Standing } from "../../../../src/shell/identity/IdentityService.ts"
import { Observer } from "../../../../src/shell/replica/Observer.ts"
import type { Replica } from "../../../../src/shell/replica/Replica.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import type { StorageError } from "../../../../src/shell/Storage.ts"
import type { Transport } from "../../../../src/shell/Transport.ts"
import { Peers } from "../../../../src/shell/transport/Peers.ts"
import type { ForgetfulDisk } from "../disk/ForgetfulDisk.ts"
import type { Group, Identified } from "./DiskLoss.ts"
import { addressIn, cluster, IdentityHandshakes, laterDisks } from "./IdentityHandshakes.ts"
import type { Life } from "./Machines.ts"
import { World } from "./World.ts"
import type { WorldOptions } from "./World.ts"

type Program = Replica["Service"]

export class IdentifiedWorld extends World implements Identified {
  readonly introductions = new IdentityHandshakes<Program>(
    this,
    (machine, life, work) => this.does(machine, life, work)
  )

  constructor(options: WorldOptions) {
    super(options, laterDisks(options.configuration.servers))
  }

  override idOf(machine: ServerId): ServerId {
    return this.introductions.idOf(machine)
  }

  groupsOf(): ReadonlyArray<Group> {
    return [{ ids: this.ids, leading: () => this.leading, replica: (machine) => this.replica(machine) }]
  }

  counts(machine: ServerId): boolean {
    return this.introductions.counts(machine)
  }

  isRefused(machine: ServerId): boolean {
    return this.introductions.isRefused(machine)
  }

  override giveDisk(machine: ServerId, disk: ForgetfulDisk): void {
    super.giveDisk(machine, disk)
    this.introductions.changes(machine)
  }

  protected override begin(machine: ServerId, life: Life<Program>): Effect.Effect<never, StorageError> {
    return Effect.gen({ self: this }, function*() {
      const disk = this.diskOf(machine, life)
      const fileName = this.introductions.fileName(machine)
      const id = yield* presentIdOn(disk, fileName, machine)
      this.introductions.names(machine, id)
      const storage = yield* Scope.provide(this.surroundings(machine, life, this.member(machine)).storage, life.scope)
      yield* own(disk, fileName, { cluster, id }).pipe(
        Effect.provideService(Storage, storage),
        Effect.tapError((error) => this.introductions.judge(life, error))
      )
      const founders = id === machine ? [this.configuration.servers] : []
      const hasData = (yield* storage.load) !== undefined
      const standing = yield* Scope.provide(keep(disk, fileName, { id, founders, hasData, log: storage }), life.scope)
      const peers = new Peers(
        id,
        founders.flat(),
        new Map(this.ids.filter((j) => j !== machine).map((j) => [j, addressIn(j)]))
      )
      yield* Effect.forkIn(this.introductions.begin({ id, machine, life, standing, peers }), life.scope)
      const adopted = yield* Effect.raceFirst(Effect.as(standing.counts, undefined), standing.adopted)
      if (adopted !== undefined) return yield* this.introductions.startsAnew(machine, adopted)
      const { observer, transport } = this.surroundings(machine, life, this.member(machine))
      const introduced = { ...this.introductions.noting(machine, transport), ...this.#goingBy(id, peers, standing) }
      return yield* Effect.provideService(
        this.replicate(machine, life, Layer.succeed(Storage, storage), introduced),
        Observer,
        observer
      )
    })
  }

  /** The log says who the others are. */
  #goingBy(id: ServerId, peers: Peers, standing: Standing["Service"]): Pick<Transport["Service"], "goBy"> {
    return {
      goBy: (configuration, index, committed, term) =>
        Effect.suspend(() => {
          peers.goBy(configuration, { term, index }, committed)
          this.introductions.review({ id, peers })
          return standing.goBy({ voters: configuration.voters, changed: isChanged(configuration) })
        })
    }
  }

  /** Nothing comes from those who haven't been introduced. */
  protected override deliver(source: ServerId, dest: ServerId, put: (life: Life<Program>) => void): void {
    const to = this.introductions.reached(source, dest)
    if (to !== undefined) super.deliver(source, dest, (life) => life === to.life && put(life))
  }
}
