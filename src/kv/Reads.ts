/** The values that a read without a log entry returns. Sharded and unsharded servers both use this module. */
import { isDoubtful, lastingText } from "./expiringKeys.ts"
import { valueOf } from "./Map.ts"
import type { KV, Time } from "./Sessions.ts"

/** `ends`: each value with its expiry. `stale`: values that may have expired are acceptable. */
export type Detail = "values" | "ends" | "stale"

/** The values at this reading of log time; `overdue`: a key is due to expire, and only an entry may remove it. */
export const valuesAt = (
  kv: KV,
  time: Time,
  keys: ReadonlyArray<string>,
  detail: Detail
): ReadonlyArray<string | null> | "overdue" => {
  if (detail !== "stale" && isDoubtful(kv, time, keys)) return "overdue"
  return keys.map((key) => detail === "ends" ? lastingText(kv, time, key) : valueOf(kv.data, key))
}
