/** A write with a time to live, which is a swap without conditions. */
import { maxDurationMs } from "../kv/Limits.ts"
import type { Swap } from "../kv/Map.ts"

export const isTtl = (ms: unknown): ms is number => typeof ms === "number" && ms > 0 && ms <= maxDurationMs

/** Throws if `ttl` is no valid number of milliseconds, or if the value is no string. */
export const putWithTtl = (key: string, value: string, ttl: number): Swap => {
  if (!isTtl(ttl)) throw new TypeError(`ttl ${ttl}: expected milliseconds, more than 0 and at most ${maxDurationMs}`)
  // A swap reads `null` as a deletion, and fails if a deleted key has a TTL.
  if (typeof value !== "string") throw new TypeError("a value with a TTL: expected a string")
  return { op: "swap", from: [], to: [[key, value]], lives: [[key, Math.ceil(ttl)]] }
}
