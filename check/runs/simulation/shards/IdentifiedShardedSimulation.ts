/**
 * A simulated sharded cluster whose servers track each other's disk identities, and may lose a disk or one group's
 * data. Each server behaves like a real process (`src/shell/startup/HostedGroups.ts`), so a replaced server rejoins
 * all of its groups.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { GroupId } from "../../../../src/shards/Configs.ts"
import { own, presentIdOn } from "../../../../src/shell/identity/Owner.ts"
import { refuseOutdated } from "../../../../src/shell/identity/RecordedEnd.ts"
import { openData } from "../../../../src/shell/startup/GroupData.ts"
import type { ServerFolder } from "../../../../src/shell/startup/GroupData.ts"
import { hostGroups } from "../../../../src/shell/startup/HostedGroups.ts"
import { Observer } from "../../../../src/shell/replica/Observer.ts"
import { controllerName, GroupMembership } from "../../../../src/shell/GroupMembership.ts"
import type { GroupReplica } from "../../../../src/shell/shards/MigrationDriver.ts"
import { serveShards } from "../../../../src/shell/shards/Shards.ts"
import type { Shards } from "../../../../src/shell/shards/Shards.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import type { StorageError } from "../../../../src/shell/Storage.ts"
import type { Disk } from "../../../../src/shell/storage/Disk.ts"
import { routeByGroup } from "../../../../src/shell/transport/GroupControl.ts"
import { ShardedPeers } from "../../../../src/shell/transport/ShardedPeers.ts"
import { Mail, SharedTransport } from "../../../../src/shell/Transport.ts"
import type { ForgetfulDisk } from "../disk/ForgetfulDisk.ts"
import type { Group, Identified } from "../replicas/DiskLoss.ts"
import { addressIn, cluster, IdentityHandshakes, laterDisks } from "../replicas/IdentityHandshakes.ts"
import type { Life } from "../replicas/Machines.ts"
import { folderOf } from "../replicas/SimulatedDisk.ts"
import { ofLeaders, ShardedSimulation } from "./ShardedSimulation.ts"
import type { ShardedProgram, ShardedSimulationOptions } from "./ShardedSimulation.ts"

type Participation = Effect.Success<ReturnType<typeof hostGroups<never>>>

interface Program extends ShardedProgram {
  readonly participation: Participation
}

/** Folders of groups, by the names of files in them. */
const groupsIn = (
  names: ReadonlyArray<string>
) => [...new Set(names.flatMap((name) => name.includes("/") ? [name.split("/")[0]!] : []))]

export class IdentifiedShardedSimulation extends ShardedSimulation implements Identified {
  readonly introductions = new IdentityHandshakes<ShardedProgram>(
    this,
    (machine, life, work) => this.does(machine, life, work)
  )

  constructor(options: ShardedSimulationOptions) {
    super(options, laterDisks)
  }

  override idOf(machine: ServerId): ServerId {
    return this.introductions.idOf(machine)
  }

  override giveDisk(machine: ServerId, disk: ForgetfulDisk, group?: string): void {
    super.giveDisk(machine, disk)
    this.introductions.changes(machine, group)
  }

  #participation(machine: ServerId): Participation | undefined {
    return (this.program(machine) as Program | undefined)?.participation
  }

  #replicaOf(machine: ServerId, name: string): ReturnType<Group["replica"]> {
    const one = this.#participation(machine)
    return name === controllerName ? one?.controller() : one?.groups.get(Number(name))
  }

  groupsOf(machine: ServerId): ReadonlyArray<Group> {
    return [...this.logs].flatMap(([name, observed]) => {
      const ids = this.firstOf(name)
      return ids.includes(machine)
        ? [{ name, ids, leading: () => this.leaderOf(observed), replica: (id: ServerId) => this.#replicaOf(id, name) }]
        : []
    })
  }

  counts(machine: ServerId): boolean {
    return this.introductions.counts(machine)
      && this.groupsOf(machine).every(({ name }) => this.#replicaOf(machine, name!) !== undefined)
  }

  isRefused(machine: ServerId): boolean {
    return this.introductions.isRefused(machine) || (this.#participation(machine)?.lost.size ?? 0) > 0
  }

  /** What a crash has left of a group that the server has lost, nobody takes up. */
  protected override underWay(machine: ServerId): number {
    const running = this.groupsOf(machine).filter(({ name }) => this.#replicaOf(machine, name!) !== undefined)
    return running.reduce((sum, { name }) => sum + this.logs.get(name!)!.underWay(this.idOf(machine)), 0)
  }

  protected override begin(machine: ServerId, life: Life<ShardedProgram>): Effect.Effect<never, StorageError> {
    return Effect.gen({ self: this }, function*() {
      const { introductions, sharing } = this
      const disk = this.diskOf(machine, life)
      const fileName = introductions.fileName(machine)
      const id = yield* presentIdOn(disk, fileName, machine)
      introductions.names(machine, id)
      const roster = new GroupMembership(sharing)
      const file = { configuration: this.configuration, sharing }
      const data = yield* openData({ file, id }, roster, this.#folder(machine, life, disk))
      const { plan, standing } = data
      const peers = new ShardedPeers(
        id,
        roster,
        new Map(this.ids.filter((j) => j !== machine).map((j) => [j, addressIn(j)])),
        plan.founders.size === 0
      )
      yield* Effect.forkIn(introductions.begin({ id, machine, life, standing, peers }), life.scope)

      const mail = routeByGroup(this.mail(id, life))
      const shards = yield* Effect.provideService(
        serveShards({ sharing: roster, roster, id, pieceSize: this.pieceSize }),
        Mail,
        mail.own
      )
      const groups = new Map<GroupId, GroupReplica>()
      const watched: Shards = {
        ...shards,
        serve: (g, replica) => {
          groups.set(g, replica)
          return Effect.andThen(
            Effect.addFinalizer(() => Effect.sync(() => groups.delete(g))),
            shards.serve(g, replica)
          )
        },
        control: (replica) =>
          shards.control({
            ...replica,
            ask: (request, patience) => this.asked(id, life, request, replica.ask(request, patience))
          })
      }
      const transport = SharedTransport.of({
        of: (group) =>
          Effect.sync(() => ({
            ...introductions.noting(machine, this.#around(machine, life, group).transport, group),
            mail: mail.of(group),
            goBy: () => Effect.void
          }))
      })
      const participation = yield* hostGroups<never>(
        {
          file: { addresses: new Map(), configuration: this.configuration },
          id,
          sharing,
          observer: (group) => Layer.succeed(Observer, this.#around(machine, life, group).observer)
        },
        { data, roster, shards: watched, transport: Context.make(SharedTransport, transport) }
      )
      const all = () => {
        const controller = participation.controller()
        return [...participation.groups.values(), ...controller === undefined ? [] : [controller]]
      }
      const program: Program = {
        participation,
        groups,
        shards: watched,
        ask: (request, patience, shard) => shards.router.ask(request, patience, shard!),
        snapshot: Effect.suspend(() => Effect.forEach(all(), ({ snapshot }) => snapshot)),
        reconfigure: (wish) => ofLeaders(all()).reconfigure(wish),
        transfer: (to) => ofLeaders(all()).transfer(to),
        failed: participation.failed
      }
      const startsAnew = Effect.flatMap(standing.adopted, (next) => introductions.startsAnew(machine, next))
      return yield* Effect.raceFirst(this.serves(life, program), startsAnew)
    }).pipe(Effect.provideService(Scope.Scope, life.scope))
  }

  /** What the replica of a group runs on, from now on. */
  #around(machine: ServerId, life: Life<ShardedProgram>, group: string) {
    const configuration = { ...this.configuration, servers: this.firstOf(group) }
    return this.surroundings(machine, life, { group, configuration, observed: this.logs.get(group)! })
  }

  /** What the server has on its disk. */
  #folder(machine: ServerId, life: Life<ShardedProgram>, disk: Disk): ServerFolder {
    const { introductions } = this
    return {
      disk,
      fileName: introductions.fileName(machine),
      groups: Effect.map(disk.names, groupsIn),
      setAside: () =>
        Effect.flatMap(
          disk.names,
          (names) =>
            Effect.forEach(names.filter((name) => name.includes("/")), (name) => disk.remove(name), { discard: true })
        ),
      open: Effect.fnUntraced({ self: this }, function*(group) {
        const storage = yield* this.#around(machine, life, group).storage
        const part = folderOf(disk, group)
        const fileName = introductions.fileName(machine, group)
        yield* own(part, fileName, { cluster, id: machine, group }).pipe(
          Effect.provideService(Storage, storage),
          Effect.tapError((error) => introductions.judge(life, error))
        )
        // No fault of these runs shortens a log.
        yield* refuseOutdated(part, fileName).pipe(
          Effect.provideService(Storage, storage),
          Effect.catch(({ kind, message }) =>
            Effect.sync(() => kind === "corrupt" && this.violate("OnlyLossIsRefused", message))
          )
        )
        return { disk: part, fileName, storage: Context.make(Storage, storage) }
      })
    }
  }

  /** Nothing comes from those who haven't been introduced. */
  protected override deliver(source: ServerId, dest: ServerId, put: (life: Life<ShardedProgram>) => void): void {
    if (source === dest) return super.deliver(source, dest, put)
    const to = this.introductions.reached(source, dest)
    if (to !== undefined) super.deliver(source, dest, (life) => life === to.life && put(life))
  }
}
