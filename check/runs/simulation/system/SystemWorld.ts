/** A cluster of whole servers on simulated machines. Raft's own properties are left to the other simulations. */
import * as Effect from "effect/Effect"
import * as Scope from "effect/Scope"
import { CurrentLimits } from "../../../../src/client/CurrentLimits.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { GroupId, Shard } from "../../../../src/shards/Configs.ts"
import { serves } from "../../../../src/shards/Group.ts"
import type { Content } from "../../../../src/shards/Group.ts"
import type { GroupState } from "../../../../src/shards/Machine.ts"
import { Budget, ByteBudget } from "../../../../src/shell/Budget.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { controllerName } from "../../../../src/shell/GroupMembership.ts"
import type { Sharding } from "../../../../src/shell/Sharding.ts"
import type { StorageError } from "../../../../src/shell/Storage.ts"
import type { Disk } from "../../../../src/shell/storage/Disk.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"
import type { Mail, Parcel, Transport } from "../../../../src/shell/Transport.ts"
import { decodeParcels, encodeParcels } from "../../../../src/shell/transport/Parcels.ts"
import type { Violation } from "../../fuzz/Run.ts"
import { ForgetfulDisk } from "../disk/ForgetfulDisk.ts"
import { Machines } from "../replicas/Machines.ts"
import type { CrashKind, Life, MachinesOptions, Serving } from "../replicas/Machines.ts"
import { Port } from "../replicas/Port.ts"
import { ofLeaders } from "../shards/ShardedSimulation.ts"
import { AppliedStates, contentOf } from "./AppliedStates.ts"
import type { ReplicaState } from "./AppliedStates.ts"
import { DigestWatch } from "./DigestWatch.ts"
import { limits, startSharded, startUnsharded } from "./Server.ts"
import type { LogReplica, Memory, Server, Surroundings } from "./Server.ts"
import { Process, Sockets } from "./Sockets.ts"

export interface SystemOptions extends MachinesOptions {
  /** Absent: the cluster is one group without shards. */
  readonly sharing: Sharding | undefined
  readonly configuration: Configuration
  readonly memory: Memory
  readonly pieceSize: number
  readonly isConverted: boolean
  /** Whether each log begins with one of its servers. The others wait until they are added. */
  readonly startsAlone?: boolean | undefined
  /** Whether `applied` and `newest` have the states. */
  readonly recordsStates?: boolean
}

/** A shard that a group serves. A cluster without shards counts as shard 1 of group 1. */
export interface Served {
  readonly group: GroupId
  readonly content: Content
}

type Program = Server & Serving

export class SystemWorld extends Machines<Program> {
  readonly sharing: Sharding | undefined
  readonly shards: number
  /** The servers of each log, by its name. */
  readonly logs: ReadonlyMap<string, ReadonlyArray<ServerId>>
  /** The servers with which each log began. */
  founders: ReadonlyMap<string, ReadonlyArray<ServerId>>
  /** The servers whose fsyncs hang. */
  readonly stalled = new Set<ServerId>()
  /** Of the latest life of each server. */
  readonly budgets = new Map<ServerId, ByteBudget>()
  readonly sockets: Sockets
  /** The real times at which the cluster was replaced by a restored one. */
  readonly restores: Array<number> = []
  /** Whether the cluster has started with intents, or the operator has asked for them. */
  converts: boolean
  /** Whether the cluster has started with the lock protocol. */
  readonly hasUsedLocks: boolean
  readonly applied = new AppliedStates()
  readonly #options: SystemOptions
  readonly #sessions = new Set<string>()
  /** The number of installed snapshots, by log and server. */
  readonly #installs = new Map<string, number>()
  /** What each server has last applied in its latest life, by group. */
  readonly #lastApplied = new Map<ServerId, Map<GroupId, { readonly index: number; readonly state: ReplicaState }>>()
  readonly #digests = new DigestWatch({
    happens: (what) => this.happens(what),
    violate: (property, detail) => this.violate(property, detail)
  })
  /** The latest applied states that any replica has shown since the last restore. */
  readonly #groups = new Map<GroupId, { readonly index: number; readonly state: GroupState }>()
  #map: { readonly index: number; readonly content: Content } | undefined

  constructor(options: SystemOptions) {
    super(options.configuration.servers, options)
    const { network, simulator } = this
    const { sharing } = options
    this.#options = options
    this.sharing = sharing
    this.shards = sharing?.shards ?? 1
    this.converts = options.isConverted
    this.hasUsedLocks = sharing !== undefined && !options.isConverted
    this.logs = sharing === undefined
      ? new Map([[defaultGroup, this.ids]])
      : new Map([...sharing.groups].map(([g, ids]) => [`${g}`, ids])).set(controllerName, sharing.controller)
    // Group 2 has the last server to itself.
    const alone = (log: string, ids: ReadonlyArray<ServerId>) => log === "2" ? ids.slice(-1) : ids.slice(0, 1)
    this.founders = new Map(
      [...this.logs].map(([log, ids]) => [log, options.startsAlone === true ? alone(log, ids) : ids])
    )
    const happens = (what: string): void => this.happens(what)
    this.sockets = new Sockets({ simulator, network, chance: this.chance.branch(), happens })
  }

  /** Starts all servers and runs the scenario; returns the first violation. */
  run(scenario: Effect.Effect<void, unknown>, limitMs: number): Violation | undefined {
    try {
      return this.sockets.during(() => this.tellStory(scenario, limitMs))
    } catch (defect) {
      // An exception in a callback ends a real process.
      this.violate("Exception", defect instanceof Error ? defect.stack ?? defect.message : String(defect))
      return this.violation
    }
  }

  get now(): number {
    return this.simulator.now
  }

  /** The replicas of a log that run, with the furthest first. */
  statusesOf(log: string): ReadonlyArray<Effect.Success<LogReplica["status"]>> {
    return this.ids
      .flatMap((id) => this.program(id)?.replicaOf(log) ?? [])
      .map(({ status }) => Effect.runSync(status))
      .sort((a, b) => b.term - a.term || b.lastIndex - a.lastIndex)
  }

  leaderOf(log: string): ServerId | undefined {
    return this.statusesOf(log).find(({ role }) => role === "leader")?.id
  }

  installsOf(log: string, id: ServerId): number {
    return this.#installs.get(`${log} ${id}`) ?? 0
  }

  /** The log of the group that serves the shard, or of group 1 while none does. */
  logOf(shard: Shard): string {
    return this.sharing === undefined ? defaultGroup : `${this.served.get(shard)?.group ?? 1}`
  }

  override get leading(): ServerId | undefined {
    return this.leaderOf(this.chance.pick([...this.logs.keys()].filter((log) => log !== controllerName)))
  }

  /** The latest applied state of each group of a sharded cluster. */
  get groups(): ReadonlyMap<GroupId, GroupState> {
    for (const id of this.ids) {
      for (const [g, replica] of this.program(id)?.sharded?.replicas ?? []) {
        replica.readThen("stale", (state, index) => ({ index, state }), (answer) => {
          if (answer.type !== "replied") return
          if (answer.reply.index > (this.#groups.get(g)?.index ?? -1)) this.#groups.set(g, answer.reply)
        })
      }
    }
    return new Map([...this.#groups].map(([g, { state }]) => [g, state]))
  }

  get served(): ReadonlyMap<Shard, Served> {
    for (const id of this.ids) {
      this.program(id)?.unsharded?.read((kv, index) => {
        if (index > (this.#map?.index ?? -1)) this.#map = { index, content: { opened: 0, kv } }
      })
    }
    if (this.#map !== undefined) return new Map([[1, { group: 1, content: this.#map.content }]])
    return new Map([...this.groups].flatMap(([group, state]) =>
      Table.entries(state.shards)
        .filter(([shard]) => serves(state, group, shard))
        .map(([shard, content]) => [shard, { group, content }] as const)
    ))
  }

  /** The latest state of the shard in any server's memory. `served` may be earlier, for it waits for the disks. */
  newest(shard: Shard): Content | undefined {
    const all = this.ids.flatMap((id) => this.isUp(id) ? [...this.#lastApplied.get(id) ?? []] : [])
    return [...Map.groupBy(all, ([group]) => group)]
      .map(([group, some]) => contentOf(some.toSorted(([, a], [, b]) => b.index - a.index)[0]![1].state, group, shard))
      .find((content) => content !== undefined)
  }

  /** All servers lose power; their data is about to be replaced. */
  discardCluster(): void {
    for (const id of this.ids) this.crash(id)
    for (const log of this.logs.keys()) this.#digests.forget(log)
    this.#groups.clear()
    this.#map = undefined
    this.founders = this.logs
    this.restores.push(this.now)
  }

  /** New servers with empty disks take the place of a group's servers, which are in no other group. */
  replaceGroup(group: GroupId): void {
    const ids = this.logs.get(`${group}`)!
    for (const id of ids) this.crash(id, "kill")
    this.tell("adm", `starts group ${group} again with empty disks`)
    for (const id of ids) this.giveDisk(id, new ForgetfulDisk())
    this.#groups.delete(group)
    this.applied.forget(group)
    this.#digests.forget(`${group}`)
    for (const id of ids) this.start(id)
  }

  override crash(id: ServerId, kind?: CrashKind): void {
    super.crash(id, kind)
    this.sockets.reap()
  }

  override stop(id: ServerId): Effect.Effect<void> {
    return Effect.map(super.stop(id), () => this.sockets.reap())
  }

  protected override begin(id: ServerId, life: Life<Program>): Effect.Effect<never, StorageError> {
    const { configuration, memory, pieceSize, recordsStates, sharing } = this.#options
    this.#lastApplied.set(id, new Map())
    const budget = new ByteBudget(memory.limit, memory)
    this.budgets.set(id, budget)
    const surroundings: Surroundings = {
      id,
      configuration: { ...configuration, heapBytes: memory.groupHeapBytes },
      founders: this.founders,
      disk: (log) => this.#stallable(id, this.diskOf(id, life, log)),
      loaded: (log) => {
        this.happens("snapshotsLoaded")
        this.#digests.loaded(log, id, "restart")
      },
      applied: (group, index, state) => {
        if (recordsStates !== true || life.over) return
        this.applied.add(this.restores.length, group, index, state, this.now)
        this.#lastApplied.get(id)!.set(group, { index, state })
      },
      peers: (log) => this.#peers(id, life, log),
      mail: this.#mail(id, life),
      watch: (answer, shard) => life.over ? answer : this.#watchSessions(answer, shard)
    }
    const started = sharing === undefined
      ? startUnsharded(surroundings)
      : startSharded(surroundings, { shards: this.shards, pieceSize, converts: () => this.converts })
    return Effect.flatMap(started, (server) => {
      const all = (): ReadonlyArray<LogReplica> => [...this.logs.keys()].flatMap((log) => server.replicaOf(log) ?? [])
      return this.serves(life, {
        ...server,
        ask: () => Effect.die("the clients of this simulation connect to the RESP port"),
        snapshot: Effect.suspend(() => Effect.forEach(all(), ({ snapshot }) => snapshot)),
        transfer: (to) => ofLeaders(all()).transfer(to)
      })
    }).pipe(
      Effect.provideService(Scope.Scope, life.scope),
      Effect.provideService(Budget, budget),
      Effect.provideService(CurrentLimits, limits),
      Effect.provideService(Process, {
        address: id,
        isAlive: () => !life.over,
        run: (callback) => this.does(id, life, Effect.sync(callback))
      })
    )
  }

  #stallable(id: ServerId, disk: Disk): Disk {
    const after = <E>(sync: Effect.Effect<void, E>): Effect.Effect<void, E> =>
      Effect.suspend(() => {
        if (!this.stalled.has(id)) return sync
        this.happens("stalledFsyncs")
        return Effect.andThen(this.until(() => !this.stalled.has(id)), sync)
      })
    return { ...disk, sync: (name) => after(disk.sync(name)), syncFolder: after(disk.syncFolder) }
  }

  /** FramesFit: the real transport drops a frame above the limit, and its sender retries for ever. */
  #checkFrame(source: ServerId, what: string, bytes: number): void {
    if (bytes > limits.frame)
      this.violate("FramesFit", `${source} sends ${what} of ${bytes} bytes; a frame has ${limits.frame}`)
    else if (bytes > 0.9 * limits.frame) this.happens("framesNearLimit")
  }

  #mail(id: ServerId, life: Life<Program>): Mail["Service"] {
    const mail = this.mail(id, life)
    const circumstances = (): ReadonlyArray<string> => [
      ...this.restores.length > 0 ? ["restore"] : [],
      ...this.network.conditions.lossPercent > 0 ? ["loss"] : [],
      ...[...this.founders.values()].some((ids) => ids.includes(id)) ? [] : ["added"]
    ]
    const post = (dest: ServerId, text: string): void => {
      this.#checkFrame(id, "a control message", Buffer.byteLength(text))
      if (!life.over) this.#digests.see(id, text, circumstances)
      mail.post(dest, text)
    }
    return { ...mail, post }
  }

  /** Messages travel in the encoding of the real transport. */
  #peers(id: ServerId, life: Life<Program>, log: string): Transport["Service"] {
    const port = new Port<Parcel>()
    life.ports.set(log, port)
    const send = (parcel: Parcel): void => {
      const { message } = parcel
      const body = encodeParcels([log === defaultGroup ? parcel : { ...parcel, group: log }])
      this.happens("messages")
      // The size of a snapshot's chunks is a constant, which is not scaled down.
      if (message.type !== "InstallSnapshotRequest") this.#checkFrame(id, `an ${message.type}`, body.length)
      if (message.type === "InstallSnapshotResponse" && message.done) {
        this.happens("snapshotsInstalled")
        this.#digests.loaded(log, id, "install")
        this.#installs.set(`${log} ${id}`, this.installsOf(log, id) + 1)
      }
      this.deliver(id, message.dest, ({ ports }) => {
        const decoded = decodeParcels(message, body)
        if (typeof decoded === "string") this.violate("FramesFit", `${message.dest} cannot decode a frame: ${decoded}`)
        else ports.get(log)?.put(decoded[0]!)
      })
    }
    return { send: (parcels) => life.over || parcels.forEach(send), listen: port.listen }
  }

  /** NeverAgain: no shard issues a session id twice, across any restores. */
  #watchSessions(answer: Answer, shard: Shard = 1): Answer {
    if (answer.type !== "replied" || answer.reply.status !== "OPENED") return answer
    const name = `session ${answer.reply.session} of shard ${shard}`
    if (this.#sessions.has(name)) this.violate("NeverAgain", `${name} is opened twice`)
    this.#sessions.add(name)
    if (this.restores.length > 0) this.happens("sessionsAfterRestore")
    return answer
  }

  // The clients' history is judged instead of single steps and requests.

  protected override underWay(): number {
    return 0
  }

  protected override finish(): void {}

  protected override asks(): void {}

  protected override hears(): void {}

  protected override answers(): void {}
}
