/**
 * The production sharding tasks of several processes, on virtual time. Server `s1` has a fake controller, and every
 * other server has one fake log of a group, which the test starts and stops.
 */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Queue from "effect/Queue"
import * as Scope from "effect/Scope"
import * as Table from "../../../../src/kv/Table.ts"
import type { ServerId } from "../../../../src/raft/Server.ts"
import type { GroupId, Shard, Wish } from "../../../../src/shards/Configs.ts"
import type { Outcome } from "../../../../src/shell/shards/ControllerRequests.ts"
import type { Objection } from "../../../../src/shell/shards/GroupProbe.ts"
import { serveShards } from "../../../../src/shell/shards/Shards.ts"
import type { Shards } from "../../../../src/shell/shards/Shards.ts"
import { Inbox } from "../../../../src/shell/transport/Inboxes.ts"
import { Mail } from "../../../../src/shell/Transport.ts"
import type { Letter } from "../../../../src/shell/Transport.ts"
import { Controller } from "./InMemoryController.ts"
import { LogInMemory, shards } from "./InMemoryGroups.ts"

interface Process {
  readonly shards: Shards
  readonly inbox: Queue.Queue<Letter>
  readonly scope: Scope.Closeable
}

export class InMemoryCluster {
  readonly logs = new Map<ServerId, LogInMemory>()
  /** What each server's replica says of its limits and its memory. */
  readonly measurements = new Map<ServerId, object>()
  /** What a message becomes on its way. */
  alters: (text: string) => string = (text) => text
  readonly #groups = new Map<GroupId, ReadonlyArray<ServerId>>([[1, []], [2, []], [3, []]])
  readonly #processes = new Map<ServerId, Process>()

  /** Starts the controller, by default on a new store. */
  startController(controller = new Controller()): Effect.Effect<Controller, never, Scope.Scope> {
    return Effect.as(this.#start("s1", (tasks) => tasks.control(controller.replica)), controller)
  }

  /** Starts the only server of a group, on its earlier log if it has one. All cluster files name it from now on. */
  start(id: ServerId, group: GroupId): Effect.Effect<void, never, Scope.Scope> {
    const log = this.logs.get(id) ?? new LogInMemory(group, id)
    this.logs.set(id, log)
    this.#groups.set(group, [id])
    const status = Effect.sync(() => ({ measurements: this.measurements.get(id) ?? {} }))
    return this.#start(id, (tasks) => tasks.serve(group, { ...log.replicaOf(id), status }))
  }

  stop(id: ServerId): Effect.Effect<void> {
    const { scope } = this.#processes.get(id)!
    this.#processes.delete(id)
    return Scope.close(scope, Exit.void)
  }

  /** An admin request with `--force`. The groups then get time to act on it. */
  change(wish: Wish): Effect.Effect<Outcome> {
    return Effect.tap(this.#processes.get("s1")!.shards.wishes()!.grant(wish), this.settle)
  }

  readonly settle = Effect.sleep(4000)

  objection(wish: Wish): Effect.Effect<Objection | undefined> {
    const { catalogue, objection } = this.#processes.get("s1")!.shards
    return objection(catalogue.latest, wish)
  }

  refusalOf(id: ServerId): string | undefined {
    return this.#processes.get(id)!.shards.handovers.get(this.logs.get(id)!.group)!.refusal()
  }

  /** Puts a key into each shard of the server's log. */
  fill(id: ServerId): void {
    const log = this.logs.get(id)!
    for (const shard of Table.keys(log.state.shards)) {
      log.enter({ type: "serve", shard, request: { type: "open", timeout: 1e9 } })
      const session = Table.get(log.state.shards, shard)!.opened
      const operation = { op: "put", key: "k", value: "v" } as const
      log.enter({ type: "serve", shard, request: { type: "command", session, seq: 1, first: 1, operation } })
    }
  }

  /** The shards that the server's log has, each with its number of keys. */
  keysAt(id: ServerId): Readonly<Record<Shard, number>> {
    return Object.fromEntries(
      Table.entries(this.logs.get(id)!.state.shards).map(([shard, { kv }]) => [shard, kv.data.size])
    )
  }

  #start(
    id: ServerId,
    run: (tasks: Shards) => Effect.Effect<void, never, Scope.Scope>
  ): Effect.Effect<void, never, Scope.Scope> {
    return Effect.gen({ self: this }, function*() {
      const scope = yield* Scope.fork(yield* Effect.scope)
      const inbox = yield* Queue.unbounded<Letter>()
      const post = (dest: ServerId, text: string): void => {
        const target = this.#processes.get(dest)
        if (target !== undefined) Queue.offerUnsafe(target.inbox, { source: id, text: this.alters(text) })
      }
      const arrivals = new Inbox()
      const mail = Mail.of({ post, listen: arrivals.listen })
      yield* Effect.delay(Queue.takeAll(inbox), 1).pipe(
        Effect.map((letters) => letters.forEach((letter) => arrivals.put(letter))),
        Effect.forever,
        Effect.forkIn(scope)
      )
      const tasks = yield* serveShards({
        sharing: { shards, groups: this.#groups, controller: ["s1"] }
      }).pipe(Effect.tap(run), Effect.provideService(Mail, mail), Scope.provide(scope))
      this.#processes.set(id, { shards: tasks, inbox, scope })
    })
  }
}
