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

export interface Holding {
  readonly grant: Grant
  readonly lost: Effect.Effect<void>
  /** Tries a fenced write to a key that the model does not judge. */
  readonly write: (key?: string) => Effect.Effect<void>
}

export class LibraryClient {
  /** Whether the client has written to the queue of a lock that it has not acquired since. */
  isWaiting = false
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

  /** Acquires a lock until the scope closes. The history gets the grant, its renewals and its writes. */
  readonly lock = Effect.fnUntraced(
    { self: this },
    function*(name: string, lease: number, patience: number): Effect.fn.Return<Holding, ClerkError, Scope.Scope> {
      const [clerk, history, world] = [this.#clerk, this.#history, this.#world]
      let grant: Grant | undefined
      const execute: Clerk["execute"] = Effect.fnUntraced({ self: this }, function*(operation, ownPatience) {
        const from = world.now
        const isOfLock = operation.op === "swap" && operation.from[0]![0] === name
        if (isOfLock && operation.to.length > 0) grant!.releasedAt = from
        const response = yield* clerk.execute(operation, ownPatience)
        if (operation.op === "lock" && response !== null) grant = history.grant(name, Number(response), from, lease)
        this.isWaiting = grant === undefined && (this.isWaiting || response === true)
        if (isOfLock && operation.to.length === 0 && response === true) {
          history.use(grant!, "renewedAt", from)
          world.happens("renewals.library")
        }
        return response
      })
      const { lost, put } = yield* lock({ ...clerk, execute }, name, { lease, patience })
      const write = Effect.fnUntraced(function*(key = `${name} data`) {
        const from = world.now
        yield* put(key, `${grant!.token}`)
        history.use(grant!, "wroteAt", from)
        world.happens("fencedWrites.library")
      }, Effect.catch(({ _tag }) => Effect.sync(() => _tag === "LockLost" && world.happens("fencedWrites.refused"))))
      return { grant: grant!, lost, write }
    }
  )
}
