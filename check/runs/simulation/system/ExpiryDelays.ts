/**
 * How late a key may expire. Log time stands still, or a leader cannot act on it, during a fault, while the key's shard
 * is frozen, and while a transaction holds the key. Such periods do not count towards a TTL. All other time does.
 *
 * A key with a TTL of d must be gone d/0.95 + 400 ms after the reply. These periods do not count:
 *
 * - the time in which its shard is frozen, a transaction holds the key, or a backup is taken;
 * - each fault, with the checkpoint period of 5 s before it and 1.2 s after it;
 * - a planned leadership transfer, with 1.2 s after it;
 * - the whole time in which the network loses messages.
 */

/** A leader proposes the entry that removes a key, and the monitor sees it applied, within this time. */
const slackMs = 400

interface Period {
  readonly from: number
  readonly to: number
}

export class ExpiryDelays {
  readonly #drift: number
  /** By key, shard or "all". */
  readonly #periods = new Map<string, Array<Period>>()
  readonly #shardOf: (key: string) => number

  constructor(drift: number, shardOf: (key: string) => number) {
    this.#drift = drift
    this.#shardOf = shardOf
  }

  ofAll(from: number, to: number): void {
    this.#add("all", { from, to })
  }

  ofShard(shard: number, from: number, to: number): void {
    this.#add(`shard ${shard}`, { from, to })
  }

  ofKey(key: string, from: number, to: number): void {
    this.#add(`key ${key}`, { from, to })
  }

  #add(name: string, period: Period): void {
    const periods = this.#periods.getOrInsert(name, [])
    const last = periods.at(-1)
    if (last === undefined || period.from > last.to || period.from < last.from) periods.push(period)
    else periods[periods.length - 1] = { from: last.from, to: Math.max(last.to, period.to) }
  }

  /** The real time by which a key must be gone whose TTL started at `from`. */
  readonly deadline = (key: string, from: number, ttlMs: number): number => {
    const periods = ["all", `shard ${this.#shardOf(key)}`, `key ${key}`]
      .flatMap((name) => this.#periods.get(name) ?? [])
      .sort((a, b) => a.from - b.from)
    let now = from
    let leftMs = ttlMs / (1 - this.#drift) + slackMs
    for (const period of periods) {
      if (period.from >= now + leftMs) break
      leftMs -= Math.max(0, period.from - now)
      now = Math.max(now, period.to)
    }
    return now + leftMs
  }
}
