/** A program with the client library: a clerk with sessions, which coordinates its own cross-shard swaps, and locks. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import { makeClerk } from "../../../../src/client/Clerk.ts"
import type { Clerk, ClerkError } from "../../../../src/client/Clerk.ts"
import { lock } from "../../../../src/client/Lock.ts"
import * as RemoteServers from "../../../../src/client/RemoteServers.ts"
import type { Said } from "../../../../src/kv/Map.ts"
import type { Json } from "../../../tools/linearizability/history/Texts.ts"
import { unknown } from "./History.ts"
import type { Grant, History, Outcome } from "./History.ts"
import { normalized, unseen } from "./Model.ts"
import type { Words } from "./Model.ts"
import { addressOf } from "./Server.ts"
import type { SystemWorld } from "./SystemWorld.ts"
import type { Task } from "./Workload.ts"

export const timeoutMs = 2000

const pairsIn = (words: Words): ReadonlyArray<Said> =>
  words.flatMap((key, n) => n % 2 === 0 ? [[key, words[n + 1] || null] as const] : [])

/** The reply that Redis would give. */
const call = (clerk: Clerk, [name, ...words]: Words): Effect.Effect<Json, ClerkError> => {
  const [key, value] = words as [string, string]
  switch (name) {
    case "GET":
      return Effect.map(clerk.get(key), (found) => found && normalized(found))
    case "SET":
      return Effect.as(clerk.put(key, value), "OK")
    case "APPEND":
      return Effect.as(clerk.append(key, value), unseen)
    case "DEL":
      return Effect.map(clerk.delete(key), Number)
    default: {
      const split = words.indexOf("THEN")
      return Effect.map(clerk.swap(pairsIn(words.slice(0, split)), pairsIn(words.slice(split + 1))), Number)
    }
  }
}

export class LibraryClient {
  readonly #world: SystemWorld
  readonly #history: History
  readonly #number: number
  readonly #clerk: Clerk

  constructor(world: SystemWorld, history: History, number: number, clerk: Clerk) {
    this.#world = world
    this.#history = history
    this.#number = number
    this.#clerk = clerk
  }

  static start(world: SystemWorld, history: History, number: number): Effect.Effect<LibraryClient, never, Scope.Scope> {
    const servers = new Map(world.ids.map((id) => [id, addressOf(id)]))
    return Layer.build(RemoteServers.layer({ servers })).pipe(
      Effect.flatMap((context) => Effect.provideContext(makeClerk({ patience: timeoutMs }), context)),
      Effect.map((clerk) => new LibraryClient(world, history, number, clerk))
    )
  }

  /** A task of one command. */
  perform({ commands }: Task): Effect.Effect<Outcome> {
    const [words] = commands as [Words]
    const counted = Effect.map(this.send(words), (outcome) => {
      if (outcome.type === "done") this.#world.happens(`library.${words[0]}`)
      return outcome
    })
    return this.#history.record(this.#number, { commands }, counted)
  }

  /** One command, which the history does not record. */
  send(words: Words): Effect.Effect<Outcome> {
    return Effect.match(call(this.#clerk, words), {
      onSuccess: (reply): Outcome => ({ type: "done", output: [reply] }),
      onFailure: ({ _tag, message }): Outcome => _tag === "Unavailable" ? { type: "refused", reason: message } : unknown
    })
  }

  /** Writes a name that the servers reserve for transactions. Refused or not, the write must harm nothing else. */
  writeReserved(name: string): Effect.Effect<void> {
    return Effect.map(Effect.ignore(this.#clerk.put(name, "hello")), () => this.#world.happens("reservedKeys"))
  }

  /** Appends to a key that the model does not judge. Returns whether the server has acknowledged that. */
  append(key: string, value: string): Effect.Effect<boolean> {
    return Effect.isSuccess(this.#clerk.append(key, value))
  }

  /** Writes keys that the model does not judge, in one transaction. */
  writeAll(keys: ReadonlyArray<string>): Effect.Effect<void> {
    return Effect.ignore(this.#clerk.swap([], keys.map((key) => [key, "0"])))
  }

  /** Takes a lock, and calls `die` as its holder. Returns whether the lock was granted. */
  abandonLock(name: string, ttlMs: number, die: () => void): Effect.Effect<boolean> {
    const taken = Effect.map(lock(this.#clerk, name, { lease: ttlMs, patience: 1 }), die)
    return Effect.suspend(() => {
      // The scope stays open, because a dead process releases nothing.
      return Effect.isSuccess(Scope.provide(taken, Scope.makeUnsafe()))
    })
  }

  /** Takes a lock, waits, writes under it, and releases it. */
  lock(name: string, ttlMs: number, holdMs: number, ephemeral = false): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      const world = this.#world
      const askedAt = world.now
      const { put, token } = yield* lock(this.#clerk, name, { lease: ttlMs, patience: 1, ephemeral })
      const grant: Grant = { name, token, askedAt, grantedAt: world.now, ttlMs, releasedAt: Infinity }
      this.#history.grants.push(grant)
      yield* Effect.addFinalizer(() => Effect.sync(() => grant.releasedAt = world.now))
      yield* Effect.sleep(holdMs)
      const wroteAt = world.now
      yield* put(`${name} data`, `${token}`)
      grant.wroteAt = wroteAt
      world.happens(ephemeral ? "fencedWrites.ephemeral" : "fencedWrites")
    }).pipe(Effect.scoped, Effect.ignore)
  }
}
