/** The requests and replies of a run's clients, in the input format of the linearizability checker. */
import * as Effect from "effect/Effect"
import type { Json } from "../../../tools/linearizability/history/Texts.ts"
import type { Operation } from "../../../tools/linearizability/history/History.ts"
import { isKey, isRead, never } from "./Model.ts"
import type { Request, TimedRequest } from "./Model.ts"
import type { SystemWorld } from "./SystemWorld.ts"

export type Outcome =
  /** `output`: a reply for each command, or `aborted`. */
  | { readonly type: "done"; readonly output: Json }
  /** The request had no effect and never will. */
  | { readonly type: "refused"; readonly reason: string }
  | { readonly type: "unknown" }

export const unknown: Outcome = { type: "unknown" }

/** Clients delete the key of this lock, as a flush does. */
export const deletedLock = "lock d"

/** A lock that a client was granted. Times are real, in milliseconds. */
export interface Grant {
  readonly name: string
  readonly token: number
  readonly askedAt: number
  readonly grantedAt: number
  /** 0 for a lock whose key may be deleted at any time. */
  readonly ttlMs: number
  /** When the holder began to release the lock. */
  releasedAt: number
  /** When the holder began its latest fenced write, and its latest renewal, that succeeded. */
  wroteAt?: number
  renewedAt?: number
  /** When the latest of those ended. */
  usedUntil?: number
}

/** Keys that are used together have the same number, and are checked together. */
export const familyOf = (key: string): string => key.slice(0, -1)

export const keysOf = ({ commands }: Request): ReadonlyArray<string> => [...new Set(commands.flat().filter(isKey))]

export class History {
  readonly operations: Array<Operation> = []
  readonly grants: Array<Grant> = []
  readonly #world: SystemWorld

  constructor(world: SystemWorld) {
    this.#world = world
  }

  /** Performs the request and records it. An interrupted request has an unknown outcome. */
  record(client: number, request: Request, perform: Effect.Effect<Outcome>): Effect.Effect<Outcome> {
    return Effect.suspend(() => {
      const world = this.#world
      const from = world.now
      return Effect.onExit(perform, (exit) =>
        Effect.sync(() => {
          const outcome = exit._tag === "Success" ? exit.value : unknown
          const restores = world.restores.filter((at) => at >= from).length
          if (restores === 0) return this.add(client, request, from, outcome)
          // The request may have taken effect in the old cluster and, retried, in each restored one.
          for (let n = 0; n <= restores; n++) this.add(client, request, from, unknown)
          world.happens("requestsAcrossRestore")
        }))
    })
  }

  /** Records a lock that has just been granted. */
  grant(name: string, token: number, askedAt: number, ttlMs: number): Grant {
    const grantedAt = this.#world.now
    const grant = { name, token, askedAt, grantedAt, ttlMs: name === deletedLock ? 0 : ttlMs, releasedAt: Infinity }
    this.grants.push(grant)
    return grant
  }

  /** Records a fenced write or a renewal that began at `from`, and has just succeeded. */
  use(grant: Grant, what: "wroteAt" | "renewedAt", from: number): void {
    grant[what] = Math.max(from, grant[what] ?? 0)
    grant.usedUntil = this.#world.now
  }

  /** A request that was called at `from` and has ended at `to`. */
  add(client: number, request: Request, from: number, outcome: Outcome, to = this.#world.now): void {
    const world = this.#world
    world.happens(`requests.${outcome.type}`)
    if (outcome.type === "refused") {
      if (!outcome.reason.includes("OOM")) return
      world.happens("refusedAtQuota")
      if (!isRead({ commands: request.commands.filter(([name]) => name !== "DEL") })) return
      return world.violate("QuotaSparesReadsAndDeletes", `${request.commands.join("; ")}: ${outcome.reason}`)
    }
    const isDone = outcome.type === "done"
    if (!isDone && isRead(request)) return
    // In microseconds. A request that is called at the instant of a reply follows that reply.
    const call = Math.ceil(1000 * from) + 1
    this.operations.push({
      client,
      op: request.commands[0]![0]!,
      key: familyOf(keysOf(request)[0]!),
      value: { ...request, from, to: isDone ? to : never } satisfies TimedRequest,
      call,
      return: isDone ? Math.max(call, Math.ceil(1000 * to)) : null,
      output: isDone ? outcome.output : null
    })
  }
}
