/**
 * The membership of each group of a sharded cluster, as known to one process. The cluster file gives the initial
 * members; after the first membership change, the group's log does. Processes exchange the committed configurations
 * (`shards/MembershipGossip.ts`).
 */
import { Configuration, Members, Voters } from "../raft/Server.ts"
import type { Index, ServerId } from "../raft/Server.ts"
import type { GroupId, Shard } from "../shards/Configs.ts"
import type { Sharding } from "./Sharding.ts"
import type { GroupId as GroupName } from "./Transport.ts"

/** The controller's group, by the name that its messages and its folder have; those of the others are their numbers. */
export const controllerName = "controller"

/** A configuration, and which entry of the group's log it is; 0: the cluster file has it. */
export interface Enrolled {
  readonly configuration: Configuration
  readonly index: Index
}

export class GroupMembership implements Sharding {
  readonly shards: Shard
  readonly hashTags: boolean
  /** Those that vote. The map stays the same one, and what it has doesn't. */
  readonly groups = new Map<GroupId, ReadonlyArray<ServerId>>()
  #controller: ReadonlyArray<ServerId> = []
  /** The latest that are known to be committed. */
  readonly #latest = new Map<GroupName, Enrolled>()
  /** By which this process' own replicas go. */
  readonly #inForce = new Map<GroupName, Enrolled>()
  readonly #heard: Array<() => void> = []

  constructor({ controller, groups, hashTags = false, shards }: Sharding) {
    this.shards = shards
    this.hashTags = hashTags
    const first = [...groups].map(([g, ids]) => [String(g), ids] as const)
    for (const [name, ids] of [...first, [controllerName, controller] as const]) {
      this.#enrol(name, { configuration: Configuration([ids], []), index: 0 })
    }
  }

  get controller(): ReadonlyArray<ServerId> {
    return this.#controller
  }

  /** By name: of each group, how far its changes are known here. */
  get indices(): Readonly<Record<GroupName, Index>> {
    return Object.fromEntries([...this.#latest].map(([name, { index }]) => [name, index]))
  }

  #enrol(name: GroupName, enrolled: Enrolled): void {
    this.#latest.set(name, enrolled)
    const voters = Voters(enrolled.configuration)
    if (name === controllerName) this.#controller = voters
    else this.groups.set(Number(name), voters)
  }

  /** From now on `hear` is told whenever anything changes. */
  watch(hear: () => void): void {
    this.#heard.push(hear)
  }

  #tell(): void {
    for (const hear of this.#heard) hear()
  }

  /** This is committed. */
  learn(name: GroupName, enrolled: Enrolled): void {
    if (enrolled.index <= (this.#latest.get(name)?.index ?? 0)) return
    this.#enrol(name, enrolled)
    this.#tell()
  }

  /** The process' own replica of the group goes by this. */
  goBy(name: GroupName, enrolled: Enrolled, committed: boolean): void {
    // That of a server that waits to be told of one.
    if (Members(enrolled.configuration).length === 0) return
    this.#inForce.set(name, enrolled)
    if (committed) this.learn(name, enrolled)
    this.#tell()
  }

  /** The process has no replica of the group any more. */
  leave(name: GroupName): void {
    this.#inForce.delete(name)
    this.#tell()
  }

  /** What whoever knows only so much hasn't heard of. */
  after(indices: Readonly<Record<GroupName, Index>>): ReadonlyArray<readonly [GroupName, Enrolled]> {
    return [...this.#latest].filter(([name, { index }]) => index > (indices[name] ?? 0))
  }

  at(name: GroupName): Enrolled | undefined {
    return this.#latest.get(name)
  }

  /** What the process goes by, and what is committed as far as it knows. */
  get #all(): ReadonlyArray<Enrolled> {
    return [...this.#inForce.values(), ...this.#latest.values()]
  }

  get members(): ReadonlySet<ServerId> {
    return new Set(this.#all.flatMap(({ configuration }) => Members(configuration)))
  }

  /** Who gets the group's log. */
  membersOf(name: GroupName): ReadonlyArray<ServerId> {
    const { configuration } = this.#inForce.get(name) ?? this.#latest.get(name) ?? {}
    return configuration === undefined ? [] : Members(configuration)
  }

  /** Where a member is reached (`placeText`), if a log says so. */
  placeOf(id: ServerId): string | undefined {
    // The latest word on it, as far as different logs can be compared.
    return this.#all.toSorted((a, b) => b.index - a.index).find(({ configuration }) => configuration.places?.[id] !== undefined)?.configuration.places![id]
  }

  /** The groups that have this server, `byLog`: not only by the cluster file. */
  namesOf(id: ServerId, byLog: boolean): ReadonlyArray<GroupName> {
    return [...this.#latest].flatMap(([name, { configuration, index }]) =>
      Members(configuration).includes(id) && (index > 0 || !byLog) ? [name] : [])
  }

  /** Whether a log has this server: after a start its own may, before it knows what is committed. */
  hasByLog(id: ServerId): boolean {
    return this.#all.some(({ configuration, index }) => index > 0 && Members(configuration).includes(id))
  }

  /** Whether the group goes on without this server, which has a replica of it. */
  isWithout(name: GroupName, id: ServerId): boolean {
    const latest = this.#latest.get(name)
    return latest !== undefined && !Members(latest.configuration).includes(id) && latest.index >= (this.#inForce.get(name)?.index ?? 0)
  }

  /** Who must know the disk of a server that is in these groups. */
  participantsOf(names: ReadonlyArray<GroupName>) {
    const own = names.flatMap((name) => this.#inForce.get(name) ?? this.#latest.get(name) ?? [])
    const changed = own.filter(({ index }) => index > 0)
    return {
      voters: own.flatMap(({ configuration }) => configuration.voters),
      logged: changed.flatMap(({ configuration }) => configuration.voters.flat()),
      ...changed.length === 0 ? {} : { places: {} }
    }
  }
}
