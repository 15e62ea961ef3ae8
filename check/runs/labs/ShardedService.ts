/**
 * The operations of the sharded lab suites, on a simulation of real groups, their controller and sharded clerks
 * (check/runs/simulation/shards): joins, leaves, group outages and reads.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type { ClerkError } from "../../../src/client/Clerk.ts"
import type { ServerId } from "../../../src/raft/Server.ts"
import { holderOf } from "../../../src/shards/Configs.ts"
import type { Config, GroupId, Shard, Wish } from "../../../src/shards/Configs.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import type { Configuration } from "../../../src/shell/Configuration.ts"
import type { Outcome } from "../../../src/shell/shards/ControllerRequests.ts"
import { wish } from "../simulation/shards/SimulatedAdmin.ts"
import { inOrder } from "../simulation/replicas/Network.ts"
import { ShardedSimulation } from "../simulation/shards/ShardedSimulation.ts"
import { LabClients, telling } from "./LabClients.ts"
import type { Client } from "./LabClients.ts"
import { usualConfiguration } from "./Lab.ts"
import type { Lab } from "./Lab.ts"
import { chanceOf, unreliable } from "./Service.ts"

const shards = 10

/** The controller has servers of its own, so that groups can be down. */
const controller: ReadonlyArray<ServerId> = ["s1", "s2", "s3"]

export interface SharedOptions {
  /** How many servers each group has, from group 1 on. */
  readonly groups: ReadonlyArray<number>
  /** Bytes of the log after which there is a snapshot; absent: never. */
  readonly maxRaftStateBytes?: number
  /** As labrpc's; until `heal`. */
  readonly unreliable?: boolean
  /** What a piece of a shard measures. */
  readonly pieceSize?: number
}

const groupsOf = (sizes: ReadonlyArray<number>): ReadonlyMap<GroupId, ReadonlyArray<ServerId>> => {
  let last = controller.length
  return new Map(sizes.map((size, n) => [n + 1, Array.from({ length: size }, () => `s${++last}`).sort()]))
}

/** One for each shard, in their order, and again, so many times. */
export const keysOfShards = (times: number, prefix = "k"): ReadonlyArray<string> => {
  const found = Array.from({ length: shards }, (): Array<string> => [])
  for (let n = 0; found.some(({ length }) => length < times); n++)
    found[shardOf(`${prefix}${n}`, shards) - 1]!.push(`${prefix}${n}`)
  return Array.from({ length: times }, (_, n) => found.map((keys) => keys[n]!)).flat()
}

export class ShardedService extends LabClients<ShardedSimulation> {
  constructor(
    configuration: Configuration,
    seed: number,
    { groups: sizes, pieceSize = 100, unreliable: isUnreliable }: SharedOptions
  ) {
    const groups = groupsOf(sizes)
    const events = new Set<string>()
    super(
      new ShardedSimulation({
        ...chanceOf(seed),
        sharing: { shards, groups, controller },
        pieceSize,
        configuration: { ...configuration, servers: [...controller, ...[...groups.values()].flat()] },
        conditions: isUnreliable === true ? unreliable : inOrder,
        count: (event) => events.add(event)
      }),
      events
    )
  }

  get config(): Config {
    return this.world.config
  }

  // The administrator.

  /** Who doesn't hear what has become of it wishes again: then it can only be refused if it was done. */
  readonly change = Effect.fnUntraced({ self: this }, function*(this: ShardedService, wished: Wish) {
    let outcome: Outcome | undefined
    let mayBeDone = false
    while ((outcome = yield* wish(this.world, wished, 30_000))?.type === "unknown") mayBeDone = true
    if (outcome?.type === "done") return outcome.config
    this.expect(
      mayBeDone && outcome?.type === "refused",
      `${JSON.stringify(wished)} is done, not ${JSON.stringify(outcome)}`
    )
    return this.config
  })

  join(...groups: ReadonlyArray<GroupId>): Effect.Effect<Config> {
    return this.change({ type: "join", groups })
  }

  leave(...groups: ReadonlyArray<GroupId>): Effect.Effect<Config> {
    return this.change({ type: "leave", groups })
  }

  move(shard: Shard, group: GroupId): Effect.Effect<Config> {
    return this.change({ type: "move", shard, group })
  }

  /** Waits for a leader of the controller, other than `former`. */
  controllerLeader(former?: ServerId): Effect.Effect<ServerId> {
    return Effect.suspend(() => {
      const id = this.world.leaderOf(this.world.controller)
      return id === undefined || id === former ? Effect.delay(this.controllerLeader(former), 5) : Effect.succeed(id)
    })
  }

  /** Asks the controller's leader for the latest configuration, as `lockstep admin config` does. */
  readonly query: Effect.Effect<Config> = Effect.gen({ self: this }, function*() {
    for (;;) {
      const id = yield* this.controllerLeader()
      const outcome = yield* this.world.within(id, this.world.program(id)!.shards.wishes()!.latest)
      if (outcome.type === "done") return outcome.config
      yield* Effect.sleep(50)
    }
  })

  /** Waits until every group has what it is to have; fails after so many milliseconds. */
  settled(limit = 10_000): Effect.Effect<void> {
    return Effect.suspend(() => {
      const { world } = this
      const end = world.simulator.now + limit
      return Effect.andThen(
        world.until(() => world.isSettled || world.simulator.now > end),
        Effect.sync(() => this.expect(world.isSettled, `all shards have moved after ${limit} ms: ${world.groupsText}`))
      )
    })
  }

  // Groups.

  #servers(groups: ReadonlyArray<GroupId>): ReadonlyArray<ServerId> {
    return groups.flatMap((g) => this.world.groups.get(g)!.ids)
  }

  down(...groups: ReadonlyArray<GroupId>): void {
    for (const id of this.#servers(groups)) this.world.crash(id)
  }

  up(...groups: ReadonlyArray<GroupId>): void {
    for (const id of this.#servers(groups)) this.world.start(id)
  }

  // Keys.

  /** The group that is to have the key. */
  holderOf(key: string): GroupId | null {
    return holderOf(this.config, shardOf(key, shards))
  }

  /** So many for each shard, each with its own value. */
  fill(
    client: Client,
    times = 1,
    value: (key: string) => string = (key) => `value of ${key}`
  ): Effect.Effect<ReadonlyMap<string, string>, ClerkError> {
    const keys = keysOfShards(times)
    return Effect.as(
      Effect.forEach(keys, (key) => client.put(key, value(key)), { concurrency: shards }),
      new Map(keys.map((key) => [key, value(key)]))
    )
  }

  /** Everybody is there, with the value that it should have. */
  check(client: Client, values: ReadonlyMap<string, string>): Effect.Effect<void, ClerkError> {
    return Effect.forEach(
      values,
      ([key, value]) =>
        Effect.map(client.get(key), (found) => this.expect(found === value, `${key} is ${value}, not ${found}`)),
      { concurrency: shards, discard: true }
    )
  }

  /** The same, and then each is made longer; what they are now. */
  extend(
    client: Client,
    values: ReadonlyMap<string, string>,
    by: string
  ): Effect.Effect<ReadonlyMap<string, string>, ClerkError> {
    return Effect.andThen(
      this.check(client, values),
      Effect.as(
        Effect.forEach(values, ([key]) => client.append(key, by), { concurrency: shards }),
        new Map([...values].map(([key, value]) => [key, value + by]))
      )
    )
  }

  /** Sessions keep the last answers: by now short ones. */
  askShortly(client: Client): Effect.Effect<void, ClerkError> {
    return Effect.forEach(keysOfShards(1, "absent"), (key) => client.get(key), { discard: true })
  }

  /** While these groups are down, keys are read that are not theirs, within 2 s, and no others. */
  readonly downCheck = Effect.fnUntraced(
    { self: this },
    function*(this: ShardedService, values: ReadonlyMap<string, string>, ...groups: ReadonlyArray<GroupId>) {
      this.down(...groups)
      const readers = yield* this.clients(values.size, { patience: 2000 })
      const read = new Set<string>()
      yield* Effect.forEach([...values], ([key, value], n) =>
        Effect.match(readers[n]!.get(key), {
          onFailure: () => {},
          onSuccess: (found) => {
            this.expect(found === value, `${key} is ${value}, not ${found}`)
            read.add(key)
          }
        }), { concurrency: "unbounded" })
      for (const key of values.keys()) {
        const holder = this.holderOf(key)!
        this.expect(
          read.has(key) !== groups.includes(holder),
          `${key} of group ${holder} is ${read.has(key) ? "" : "not "}read while ${groups.join(" and ")} are down`
        )
      }
      return read.size
    }
  )

  /** Somebody for each shard, who appends to a key of it again and again; the result ends that, and checks what has come of it. */
  readonly appenders = Effect.fnUntraced({ self: this }, function*(this: ShardedService, pause: number) {
    let goesOn = true
    const clients = yield* this.clients(shards)
    const fibers = yield* Effect.forEach(
      keysOfShards(1, "a"),
      (key, n) =>
        Effect.forkChild(Effect.gen({ self: this }, function*() {
          const client = clients[n]!
          let expected = ""
          for (let k = 0; goesOn; k++) {
            yield* client.append(key, `${k} `)
            expected += `${k} `
            yield* Effect.sleep(pause)
          }
          const found = yield* client.get(key)
          this.expect(found === expected, `what was appended to ${key} is there once: ${expected}, not ${found}`)
          return expected.split(" ").length - 1
        }))
    )
    return Effect.suspend(() => {
      goesOn = false
      return Effect.map(
        Effect.forEach(fibers, (fiber) => Fiber.join(fiber)),
        (counts) => counts.reduce((sum, n) => sum + n, 0)
      )
    })
  })

  heal(): void {
    this.world.network.heal()
    this.world.network.conditions = inOrder
  }

  // Sizes, in bytes.

  /** Of the server's log and its snapshot. */
  storedBytes(g: GroupId, id: ServerId): { readonly log: number; readonly snapshot: number } {
    const { log, snapshot } = this.world.groups.get(g)!.disks.get(id)!
    return {
      log: Buffer.byteLength(JSON.stringify(log)),
      snapshot: snapshot.data.reduce((sum, piece) => sum + Buffer.byteLength(piece), 0)
    }
  }
}

/** A story told to groups that share the keys out, and their clients; what it returns was measured. */
export const shardedService = (
  id: string,
  title: string,
  story: (s: ShardedService) => Effect.fn.Return<string | void, unknown>,
  options: SharedOptions = { groups: [3, 3, 3] }
): Lab => ({
  id,
  title,
  kind: "replicas",
  run: (seed) => {
    const configuration = usualConfiguration(3, seed, {
      configuration: (usual) => ({ ...usual, maxRaftStateBytes: options.maxRaftStateBytes ?? -1 })
    })
    const s = new ShardedService(configuration, seed, options)
    return telling({ id, title }, seed, s, story, (told, limit) => s.world.run(() => told, limit))
  }
})
