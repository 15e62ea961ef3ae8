/**
 * Paces the first round of a group's outgoing copies by the delay that they cause to clients. A chunk competes with
 * clients for CPU and disk from its encoding to its acknowledgement. If the source or the target served a client in
 * that time, a rest follows, so that such chunks take at most a tenth of the time. Other chunks cost no rest.
 */
import type { Shard } from "../../shards/Configs.ts"
import type { ClientTraffic } from "./ClientTraffic.ts"

/** A rest lasts `factor` times as long as its chunk. `maxMs` caps it, since a slow link is no load on a server. */
const rest = { factor: 9, maxMs: 250 }

/** Reports a chunk's acknowledgement, and whether the target was idle while it stored the chunk. */
export type Acknowledge = (now: number, isTargetIdle: boolean) => void

export class Pacer {
  readonly #traffic: Pick<ClientTraffic, "idleSinceNow">
  #restsUntil = -Infinity
  #acknowledgedAt = -Infinity
  #isIdle = false

  constructor(traffic: Pick<ClientTraffic, "idleSinceNow">) {
    this.#traffic = traffic
  }

  /** No paced chunk is sent before this time. */
  get restsUntil(): number {
    return this.#restsUntil
  }

  /** Whether the latest chunk delayed no client. */
  get isIdle(): boolean {
    return this.#isIdle
  }

  /** Reports that a chunk of `shard` is sent. */
  send(sentAt: number, shard: Shard): Acknowledge {
    const isSourceIdle = this.#traffic.idleSinceNow(shard)
    return (now, isTargetIdle) => {
      // Chunks that were in flight together are charged for that time once.
      const tookMs = now - Math.max(sentAt, this.#acknowledgedAt)
      this.#acknowledgedAt = now
      this.#isIdle = isTargetIdle && isSourceIdle()
      if (!this.#isIdle) this.#restsUntil = Math.max(now, this.#restsUntil) + Math.min(rest.factor * tookMs, rest.maxMs)
    }
  }
}
