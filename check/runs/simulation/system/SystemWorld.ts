/** A cluster of whole servers on simulated machines. Raft's own properties are left to the other simulations. */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import type { Answer } from "../../../../src/client/Servers.ts"
import type { KV } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { GroupId, Shard } from "../../../../src/shards/Configs.ts"
import { serves } from "../../../../src/shards/Group.ts"
import type { Content } from "../../../../src/shards/Group.ts"
import type { GroupCommand, GroupReply, GroupState } from "../../../../src/shards/Machine.ts"
import type { ByteBudget } from "../../../../src/shell/Budget.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { controlMessages } from "../../../../src/shell/control/ControlMessages.ts"
import { DivergenceError } from "../../../../src/shell/digests/DivergenceError.ts"
import { controllerName } from "../../../../src/shell/GroupMembership.ts"
import type { Watching } from "../../../../src/shell/replica/Observer.ts"
import type { ReplicaStatus, RunningReplica } from "../../../../src/shell/replica/Replica.ts"
import type { Sharding } from "../../../../src/shell/Sharding.ts"
import type { SliceSizes } from "../../../../src/shell/SliceSizes.ts"
import { InspectReplica } from "../../../../src/shell/startup/GroupReplica.ts"
import type { Inspector } from "../../../../src/shell/startup/GroupReplica.ts"
import type { StorageError } from "../../../../src/shell/Storage.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"
import { errorStack } from "../../../../src/wire/errors.ts"
import { serverNameOf } from "../../../../src/wire/ServerAddresses.ts"
import type { Violation } from "../../fuzz/Run.ts"
import { Machines } from "../replicas/Machines.ts"
import type { CrashKind, Life, MachinesOptions, Serving } from "../replicas/Machines.ts"
import { ChunkWatch } from "../shards/ChunkWatch.ts"
import { MigrationWatch } from "../shards/MigrationWatch.ts"
import { ofLeaders } from "../shards/ShardedSimulation.ts"
import { AppliedStates, contentOf } from "./AppliedStates.ts"
import type { ReplicaState } from "./AppliedStates.ts"
import { Deadlines } from "./Deadlines.ts"
import { DigestWatch } from "./DigestWatch.ts"
import { environmentOf } from "./Environment.ts"
import { OriginWatch } from "./OriginWatch.ts"
import { peerTap } from "./PeerTap.ts"
import { Proposals } from "./Proposals.ts"
import { clusterFileOf, serve } from "./Server.ts"
import type { Logs, Memory, Server } from "./Server.ts"
import { Sockets } from "./Sockets.ts"
import { TransactionWatch } from "./TransactionWatch.ts"
import { TrueStates } from "./TrueStates.ts"

export interface SystemOptions extends MachinesOptions {
  /** Absent: the cluster is one group without shards. */
  readonly sharing: Sharding | undefined
  readonly configuration: Configuration
  readonly memory: Memory
  readonly pieceSize: number
  readonly slices?: SliceSizes
  /** The time to apply one entry. A turn of the loop, or of other background work, takes a fifth of it. */
  readonly applyMs?: number
  /** So many of 100 writes to a socket arrive in pieces. */
  readonly splitPercent?: number
  /** The unread bytes with which a connection to a server is full. Absent: it never fills. */
  readonly windowBytes?: number | undefined
  /** Whether each log begins with one of its servers. The others wait until they are added. */
  readonly startsAlone?: boolean | undefined
  /** So many of the last machines are in no log at first. */
  readonly spares?: number
  /** Whether `applied` and `newest` have the states. */
  readonly recordsStates?: boolean
}

/** A shard that a group serves. A cluster without shards counts as shard 1 of group 1. */
export interface Served {
  readonly group: GroupId
  readonly content: Content
}

/** The cluster file of one server. If it omits that server, the server starts with `--join`. */
export interface EditedFile {
  readonly logs: Logs
  /** Whether the election timeout is so long that the server never starts an election. */
  readonly isPassive: boolean
}

const passiveTimeout = { min: 100_000, max: 101_000 }

export type LogReplica = Omit<RunningReplica<ReplicaState, never, unknown>, "ask">

type Program = Server & Serving & { readonly replicaOf: (log: string) => LogReplica | undefined }

interface ReplicaWatch {
  readonly has: (state: unknown, index: number) => void
  readonly asked: (command: GroupCommand) => void
  readonly answered: (command: GroupCommand, reply: GroupReply) => void
}

/** A server drops a control message without a log line, so a decoder that is too strict would go unnoticed. */
const isDecodable = (text: string): boolean => {
  const { group, ...protocols } = controlMessages
  const message = group.decode(text)?.text ?? text
  return Object.values(protocols).some(({ decode }) => decode(message) !== undefined)
}

export class SystemWorld extends Machines<Program> {
  readonly sharing: Sharding | undefined
  readonly shards: number
  /** The servers of each log, by its name. */
  readonly logs: Map<string, ReadonlyArray<ServerId>>
  /** The servers with which each log began. */
  founders: Logs
  /** The machines that are in no log at first. */
  readonly spares: ReadonlyArray<ServerId>
  /** The servers that an event starts with a cluster file of its choice. The others have the founders in theirs. */
  readonly editedFiles = new Map<ServerId, EditedFile>()
  readonly origins = new OriginWatch((property, detail) => this.violate(property, detail))
  /** The servers whose fsyncs hang. */
  readonly stalled = new Set<ServerId>()
  /** For each server, the prefix of the paths of single files whose fsyncs hang. */
  readonly hungFiles = new Map<ServerId, string>()
  /** The milliseconds that every fsync takes longer than usual. */
  extraSyncMs = 0
  /** The time that a starting server takes for each entry that it replays. Absent: as long as for a new entry. */
  replayMs: number | undefined
  readonly deadlines = new Deadlines(this)
  /** Of the latest life of each server. */
  readonly budgets = new Map<ServerId, ByteBudget>()
  readonly sockets: Sockets
  /** The real times at which the cluster was replaced by a restored one. */
  readonly restores: Array<number> = []
  readonly applied = new AppliedStates()
  readonly transactions = new TransactionWatch(this)
  readonly #options: SystemOptions
  readonly #proposals = new Proposals(this)
  readonly #trueStates = new TrueStates()
  /** The number of installed snapshots, by log and server. */
  readonly #installs = new Map<string, number>()
  /** What each server has last applied in its latest life, by group. */
  readonly #lastApplied = new Map<ServerId, Map<GroupId, { readonly index: number; readonly state: ReplicaState }>>()
  readonly #chunks = new ChunkWatch(this)
  readonly #migrations = new MigrationWatch(this)
  readonly #digests = new DigestWatch({
    happens: (what) => this.happens(what),
    violate: (property, detail) => this.violate(property, detail),
    isMember: (log, id) => this.#isMember(log, id)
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
    this.spares = this.ids.slice(this.ids.length - (options.spares ?? 0))
    this.logs = sharing === undefined
      ? new Map([[defaultGroup, this.ids.filter((id) => !this.spares.includes(id))]])
      : new Map([...sharing.groups].map(([g, ids]) => [`${g}`, ids])).set(controllerName, sharing.controller)
    // Group 2 has the last server to itself.
    const alone = (log: string, ids: ReadonlyArray<ServerId>) => log === "2" ? ids.slice(-1) : ids.slice(0, 1)
    this.founders = new Map(
      [...this.logs].map(([log, ids]) => [log, options.startsAlone === true ? alone(log, ids) : ids])
    )
    const happens = (what: string): void => this.happens(what)
    const tap = (id: ServerId): (bytes: Buffer) => boolean =>
      peerTap(id, {
        happens,
        violate: (property, detail) => this.violate(property, detail),
        onControlMessage: (text) => {
          if (!isDecodable(text))
            this.violate("FramesFit", `${id} sends a control message that its peer drops: ${text.slice(0, 200)}`)
          this.#chunks.see(id, text)
          this.#digests.see(id, text, () => this.#circumstancesOf(id))
        }
      })
    const { splitPercent = 0 } = options
    this.sockets = new Sockets({ simulator, network, chance: this.chance.branch(), happens, splitPercent, tap })
  }

  /** Starts all servers and runs the scenario; returns the first violation. */
  run(scenario: Effect.Effect<void, unknown>, limitMs: number): Violation | undefined {
    try {
      return this.sockets.during(() => this.tellStory(scenario, limitMs))
    } catch (defect) {
      // An exception in a callback ends a real process.
      this.violate("Exception", errorStack(defect))
      return this.violation
    }
  }

  get now(): number {
    return this.simulator.now
  }

  /** The replicas of a log that run, with the furthest first. Their ids name machines, whichever disk they have. */
  statusesOf(log: string): ReadonlyArray<ReplicaStatus> {
    return this.ids
      .flatMap((id) => this.program(id)?.replicaOf(log) ?? [])
      .map(({ id, status }) => ({ ...Effect.runSync(status), id: serverNameOf(id) }))
      .sort((a, b) => b.term - a.term || b.lastIndex - a.lastIndex)
  }

  leaderOf(log: string): ServerId | undefined {
    return this.statusesOf(log).find(({ role }) => role === "leader")?.id
  }

  /** Whether the server runs, and `/health` would reply 200. */
  isHealthy(id: ServerId): boolean {
    const program = this.program(id)
    return program !== undefined && Effect.runSync(program.isHealthy)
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
      for (const g of this.sharing?.groups.keys() ?? []) {
        const replica = this.program(id)?.replicaOf(`${g}`)
        replica?.readThen("stale", (state, index) => ({ index, state: state as GroupState }), (answer) => {
          if (answer.type !== "replied") return
          if (answer.reply.index > (this.#groups.get(g)?.index ?? -1)) this.#groups.set(g, answer.reply)
        })
      }
    }
    return new Map([...this.#groups].map(([g, { state }]) => [g, state]))
  }

  get served(): ReadonlyMap<Shard, Served> {
    for (const id of this.ids) {
      const replica = this.program(id)?.replicaOf(defaultGroup)
      replica?.readThen("stale", (kv, index) => ({ index, content: { opened: 0, kv: kv as KV } }), (answer) => {
        if (answer.type === "replied" && answer.reply.index > (this.#map?.index ?? -1)) this.#map = answer.reply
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
    for (const log of this.logs.keys()) this.#forget(log)
    this.#migrations.restored()
    this.transactions.restored()
    this.#groups.clear()
    this.#map = undefined
    this.founders = this.logs
    this.restores.push(this.now)
  }

  /** A group's servers stop for good. The cluster file now gives its number to machines that have never run. */
  replaceGroup(group: GroupId): void {
    const former = this.logs.get(`${group}`)!
    const unused = this.ids.filter((id) => !this.#isListed(id))
    for (const id of former) this.crash(id, "kill")
    this.logs.set(`${group}`, unused)
    this.founders = this.logs
    this.tell("adm", `gives the number ${group} to ${unused.join(", ")}`)
    this.#groups.delete(group)
    this.applied.forget(group)
    this.#forget(`${group}`)
  }

  #forget(log: string): void {
    this.#chunks.forget(log)
    this.#digests.forget(log)
    this.#trueStates.forget(log)
  }

  #isMember(log: string, id: ServerId): boolean {
    return this.logs.get(log)!.includes(id)
  }

  #isListed(id: ServerId): boolean {
    return [...this.logs.values()].some((ids) => ids.includes(id))
  }

  /** A machine that is in no group stays off, unless an edited file lists it. */
  override start(id: ServerId): void {
    if (this.#isListed(id) || this.editedFiles.has(id)) super.start(id)
  }

  override pause(id: ServerId): void {
    super.pause(id)
    this.deadlines.excuse(id)
  }

  override resume(id: ServerId): void {
    if (this.hostOf(id).isPaused) this.deadlines.excuse(id)
    super.resume(id)
  }

  override crash(id: ServerId, kind?: CrashKind): void {
    super.crash(id, kind)
    this.sockets.reap()
  }

  override stop(id: ServerId): Effect.Effect<void> {
    return Effect.map(super.stop(id), () => this.sockets.reap())
  }

  protected override begin(id: ServerId, life: Life<Program>): Effect.Effect<never, StorageError> {
    const { configuration, memory, sharing } = this.#options
    this.#lastApplied.set(id, new Map())
    const replicas = new Map<string, LogReplica>()
    const edited = this.editedFiles.get(id)
    const file = clusterFileOf(id, edited?.logs ?? this.founders, sharing?.shards, {
      ...configuration,
      ...edited?.isPassive === true && { electionTimeout: passiveTimeout },
      heapBytes: memory.groupHeapBytes
    })
    const onChange = (server: Server | undefined): void => {
      life.program = server && {
        ...server,
        replicaOf: (log) => replicas.get(log),
        ask: () => Effect.die("the clients of this simulation connect to the RESP port"),
        failed: Effect.never,
        snapshot: Effect.suspend(() => Effect.forEach(replicas.values(), ({ snapshot }) => snapshot)),
        transfer: (to) => ofLeaders([...replicas.values()]).transfer(to)
      }
    }
    return serve(file, id, (log) => this.#observer(id, life, log), onChange).pipe(
      Effect.tapCause((cause) =>
        Effect.sync(() => {
          const error = Cause.squash(cause)
          if (error instanceof DivergenceError && !life.over) this.violate("NoDivergence", error.message)
        })
      ),
      // The stop of a server that awaits its admission interrupts the wait for its replica.
      Effect.catchCause((cause) =>
        life.stopping && Cause.hasInterruptsOnly(cause) ? Effect.never : Effect.failCause(cause)
      ),
      // A server that is stopped during its start finds its storage closed.
      Effect.catch((error) => life.stopping ? Effect.never : Effect.fail(error as StorageError)),
      Effect.provideService(InspectReplica, this.#inspector(id, life, replicas)),
      Effect.provideContext(environmentOf(this, this.#options, id, life, this.diskOf(id, life)))
    )
  }

  #observer(id: ServerId, life: Life<Program>, log: string): Watching {
    return {
      resume: (_, durable) => Effect.succeed(durable),
      taken: () => {},
      durable: (steps) => {
        if (life.over) return
        for (const { step } of steps) {
          if (!step.sends.some((message) => message.type === "InstallSnapshotResponse" && message.done)) continue
          this.happens("snapshotsInstalled")
          this.#digests.loaded(log, id, "install")
          this.#installs.set(`${log} ${id}`, this.installsOf(log, id) + 1)
        }
        this.beforeSends(id, life)
      }
    }
  }

  /** Registers each replica that starts, and checks what it is asked and what it hands out. */
  #inspector(id: ServerId, life: Life<Program>, replicas: Map<string, LogReplica>): Inspector {
    const { applyMs = 0, recordsStates } = this.#options
    return (log, started, machine) =>
      Effect.gen({ self: this }, function*() {
        // A replica outside the log's servers may have another log. Only its replies to clients are judged.
        if (!this.#isMember(log, id)) return started
        const assumptions = this.#assumptionsOf(log)
        const replica = this.#trueStates.watch(log, started, machine, {
          happens: (what) => this.happens(what),
          violate: (property, detail) => this.violate(property, detail),
          isOver: () => life.over,
          onState: (state, index) => assumptions?.has(state, index)
        })
        const { lastIndex: lastStored, snapshotIndex } = yield* replica.status
        if (snapshotIndex > 0) {
          this.happens("snapshotsLoaded")
          this.#digests.loaded(log, id, "restart")
        }
        const [group, replayMs] = [log === defaultGroup ? 1 : Number(log), this.replayMs ?? applyMs]
        replica.onApplied((index, state) => {
          if (life.over) return
          this.hostOf(id).works(index <= lastStored ? replayMs : applyMs)
          if (recordsStates !== true || log === controllerName) return
          this.applied.add(this.restores.length, group, index, state as ReplicaState, this.now)
          this.#lastApplied.get(id)!.set(group, { index, state: state as ReplicaState })
        })
        replicas.set(log, replica as unknown as LogReplica)
        yield* Effect.addFinalizer(() => Effect.sync(() => replicas.delete(log)))
        if (log === controllerName) return replica
        const asked = (request: unknown): void => {
          this.#proposals.asked(id, request)
          assumptions?.asked(request as GroupCommand)
        }
        const answered = (request: unknown, answer: Answer<unknown>): void => {
          this.#proposals.answered(request, answer)
          if (answer.type === "replied") assumptions?.answered(request as GroupCommand, answer.reply as GroupReply)
        }
        const ask: typeof replica.ask = (request, timeoutMs) =>
          Effect.suspend(() =>
            life.over ? replica.ask(request, timeoutMs) : Effect.tap(
              Effect.andThen(Effect.sync(() => asked(request)), replica.ask(request, timeoutMs)),
              (answer: Answer<unknown>) => Effect.sync(() => life.over || answered(request, answer))
            )
          )
        return { ...replica, ask }
      })
  }

  /** Shows one replica to the checks of the proofs' assumptions; `undefined`: the cluster has no shards. */
  #assumptionsOf(log: string): ReplicaWatch | undefined {
    if (this.sharing === undefined) return undefined
    let latest: { readonly index: number; readonly state: GroupState } | undefined
    return {
      has: (state, index) => {
        if (log === controllerName) return this.#migrations.controllerHas(state as KV)
        if (latest !== undefined && index <= latest.index) return
        const before = latest?.index === index - 1 ? latest.state : undefined
        latest = { index, state: state as GroupState }
        this.#migrations.groupHas(Number(log), before, latest.state)
        this.transactions.groupHas(before, latest.state)
      },
      asked: (command) => {
        this.#migrations.asked(Number(log), command)
        this.transactions.asked(command)
      },
      answered: (command, reply) => latest && this.transactions.answered(command, reply, latest.state)
    }
  }

  /** What else holds while a server compares digests, for the coverage. */
  #circumstancesOf(id: ServerId): ReadonlyArray<string> {
    return [
      ...this.restores.length > 0 ? ["restore"] : [],
      ...this.network.conditions.lossPercent > 0 ? ["loss"] : [],
      ...[...this.founders.values()].some((ids) => ids.includes(id)) ? [] : ["added"]
    ]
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
