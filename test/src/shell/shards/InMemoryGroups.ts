/**
 * Fake groups with logs in memory, whose control messages are delayed and lost. The production migration code runs on
 * them, on virtual time. A group's leader commits at once; any other server names the leader.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type { Answer } from "../../../../src/client/Servers.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import { change, InitConfig } from "../../../../src/shards/Configs.ts"
import type { Config, GroupId, Wish } from "../../../../src/shards/Configs.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import type { GroupCommand, GroupReply, GroupState } from "../../../../src/shards/Machine.ts"
import { ConfigCache } from "../../../../src/shell/shards/ConfigCache.ts"
import { ClientTraffic } from "../../../../src/shell/shards/ClientTraffic.ts"
import { driveMigrations } from "../../../../src/shell/shards/MigrationDriver.ts"
import type { GroupReplica, MigrationDriver } from "../../../../src/shell/shards/MigrationDriver.ts"
import { decodeShardMessage } from "../../../../src/shell/shards/ShardMessages.ts"
import type { ShardMessage } from "../../../../src/shell/shards/ShardMessages.ts"
import { Mail } from "../../../../src/shell/Transport.ts"
import { Choices } from "../../../../check/runs/simulation/replicas/Choices.ts"
import { Host } from "../../../../check/runs/simulation/replicas/Host.ts"
import { Simulator } from "../../../../check/runs/simulation/replicas/Simulator.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"

export const shards = 4

/** Milliseconds until an entry is decided, and until a letter arrives. */
export const latency = { log: 3, mail: 1 }

export class LogInMemory {
  readonly group: GroupId
  readonly #machine: ReturnType<typeof groupMachine>
  readonly entries: Array<GroupCommand> = []
  #index = 0
  state: GroupState
  term = 1
  /** Nobody leads: `null`. */
  leader: ServerId | null

  constructor(group: GroupId, leader: ServerId) {
    this.group = group
    this.leader = leader
    this.#machine = groupMachine(group, shards)
    this.state = this.#machine.init
  }

  lead(leader: ServerId): void {
    this.leader = leader
    this.term++
  }

  enter(request: GroupCommand): GroupReply {
    this.entries.push(request)
    return this.apply(this.#machine.encode(request, 0, this.state))
  }

  /** Applies the text of an entry. */
  apply(value: string): GroupReply {
    const { reply, state } = this.#machine.apply(this.state, ++this.#index, { type: "command", term: this.term, value })
    this.state = state
    return reply!
  }

  replicaOf(id: ServerId): GroupReplica {
    return {
      id,
      applied: Effect.sync(() => ({ state: this.state, index: 0, term: this.term, leader: this.leader })),
      ask: (request) =>
        Effect.map(
          Effect.sleep(latency.log),
          (): Answer<GroupReply> =>
            this.leader === id
              ? { type: "replied", reply: this.enter(request) }
              : { type: "notLeader", leader: this.leader }
        ),
      readThen: (mode, view, callback) =>
        callback(
          this.leader === id || mode === "stale"
            ? { type: "replied", reply: view(this.state, 0, 0) }
            : { type: "notLeader", leader: this.leader }
        )
    }
  }
}

/** Each group has two servers of its own: `s11` and `s12`, `s21` and `s22`, … */
export class InMemoryGroups {
  readonly logs: ReadonlyMap<GroupId, LogInMemory>
  readonly #catalogue = new ConfigCache(shards)
  /** What was said, in its order. */
  readonly words: Array<ShardMessage> = []
  /** Whether a letter gets lost. */
  loses: (word: ShardMessage) => boolean = () => false
  /** After how many milliseconds a message arrives. */
  delayMs: (word: ShardMessage) => number = () => latency.mail
  /** By server, once `run` has started them. */
  readonly handovers = new Map<ServerId, MigrationDriver>()
  /** By server: its process's view of clients. */
  readonly traffic = new Map<ServerId, ClientTraffic>()
  readonly #simulator = new Simulator(new Choices([]))
  readonly #host = new Host(this.#simulator, new Chance(1))
  /** The groups of the cluster file. */
  readonly servers: Map<GroupId, ReadonlyArray<ServerId>>

  constructor(count: number) {
    const groups = Array.from({ length: count }, (_, n) => n + 1)
    this.servers = new Map(groups.map((g) => [g, [`s${g}1`, `s${g}2`]]))
    this.logs = new Map(groups.map((g) => [g, new LogInMemory(g, `s${g}1`)]))
  }

  /** The next configuration is known to all from now on. */
  wish(wish: Wish): Config {
    const config = change(this.#catalogue.latest ?? InitConfig(shards), wish)!
    this.#catalogue.learn([config])
    return config
  }

  /** The next configuration has these holders. The controller itself never lets a group both give and get shards. */
  assign(holder: Config["holder"]): void {
    const { groups, num } = this.#catalogue.latest
    this.#catalogue.learn([{ num: num + 1, groups, holder }])
  }

  /** Lets all groups do their part while the story is told, to its end. */
  run(story: Effect.Effect<void>): void {
    const post = (id: ServerId) => (dest: ServerId, text: string) => {
      const word = decodeShardMessage(text)!
      this.words.push(word)
      if (this.loses(word)) return
      this.#simulator.clock.after(this.delayMs(word), () => {
        if ("to" in word) this.handovers.get(dest)!.hear(id, word)
      })
    }
    const mailOf = (id: ServerId) => Mail.of({ post: post(id), listen: () => {} })

    const serve = (g: GroupId, id: ServerId) =>
      Effect.gen({ self: this }, function*() {
        const options = {
          group: g,
          replica: this.logs.get(g)!.replicaOf(id),
          catalogue: this.#catalogue,
          groups: this.servers
        }
        const traffic = new ClientTraffic()
        // There is no controller, so a group takes every configuration without a claim.
        const tenures = {
          claim: () => {},
          receives: () => true,
          course: (_, next) => Effect.succeed({ type: next === undefined ? "wait" : "take" })
        }
        const handover: MigrationDriver = yield* driveMigrations({ ...options, tenures, traffic })
        this.traffic.set(id, traffic)
        this.handovers.set(id, handover)
      }).pipe(Effect.provideService(Mail, mailOf(id)))

    const all = Effect.forEach(this.servers, ([g, ids]) => Effect.forEach(ids, (id) => serve(g, id)))
    const ending = this.#simulator.run(Effect.scoped(Effect.andThen(all, story)), this.#host.context)
    if (ending.type !== "done") throw new Error(`the story is ${ending.type}`)
    if (Exit.isFailure(ending.exit)) throw Cause.squash(ending.exit.cause)
  }
}
