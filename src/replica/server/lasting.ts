/**
 * A replica and a mailbox that outlast the restarts of their server. A server with a new disk restarts under a new id
 * when `lockstep admin replace` gives it one. Its replica has not started by then, so a replica starts at most once.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type { Answer } from "../../client/Servers.ts"
import type { Pending } from "../../shell/admin/AwaitingAdmission.ts"
import type { Standing } from "../../shell/identity/IdentityService.ts"
import type { RunningReplica } from "../../shell/replica/Replica.ts"
import type { StorageError } from "../../shell/Storage.ts"
import type { Letter, Mail } from "../../shell/Transport.ts"

const noLeader: Effect.Effect<Answer<never>> = Effect.succeed({ type: "notLeader", leader: null })

/** A server under one id. */
export interface Life<State, Request, Reply, Gauges extends string> {
  readonly replica: Pending<State, Request, Reply, Gauges>
  readonly mail: Mail["Service"]
  readonly hasOtherDisk: Standing["Service"]["hasOtherDisk"]
}

export interface Server<State, Request, Reply, Gauges extends string> {
  /**
   * Until the server's disk is admitted, `id` may change, `applied` waits, and requests and reads find no leader. Each
   * effect looks the replica up when it runs, so a retry reaches one that has started meanwhile.
   */
  readonly replica:
    & Pick<
      RunningReplica<State, Request, Reply, Gauges>,
      | "applied"
      | "ask"
      | "failed"
      | "id"
      | "read"
      | "reconfigure"
      | "removed"
      | "snapshot"
      | "status"
      | "subscribe"
      | "transfer"
    >
    & Pick<Standing["Service"], "hasOtherDisk">
  readonly mail: Mail["Service"]
}

export class Lasting<State, Request, Reply, Gauges extends string> {
  #life: Life<State, Request, Reply, Gauges>
  #running: RunningReplica<State, Request, Reply, Gauges> | undefined
  readonly #started = Deferred.makeUnsafe<RunningReplica<State, Request, Reply, Gauges>, StorageError>()
  readonly #readers: Array<(letter: Letter) => void> = []
  readonly #subscribers = new Set<Parameters<RunningReplica<State, Request, Reply, Gauges>["subscribe"]>[0]>()

  constructor(life: Life<State, Request, Reply, Gauges>) {
    this.#life = life
  }

  restart(life: Life<State, Request, Reply, Gauges>): void {
    this.#life = life
    for (const reader of this.#readers) life.mail.listen(reader)
  }

  /** Takes over the replica that `started` gives, or its failure. */
  attach(started: Effect.Effect<RunningReplica<State, Request, Reply, Gauges>, StorageError>): Effect.Effect<unknown> {
    const follow = (running: RunningReplica<State, Request, Reply, Gauges>): void => {
      this.#running = running
      running.subscribe((applied) => this.#subscribers.forEach((subscriber) => subscriber(applied)))
    }
    return Deferred.into(Effect.tap(started, (running) => Effect.sync(() => follow(running))), this.#started)
  }

  get server(): Server<State, Request, Reply, Gauges> {
    const life = () => this.#life
    const started = Deferred.await(this.#started)
    const unlessFailed = Effect.catchCause(started, () => Effect.never)
    return {
      replica: {
        get id() {
          return life().replica.id
        },
        ask: (request, timeoutMs) => Effect.suspend(() => life().replica.ask(request, timeoutMs)),
        status: Effect.suspend(() => life().replica.status),
        snapshot: Effect.suspend(() => life().replica.snapshot),
        reconfigure: (request) => Effect.suspend(() => life().replica.reconfigure(request)),
        hasOtherDisk: (id) => life().hasOtherDisk(id),
        transfer: (to) => Effect.suspend(() => life().replica.transfer(to)),
        read: (mode, view) => Effect.suspend(() => this.#running?.read(mode, view) ?? noLeader),
        applied: Effect.flatMap(unlessFailed, ({ applied }) => applied),
        subscribe: (subscriber) => {
          this.#subscribers.add(subscriber)
          return () => void this.#subscribers.delete(subscriber)
        },
        removed: Effect.flatMap(unlessFailed, ({ removed }) => removed),
        failed: Effect.flatMap(started, ({ failed }) => failed)
      },
      mail: {
        post: (dest, text) => life().mail.post(dest, text),
        listen: (reader) => {
          this.#readers.push(reader)
          life().mail.listen(reader)
        }
      }
    }
  }
}
