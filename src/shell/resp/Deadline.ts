/**
 * A request has `commandTimeout` from its arrival. It arrives when its last byte is read and the command before it has
 * its reply, so neither a slow upload nor a long pipeline uses up its time.
 *
 * Only a wait for the budget does. The server cannot see the end of an argument that waits unread, so that argument
 * counts as arrived after its `transferTime`. The request is refused when half of its time is gone: a queue whose
 * requests all began at their last moment would finish none of them.
 */
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import { slowestTransfer } from "../../client/Leader.ts"
import type { Surroundings } from "./Command.ts"

/** The server, for a command that has only so much time left. */
export const withTimeLeft = (server: Surroundings, leftMs: number): Surroundings => {
  const { gateway, turns } = server
  return {
    ...server,
    commandTimeout: leftMs,
    gateway: {
      ...gateway,
      execute: (operation, timeoutMs = leftMs) => gateway.execute(operation, timeoutMs),
      read: (keys, timeoutMs = leftMs, mode) => gateway.read(keys, timeoutMs, mode)
    },
    turns: { take: (job, timeoutMs = leftMs) => turns.take(job, timeoutMs), tryOnce: (...all) => turns.tryOnce(...all) }
  }
}

/** The deadline of a connection's next request. */
export class Deadline {
  readonly #server: Surroundings
  readonly #fork: (effect: Effect.Effect<void>) => Fiber.Fiber<void>
  readonly #refuse: () => void
  #wait: { readonly arrival: number; readonly timer: Fiber.Fiber<void> } | undefined
  #usedMs = 0

  constructor(server: Surroundings, fork: (effect: Effect.Effect<void>) => Fiber.Fiber<void>, refuse: () => void) {
    this.#server = server
    this.#fork = fork
    this.#refuse = refuse
  }

  /** The request waits for room for an argument of this size, or goes on waiting. */
  startWait(bytes: number): void {
    if (this.#wait !== undefined) return
    const { commandTimeout, now } = this.#server
    const transferMs = bytes / slowestTransfer
    const timeout = Effect.sleep(Math.max(1, Math.ceil(transferMs + commandTimeout / 2 - this.#usedMs)))
    this.#wait = { arrival: now() + transferMs, timer: this.#fork(Effect.map(timeout, this.#refuse)) }
  }

  endWait(): void {
    const wait = this.#wait
    if (wait === undefined) return
    this.#wait = undefined
    this.#usedMs += Math.max(0, this.#server.now() - wait.arrival)
    wait.timer.interruptUnsafe()
  }

  /** The request is read. Returns the server with the time that is left; `undefined`: none is. */
  take(): Surroundings | undefined {
    this.endWait()
    if (this.#usedMs === 0) return this.#server
    const leftMs = Math.floor(this.#server.commandTimeout - this.#usedMs)
    this.#usedMs = 0
    return leftMs > 0 ? withTimeLeft(this.#server, leftMs) : undefined
  }
}
