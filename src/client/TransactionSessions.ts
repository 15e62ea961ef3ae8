/**
 * A pool of sessions with one shard for `prepare` and `decide`. A session serves one request at a time, so a
 * coordinator can reserve the slot of its `decide` without holding up other commands.
 */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type { Slot } from "../shards/Ledger.ts"
import { now } from "../wire/Timer.ts"
import type { Leader, Trouble } from "./Leader.ts"

export interface Reserved extends Slot {
  /** When the latest request began that the shard is known to have counted as a use of the session. */
  usedAt: number
}

export class TransactionSessions {
  readonly #leader: Leader
  readonly #clock: Clock.Clock
  readonly #timeoutMs: number
  #idle: Array<Reserved> = []

  constructor(leader: Leader, clock: Clock.Clock, timeoutMs: number) {
    this.#leader = leader
    this.#clock = clock
    this.#timeoutMs = timeoutMs
  }

  /** The next slot of an idle session or a new one; or why no session could be opened. */
  reserve(deadline: number): Effect.Effect<Reserved | Trouble> {
    return Effect.suspend(() => {
      const usedAt = now(this.#clock)
      for (let idle; (idle = this.#idle.pop()) !== undefined;) {
        if (usedAt - idle.usedAt < this.#timeoutMs / 2) return Effect.succeed({ ...idle, seq: idle.seq + 1 })
      }
      const opened = this.#leader.ask(() => ({ type: "open", timeout: this.#timeoutMs }), deadline)
      return Effect.map(
        opened,
        (asked) => asked.reply === undefined ? asked : { session: asked.reply.session, seq: 1, usedAt }
      )
    })
  }

  /** The slot is no longer needed. The session's next request makes the shard refuse a late copy of this one. */
  release(slot: Reserved): void {
    this.#idle.push(slot)
  }

  /** The shard no longer accepts this session. After a restore it accepts none of the idle ones either. */
  discard(slot: Reserved): void {
    slot.usedAt = -Infinity
    this.#idle = []
  }
}
