/**
 * A simulated sharded cluster: real replicas of each group and of the controller (src/shell/replica), shard migration
 * (src/shell/shards), clients with sharded clerks, and failing machines. Each group is observed like an unsharded
 * cluster (`../replicas/World.ts`). Cross-group invariants are checked at each entry.
 */
import * as Effect from "effect/Effect"
import * as Scope from "effect/Scope"
import { readAnswer } from "../../../../src/client/Frontend.ts"
import type { Servers } from "../../../../src/client/Servers.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { MeasuredKV } from "../../../../src/kv/Machine.ts"
import { valueOf } from "../../../../src/kv/Map.ts"
import type { KV, Reply, Request, Time } from "../../../../src/kv/Sessions.ts"
import type { Machine } from "../../../../src/raft/Machine.ts"
import { Members } from "../../../../src/raft/Server.ts"
import type { Configuration as Configured, Entry, ServerId } from "../../../../src/raft/Server.ts"
import { InitConfig } from "../../../../src/shards/Configs.ts"
import type { Config, GroupId, Shard } from "../../../../src/shards/Configs.ts"
import { decodeRequest } from "../../../../src/shards/Encoding.ts"
import { awaited } from "../../../../src/shards/Group.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import type { GroupReply, GroupCommand, GroupState } from "../../../../src/shards/Machine.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import type { Configuration } from "../../../../src/shell/Configuration.ts"
import { Observer } from "../../../../src/shell/replica/Observer.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import type { Readable, Replicated } from "../../../../src/shell/replica/Replica.ts"
import type { Changed } from "../../../../src/shell/replica/MembershipStatus.ts"
import { controllerName } from "../../../../src/shell/GroupMembership.ts"
import { groupsOf } from "../../../../src/shell/Sharding.ts"
import type { Sharding } from "../../../../src/shell/Sharding.ts"
import type { GroupReplica } from "../../../../src/shell/shards/MigrationDriver.ts"
import { serveShards } from "../../../../src/shell/shards/Shards.ts"
import type { Shards } from "../../../../src/shell/shards/Shards.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { routeByGroup } from "../../../../src/shell/transport/GroupControl.ts"
import type { GroupControl } from "../../../../src/shell/transport/GroupControl.ts"
import { Mail, Transport } from "../../../../src/shell/Transport.ts"
import type { Change } from "../../fuzz/Change.ts"
import type { Violation } from "../../fuzz/Run.ts"
import { DeletedAfterArrival, HasOnlyItsOwn, OneServes } from "../../../models/shards/Properties.ts"
import type { ShardedWorld } from "../../../models/shards/ShardedKV.ts"
import { Machines } from "../replicas/Machines.ts"
import type { Life, MachinesOptions, Serving } from "../replicas/Machines.ts"
import type { Address } from "../replicas/Network.ts"
import type { Observed } from "../replicas/Observed.ts"
import { ObservedStore } from "../replicas/ObservedStore.ts"
import { ChunkWatch } from "./ChunkWatch.ts"
import { MigrationWatch } from "./MigrationWatch.ts"
import { ObservedGroup } from "./ObservedGroup.ts"

export interface ShardedSimulationOptions extends MachinesOptions {
  readonly sharing: Sharding
  /** As `serveShards` takes it. */
  readonly pieceSize: number
  /** Of every group; `servers`: all that there are. */
  readonly configuration: Configuration
  /** Sees each step that counts. */
  readonly onStep?: (change: Change) => void
}

/** What a server runs. */
export interface ShardedProgram extends Serving {
  readonly groups: ReadonlyMap<GroupId, GroupReplica>
  readonly shards: Shards
}

export class ShardedSimulation extends Machines<ShardedProgram> {
  readonly sharing: Sharding
  readonly controller: ObservedStore
  readonly groups: ReadonlyMap<GroupId, ObservedGroup>
  protected readonly pieceSize: number
  protected readonly configuration: Configuration
  /** Those that the controller has decided, from number 1 on. */
  readonly #configs: Array<Config> = []
  readonly #chunks = new ChunkWatch(this)
  readonly #migrations = new MigrationWatch(this)

  /** `later`: by which ids some of these take part that have lost a disk. */
  constructor(
    options: ShardedSimulationOptions,
    later: (servers: ReadonlyArray<ServerId>) => ReadonlyArray<ServerId> = () => []
  ) {
    const { configuration, count = () => {}, onStep = () => {}, sharing } = options
    super(configuration.servers, options)
    this.configuration = configuration
    this.sharing = sharing
    this.pieceSize = options.pieceSize
    const { settings } = configuration
    const hearing = (name: string, observed: () => Observed) => ({
      count,
      step: (change: Change) => {
        if (isNews(change)) this.tellStep(observed(), change, `${name.slice(0, 1)} `)
        if (name === controllerName) this.#controllerHas(this.controller.machine(change.taken.server))
        onStep(change)
      },
      violation: ({ detail, property }: Violation) =>
        this.violate(property, `${name === controllerName ? name : `group ${name}`}: ${detail}`)
    })
    this.controller = new ObservedStore(
      [...sharing.controller, ...later(sharing.controller)],
      settings,
      hearing(controllerName, () => this.controller),
      sharing.controller
    )
    this.groups = new Map(
      [...sharing.groups].map(
        ([g, ids]): [GroupId, ObservedGroup] => [
          g,
          new ObservedGroup(g, sharing.shards, [...ids, ...later(ids)], settings, {
            ...hearing(String(g), () => this.groups.get(g)!),
            entry: (before, after, entry) => {
              this.#entry(g, before, after)
              this.#checkAssumptions(g, before, after, entry)
            }
          }, ids)
        ]
      )
    )
  }

  /** Starts all servers and lets the story happen; what was violated, if anything. */
  run(story: (world: ShardedSimulation) => Effect.Effect<void, unknown>, limit = Infinity): Violation | undefined {
    return this.tellStory(Effect.suspend(() => story(this)), limit)
  }

  /** The latest configuration that is decided. */
  get config(): Config {
    return this.#configs.at(-1) ?? InitConfig(this.sharing.shards)
  }

  /** Sees each state of the controller's replicas. After restarts, all of them may be behind a decided configuration. */
  #controllerHas(kv: KV): void {
    this.#migrations.controllerHas(kv)
    for (;;) {
      const value = valueOf(kv.data, String(this.#configs.length + 1))
      if (value === null) return
      this.#configs.push(JSON.parse(value) as Config)
    }
  }

  /** The first servers of a group, or of the controller. */
  firstOf(name: string): ReadonlyArray<ServerId> {
    return name === controllerName ? this.sharing.controller : this.sharing.groups.get(Number(name))!
  }

  /** Who leads the replicas of this log. */
  leaderOf({ ids, servers }: Observed): ServerId | undefined {
    const server = (id: ServerId) => servers.get(this.idOf(id))!
    const leaders = this.ids.filter((id) =>
      ids.includes(this.idOf(id)) && this.program(id) !== undefined && server(id).role === "leader"
    )
    return leaders.sort((a, b) => server(b).currentTerm - server(a).currentTerm)[0]
  }

  /** Whether shards of the group are under way. */
  isMoving(g: GroupId): boolean {
    const { state } = this.groups.get(g)!
    return state.leaving.length > 0 || awaited(state, g).length > 0
  }

  get isMovingAnywhere(): boolean {
    return [...this.groups.keys()].some((g) => this.isMoving(g))
  }

  /** All groups of replicas, by name. */
  get logs(): ReadonlyMap<string, Observed> {
    return new Map<string, Observed>([
      [controllerName, this.controller],
      ...[...this.groups].map(([g, observed]) => [String(g), observed] as const)
    ])
  }

  /** Which shards each group has, awaits and hands on. */
  get groupsText(): string {
    const text = ([g, { state }]: [GroupId, ObservedGroup]) =>
      `group ${g} in ${state.config.num} has ${Table.keys(state.shards).join(" ")}, awaits ${
        awaited(state, g).join(" ")
      }, hands on ${state.leaving.map(({ shard }) => shard).join(" ")}`
    return [`latest configuration ${this.config.num}`, ...[...this.groups].map(text)].join("; ")
  }

  /** Of a group whose shards move, if there is one. */
  override get leading(): ServerId | undefined {
    const all = [...this.groups.keys()]
    const moving = all.filter((g) => this.isMoving(g))
    const g = this.chance.pick(moving.length > 0 ? moving : all)
    return this.leaderOf(this.groups.get(g)!)
  }

  /** When the key ends, as the group has it whose it is; null: never, or it is on its way. */
  endOf(key: string): Time | null {
    const shard = shardOf(key, this.sharing.shards)
    const ends = [...this.groups.values()].map(({ state }) => Table.get(state.shards, shard)?.kv.ends).find((one) =>
      one !== undefined
    )
    return ends === undefined ? null : Table.get(ends, key) ?? null
  }

  /** Every group has what the latest configuration gives it, and nothing else. */
  get isSettled(): boolean {
    const { num } = this.config
    return [...this.groups].every(([g, { state }]) =>
      state.config.num === num && state.arriving.size === 0 && !this.isMoving(g)
    )
  }

  override servers(): Servers["Service"] {
    const { ask, ids, look } = super.servers()
    /** By command: where it may have been taken, though there was no reply. */
    const silent = new Map<string, ServerId>()
    return {
      ids,
      look: look!,
      shardOf: (key) => shardOf(key, this.sharing.shards),
      ask: (server, request, patience, shard) =>
        Effect.map(ask(server, request, patience, shard), (answer) => {
          if (answer.type === "elsewhere") this.happens("askedElsewhere")
          if (request.type === "open") return answer
          const command = `${shard} ${request.session} ${request.seq}`
          const before = silent.get(command)
          if (answer.type === "unreachable" || answer.type === "notLeader") silent.set(command, server)
          else if (answer.type === "replied" && before !== undefined && !this.#haveAGroup(before, server))
            this.happens("retriesAfterMove")
          return answer
        })
    }
  }

  protected override reads(client: Address): Pick<Servers["Service"], "look"> {
    return {
      look: (id, keys, mode, patience) =>
        this.call(client, id, {
          put: ({ shards }) => readAnswer(shards.router.read, keys, mode, shardOf(keys[0]!, this.sharing.shards)),
          say: (answer) => {
            if (answer.type === "replied") this.happens(`reads.${mode}`)
            return answer
          }
        }, patience)
    }
  }

  #haveAGroup(a: ServerId, b: ServerId): boolean {
    return [...this.sharing.groups.values()].some((ids) => ids.includes(a) && ids.includes(b))
  }

  // Between groups.

  protected override mail(id: ServerId, life: Life<ShardedProgram>): Mail["Service"] {
    const mail = super.mail(id, life)
    const post = (dest: ServerId, text: string): void => {
      if (!life.over) this.#chunks.see(id, text)
      mail.post(dest, text)
    }
    return { ...mail, post }
  }

  #entry(g: GroupId, before: GroupState, after: GroupState): void {
    const isSame = before.config === after.config && before.leaving === after.leaving
      && before.arriving === after.arriving
      && before.shards.size === after.shards.size
    if (isSame) return
    const { config } = this
    if (after.config.num > config.num)
      return this.violate("HasOnlyItsOwn", `group ${g} takes configuration ${after.config.num}, which is not committed`)
    const worldWith = (state: GroupState): ShardedWorld => ({
      configs: this.#configs,
      groups: [...this.groups].map(([h, { state: other }]) => h === g ? state : other),
      logs: [...this.groups].map(() => ({ owners: [], since: 0, former: [] })),
      clients: {},
      messages: [],
      terms: []
    })
    const [was, is] = [worldWith(before), worldWith(after)]
    const local = { label: "", before: was, after: is, message: undefined, sends: [] }
    for (const p of [HasOnlyItsOwn, OneServes, DeletedAfterArrival]) {
      const holds = p.reads === "step" ? p.holds(local as never) : p.reads === "actors" && p.holds([is], null as never)
      if (!holds) this.violate(p.name, `group ${g}`)
    }
    this.#tellEntry(g, before, after)
  }

  #checkAssumptions(g: GroupId, before: GroupState, after: GroupState, entry: Entry): void {
    const command = entry.type === "command" ? decodeRequest(entry.value)?.request : undefined
    if (command !== undefined) this.#migrations.asked(g, command)
    this.#migrations.groupHas(g, before, after)
  }

  #tellEntry(g: GroupId, before: GroupState, after: GroupState): void {
    const tell = (what: string) => this.tell(`g${g}`, what)
    const { config } = after
    if (config !== before.config) tell(`is in configuration ${config.num}: ${config.holder.join(" ")}`)
    for (const s of Table.keys(after.shards)) if (Table.get(before.shards, s) === undefined) tell(`has shard ${s}`)
    for (const { dest, num, shard } of after.leaving)
      if (!has(before, shard, num)) tell(`migrates shard ${shard} of configuration ${num} to ${dest}`)
    for (const { num, shard } of before.leaving) {
      if (has(after, shard, num)) continue
      tell(`deletes shard ${shard} of configuration ${num}`)
      this.happens("shardsMoved")
    }
  }

  // What a server runs.

  #replica<State, Request, Reply, Gauges extends string>(
    id: ServerId,
    life: Life<ShardedProgram>,
    machine: Machine<State, Request, Reply, Gauges>,
    group: string,
    observed: Observed,
    mail: GroupControl
  ) {
    const configuration = { ...this.configuration, servers: this.firstOf(group) }
    const { observer, storage, transport } = this.surroundings(id, life, { group, configuration, observed })
    return replicate(machine, id, configuration).pipe(
      Effect.provideServiceEffect(Storage, storage),
      Effect.provideService(Transport, { ...transport, mail: mail.of(group) }),
      Effect.provideService(Observer, observer)
    )
  }

  protected override begin(id: ServerId, life: Life<ShardedProgram>) {
    const { sharing } = this
    const started = Effect.gen({ self: this }, function*() {
      const mail = routeByGroup(this.mail(id, life))
      const groups = new Map<GroupId, Readable<GroupState, GroupCommand, GroupReply>>()
      for (const g of groupsOf(sharing, id)) {
        groups.set(
          g,
          yield* this.#replica(id, life, groupMachine(g, sharing.shards), String(g), this.groups.get(g)!, mail)
        )
      }
      const all: Array<Replicated<never, unknown>> = [...groups.values()]
      let controller: Readable<MeasuredKV, Request, Reply> | undefined
      if (sharing.controller.includes(id)) {
        const replica = yield* this.#replica(id, life, mapMachine, controllerName, this.controller, mail)
        all.push(replica)
        controller = {
          ...replica,
          ask: (request, patience) => this.asked(id, life, request, replica.ask(request, patience))
        }
      }
      const shards = yield* Effect.provideService(serveShards({ sharing, pieceSize: this.pieceSize }), Mail, mail.own)
      for (const [g, replica] of groups) yield* shards.serve(g, replica)
      if (controller !== undefined) yield* shards.control(controller)
      return {
        groups,
        shards,
        ask: (request, patience, shard) => shards.router.ask(request, patience, shard!),
        snapshot: Effect.forEach(all, ({ snapshot }) => snapshot),
        ...ofLeaders(all),
        failed: Effect.raceAllFirst(all.map(({ failed }) => failed))
      } satisfies ShardedProgram
    })
    return started.pipe(
      Effect.provideService(Scope.Scope, life.scope),
      Effect.flatMap((program) => this.serves(life, program))
    )
  }

  /** The controller's leader asks itself, so nobody else sees it. */
  protected asked(
    id: ServerId,
    life: Life<ShardedProgram>,
    request: Request,
    answer: ReturnType<ShardedProgram["ask"]>
  ): ReturnType<ShardedProgram["ask"]> {
    return Effect.suspend(() => {
      if (!life.over) this.controller.asks(request)
      return Effect.tap(answer, (said) =>
        Effect.sync(() => {
          if (life.over) return
          this.controller.answers(id, request, said)
          if (said.type === "replied") this.controller.hears(said.reply)
        }))
    })
  }

  protected override underWay(machine: ServerId): number {
    const id = this.idOf(machine)
    return [...this.logs.values()].reduce(
      (sum, observed) => sum + (observed.ids.includes(id) ? observed.underWay(id) : 0),
      0
    )
  }

  protected override finish(): void {
    for (const observed of this.logs.values()) observed.finish()
  }

  // What clients see is in their history.

  protected override asks(): void {}

  protected override hears(): void {}

  protected override answers(): void {}
}

type Leading = Pick<Replicated<never, unknown>, "reconfigure" | "status" | "transfer">

/** What is wished of all servers, of the first of these logs that the server leads and that isn't so. */
export const ofLeaders = (all: ReadonlyArray<Leading>): Required<Pick<Serving, "reconfigure" | "transfer">> => {
  const first = (ask: (replica: Leading, configuration: Configured) => Effect.Effect<Changed> | undefined) =>
    Effect.gen(function*(): Effect.fn.Return<Changed> {
      for (const replica of all) {
        const { configuration, role } = yield* replica.status
        const asked = role === "leader" ? ask(replica, configuration) : undefined
        if (asked !== undefined) return yield* asked
      }
      return { type: "notLeader", leader: null }
    })
  return {
    reconfigure: (wish) =>
      first((replica, configuration) => {
        const own = (ids: ReadonlyArray<ServerId>) => Members(configuration).filter((id) => ids.includes(id))
        const [voters, learners] = [own(wish.voters), own(wish.learners)]
        return voters.length === 0 || learners.join() === configuration.learners.join()
          ? undefined
          : replica.reconfigure({ voters, learners })
      }),
    transfer: (to) =>
      first((replica, configuration) =>
        to === undefined || Members(configuration).includes(to) ? replica.transfer(to) : undefined
      )
  }
}

/** Whether the group hands the shard on in that configuration. */
const has = ({ leaving }: GroupState, s: Shard, n: number): boolean =>
  leaving.some(({ num, shard }) => shard === s && num === n)

/** Heartbeats of so many groups would fill the story. */
const isNews = ({ taken: { action, before, step: { server } } }: Change): boolean =>
  action === "RestartAction" || before.role !== server.role || before.currentTerm !== server.currentTerm
