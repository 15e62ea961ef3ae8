/** A write with a time to live, which is a swap without conditions. */
import { maxDurationMs } from "../kv/Limits.ts"
import type { Swap } from "../kv/Map.ts"

export const isTtl = (ms: unknown): ms is number => typeof ms === "number" && ms > 0 && ms <= maxDurationMs

/** The swap, after which `key` expires in `ttl` milliseconds. Throws if that is no valid TTL. */
export const withTtl = (swap: Swap, key: string, ttl: number): Swap => {
  if (!isTtl(ttl)) throw new TypeError(`ttl ${ttl}: expected milliseconds, more than 0 and at most ${maxDurationMs}`)
  return { ...swap, lives: [[key, Math.ceil(ttl)]] }
}

export const putWithTtl = (key: string, value: string, ttl: number): Swap =>
  withTtl({ op: "swap", from: [], to: [[key, value]] }, key, ttl)
