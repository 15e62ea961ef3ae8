/** Helpers for keys that have an expiry time. */
import type { Ends } from "./Map.ts"
import type { KV, Time } from "./Sessions.ts"
import * as Table from "./Table.ts"

/** The state with its latest restore, if there was one. */
export const withRestore = <D>(kv: KV<D>, restored: KV["restored"]): KV<D> =>
  restored === undefined ? kv : { ...kv, restored }

/** The state with these expiry times. */
export const withEnds = <D>({ data, restored, sessions, time }: KV<D>, ends: Ends): KV<D> =>
  withRestore(ends.size === 0 ? { time, data, sessions } : { time, data, ends, sessions }, restored)

/**
 * Whether one of these keys has expired by this clock reading. Only a log entry can then decide whether the key exists:
 * another clock may disagree, and no client may see a key that an earlier read found absent.
 */
export const isDoubtful = ({ ends }: KV, reading: Time, keys: ReadonlyArray<string>): boolean =>
  ends !== undefined && ends.least < reading && keys.some((key) => (Table.get(ends, key) ?? Infinity) < reading)

/** An existing key, as reported with its expiry time. */
export interface ValueWithExpiry {
  readonly value: string
  /** The last time at which the key exists; null if it never expires. */
  readonly end: Time | null
  /** The time of the read. Both times are log time. */
  readonly time: Time
}

/** Encodes the time, the expiry time and the value as one string, separated by spaces; null if the key is absent. */
export const lastingText = ({ data, ends }: Pick<KV, "data" | "ends">, time: Time, key: string): string | null => {
  const value = Table.get(data, key)
  return value === undefined ? null : `${time} ${ends === undefined ? "" : Table.get(ends, key) ?? ""} ${value}`
}

export const lastingFrom = (text: string): ValueWithExpiry => {
  const [time, end] = text.split(" ", 2) as [string, string]
  return { value: text.slice(time.length + end.length + 2), end: end === "" ? null : Number(end), time: Number(time) }
}
