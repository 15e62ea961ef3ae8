/** Backups by the served coordinator, and restores of them onto new disks. The history records both. */
import * as Effect from "effect/Effect"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { MeasuredKV } from "../../../../src/kv/Machine.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import { takeCut } from "../../../../src/shell/backup/BackupCoordinator.ts"
import type { Cut, CutServers } from "../../../../src/shell/backup/BackupCoordinator.ts"
import type { ConsistentCuts, Taken } from "../../../../src/shell/backup/ConsistentCut.ts"
import { piecesOf } from "../../../../src/shell/backup/BackupFile.ts"
import { restoreCut } from "../../../../src/shell/backup/restore.ts"
import { mostUpToDate, salvage } from "../../../../src/shell/backup/salvage.ts"
import type { LogEnd } from "../../../../src/shell/backup/salvage.ts"
import { controllerName } from "../../../../src/shell/GroupMembership.ts"
import { backupState } from "../../../../src/shell/replica/survivorState.ts"
import { afterWholeLog } from "../../../../src/shell/startup/StoppedData.ts"
import { fileLog } from "../../../../src/shell/storage/FileLog.ts"
import { Files } from "../../../../src/shell/storage/Files.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"
import { ForgetfulDisk } from "../disk/ForgetfulDisk.ts"
import { folderOf } from "../replicas/SimulatedDisk.ts"
import type { History, Outcome } from "./History.ts"
import type { Words } from "./Model.ts"
import { clusterName, smallSlices } from "./Server.ts"
import { dataFolder, filesOn, folderOfLog } from "./SimulatedFiles.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import type { Family } from "./Workload.ts"

const requestTimeoutMs = 1000

interface Backup {
  readonly cut: Cut
  /** The real times of the administrator's command. */
  readonly from: number
  readonly to: number
  /** When the backup was restored. */
  readonly restores: Array<number>
}

export class Backups {
  readonly #world: SystemWorld
  readonly #all: Array<Backup> = []
  readonly #rebuilds: Array<number> = []

  constructor(world: SystemWorld) {
    this.#world = world
  }

  /** Whether the latest backup has yet to be restored. */
  get isUntried(): boolean {
    return this.#all.at(-1)?.restores.length === 0
  }

  /** Returns why the backup was refused, if it was. `omitted`: a group that the administrator's file lacks. */
  readonly take = Effect.fnUntraced({ self: this }, function*(timeoutMs: number, omitted?: string) {
    const world = this.#world
    const from = world.now
    const taken = world.sharing === undefined
      ? this.#takeWhole(world.leaderOf(defaultGroup))
      : takeCut(this.#servers(omitted), timeoutMs)
    return this.#keep(yield* Effect.catch(taken, Effect.succeed), from)
  })

  /** BackupIsConfirmed: a leader that is cut off may have a successor, whose writes its state lacks. */
  readonly askIsolatedLeader = Effect.fnUntraced({ self: this }, function*() {
    const world = this.#world
    const log = world.logOf(1)
    const leader = world.leaderOf(log)
    if (leader === undefined || world.logs.get(log)!.length === 1) return
    world.disconnect(leader)
    if ((yield* this.take(0)) === undefined) {
      world.violate("BackupIsConfirmed", `${leader} reaches no other server, and gives a confirmed backup`)
    }
    world.connect(leader)
    world.happens(world.sharing === undefined ? "isolatedBackups.unsharded" : "isolatedBackups.sharded")
  })

  /** A cluster without shards loses all servers but the follower with the longest log, which makes a backup. */
  readonly takeFromSurvivor = Effect.fnUntraced({ self: this }, function*() {
    const world = this.#world
    const from = world.now
    const survivor = world.statusesOf(defaultGroup).find(({ role }) => role === "follower")?.id
    if (survivor === undefined) return
    for (const id of world.ids) if (id !== survivor) world.crash(id)
    if (this.#keep(yield* this.#takeWhole(survivor, true), from) === undefined) world.happens("backupsOfSurvivor")
  })

  /**
   * All servers lose power, and the disks of a majority of each log give a backup, as with `lockstep admin backup --data`.
   * The disk of `survivor` is among them.
   */
  readonly takeFromDisks = Effect.fnUntraced({ self: this }, function*(survivor: ServerId) {
    const world = this.#world
    for (const id of world.ids) world.crash(id)
    const found = new Map<string, Taken>()
    for (const [log, members] of world.logs) {
      const quorum = (members.length >> 1) + 1
      const others = world.chance.shuffled(members.filter((id) => id !== survivor))
      const majority = world.chance.shuffled(
        [...members.includes(survivor) ? [survivor] : [], ...others].slice(0, quorum)
      )
      const logs = (yield* Effect.forEach(majority, (id) => this.#readDisk(id, log))).filter((one) => one !== undefined)
      if (logs.length > 0) found.set(log, mostUpToDate(logs))
    }
    const cut = world.sharing === undefined ? found : salvage(found, world.shards).cut
    if (this.#keep(cut, world.now) === undefined) world.happens("salvages")
  })

  /** The state after the whole log on the disk of a stopped server. */
  #readDisk(id: ServerId, log: string): Effect.Effect<Taken & LogEnd | undefined> {
    const world = this.#world
    const storage = fileLog(folderOf(world.copyOfDisk(id), folderOfLog(log)), smallSlices.segmentBytes)
    const loaded = Effect.flatMap(storage, ({ load }) => load)
    return Effect.map(
      Effect.orDie(Effect.scoped(loaded)),
      (found) =>
        found && (log === defaultGroup || log === controllerName
          ? afterWholeLog(mapMachine, found)
          : afterWholeLog(groupMachine(Number(log), world.shards), found))
    )
  }

  /** The backup of a cluster without shards, by this server. */
  #takeWhole(id: ServerId | undefined, isSurvivor = false): Effect.Effect<Cut | string> {
    const replica = id === undefined ? undefined : this.#world.program(id)?.replicaOf(defaultGroup)
    if (replica === undefined) return Effect.succeed("no server can take the backup")
    const backup = Effect.map(backupState(replica), ({ index, state, ...rest }) => ({
      ...rest,
      index: Math.max(index, 1),
      pieces: piecesOf(mapMachine, state as MeasuredKV)
    }))
    return Effect.match(Effect.timeout(this.#world.within(id!, backup), 10 * requestTimeoutMs), {
      onSuccess: (taken) =>
        taken.isUnconfirmed && !isSurvivor ? `no quorum confirms ${id}` : new Map([[defaultGroup, taken]]),
      onFailure: () => `${id} does not reply`
    })
  }

  #keep(cut: Cut | string, from: number): string | undefined {
    const world = this.#world
    world.tell("adm", typeof cut === "string" ? `no backup: ${cut}` : `backs up ${[...cut.keys()].join(", ")}`)
    world.happens(typeof cut === "string" ? "backupsRefused" : "backups")
    if (typeof cut === "string") return cut
    // A backup that spans a restore belongs to neither cluster for certain.
    if (world.restores.every((at) => at < from)) this.#all.push({ cut, from, to: world.now, restores: [] })
    return undefined
  }

  #servers(omitted: string | undefined): CutServers<Taken, string> {
    const world = this.#world
    /** A request to a server's admin endpoint. */
    const ask = <A>(id: ServerId, request: (moments: ConsistentCuts) => Effect.Effect<A>): Effect.Effect<A, string> => {
      const delay = Effect.suspend(() => Effect.sleep(world.chance.between(0, 15)))
      const reply = Effect.suspend(() => {
        const moments = world.program(id)?.sharded?.moments
        return moments === undefined ? Effect.never : world.within(id, Effect.suspend(() => request(moments)))
      })
      const timed = Effect.timeout(Effect.andThen(delay, reply), requestTimeoutMs)
      return Effect.mapError(timed, () => `${id} does not reply`)
    }
    return {
      leaders: Effect.sync(() =>
        new Map([...world.logs.keys()].flatMap((log) => {
          const leader = log === omitted ? undefined : world.leaderOf(log)
          return leader === undefined ? [] : [[log, leader] as const]
        }))
      ),
      tell: (server, step, id, groups) =>
        Effect.catch(ask(server, (moments) => moments[step](id, groups)), Effect.succeed),
      fetch: (server, id, group) =>
        Effect.flatMap(
          ask(server, ({ hand }) => Effect.sync(() => hand(id, group))),
          (taken) => taken === undefined ? Effect.fail(`${server} has lost the backup`) : Effect.succeed(taken)
        )
    }
  }

  /** Replaces the cluster by a new one at the same addresses, made of the latest backup. Clients live on. */
  readonly restore = Effect.fnUntraced({ self: this }, function*() {
    const world = this.#world
    const backup = this.#all.at(-1)
    if (backup === undefined) return
    const disks = new Map(world.ids.map((id) => [id, new ForgetfulDisk()]))
    const servers = [...new Set([...world.logs.values()].flat())].sort()
    const about = { cluster: clusterName, index: 0, term: 0, date: `${backup.to}`, shards: world.shards }
    const groups = world.sharing === undefined ? {} : { groups: world.logs }
    const cluster = { cluster: clusterName, storage: "file", servers, ...groups } as const
    for (const id of servers) {
      const restored = restoreCut({ about, cluster, folders: new Map([[id, dataFolder]]) }, backup.cut)
      yield* Effect.orDie(Effect.provideService(restored, Files, filesOn(disks.get(id)!)))
    }
    world.tell("adm", `restores the backup of ${backup.to.toFixed(0)}`)
    world.happens(backup.restores.push(world.now) === 1 ? "restores" : "restoresAgain")
    yield* this.#replaceCluster(disks)
  })

  /** Replaces the cluster by an empty one. To the model, that is the restore of a backup from before the first write. */
  readonly rebuild = Effect.fnUntraced({ self: this }, function*() {
    const world = this.#world
    world.tell("adm", "deletes all data, and starts a new cluster")
    this.#rebuilds.push(world.now)
    yield* this.#replaceCluster(new Map(world.ids.map((id) => [id, new ForgetfulDisk()])))
  })

  readonly #replaceCluster = Effect.fnUntraced({ self: this }, function*(disks: ReadonlyMap<ServerId, ForgetfulDisk>) {
    const world = this.#world
    world.discardCluster()
    for (const [id, disk] of disks) world.giveDisk(id, disk)
    yield* Effect.sleep(world.chance.between(50, 200))
    for (const id of world.ids) world.start(id)
  })

  /**
   * Adds the backups and restores to the history of each family. A backup has each key as it was at some moment of the
   * command, and keys that are only written together as they were at one moment.
   */
  record(history: History, families: ReadonlyArray<Family>): void {
    const done = (commands: ReadonlyArray<Words>): Outcome => ({ type: "done", output: commands.map(() => "OK") })
    const empty = { from: 0, to: 0, restores: this.#rebuilds }
    for (const { from, restores, to } of [empty, ...this.#all].filter((backup) => backup.restores.length > 0)) {
      const name = from.toFixed(0)
      for (const { keys, kind } of families) {
        const commands = (kind === "twins" ? [keys] : keys.map((key) => [key])).map((some) => ["BACKUP", name, ...some])
        history.add(0, { commands }, from, done(commands), to)
        const restore = [["RESTORE", name, ...keys]]
        for (const at of restores) history.add(0, { commands: restore }, at, done(restore), at)
      }
    }
  }
}
