/** Random requests to a store. Most of them fit its state, so that they take effect. */
import type { Operation, Swap } from "../../../src/kv/Map.ts"
import type { KV, Request, SessionId, Time } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Slot } from "../../../src/shards/Ledger.ts"
import { unixMs } from "./Draw.ts"
import type { Draw } from "./Draw.ts"
import { allKeys, userKeys } from "./storeValues.ts"

export const anyKey = (draw: Draw): string => draw.of(draw.percent(25) ? allKeys : userKeys)

const anyValue = (draw: Draw): string => draw.of(["1", "1", "-1", "x", "x", "", "01", `${2n ** 63n}`])

/** The clock of the next entry, which is often behind the store's time. */
export const timeFor = (draw: Draw, kv: KV): Time => (kv.time || unixMs) + draw.of([-60_000, -1, 0, 0, 0, 1, 2])

/** The epoch of a restore, by a correct clock or by one that was reset. */
export const anyEpoch = (draw: Draw): number => draw.of([0, 100 * unixMs]) + draw.between(1, 40)

/** A swap may name a key more than once. */
export const swapFor = (draw: Draw, kv: KV, key: () => string): Swap => {
  const expected = <V>(table: Table.Table<string, V> | undefined, wrong: V): readonly [string, V | null] => {
    const name = key()
    return [name, draw.percent(15) ? wrong : (table && Table.get(table, name)) ?? null]
  }
  const to = draw.list(3, () => draw.percent(25) ? expected(kv.data, null) : [key(), anyValue(draw)] as const)
  const life = () => [draw.of([key(), ...to.map(([name]) => name)]), draw.of([null, 1, 3, 8, 86_400_000])] as const
  return {
    op: "swap",
    from: draw.list(2, () => expected(kv.data, "x")),
    to: draw.percent(20) ? [...to, [key(), null]] : to,
    ...draw.percent(70) && { lives: draw.list(3, life) },
    ...draw.percent(30) && { until: draw.list(2, () => expected(kv.ends, kv.time)) }
  }
}

export const operationFor = (draw: Draw, kv: KV): Operation => {
  const [key, value] = [anyKey(draw), anyValue(draw)]
  const stored = Table.get(kv.data, key) ?? null
  return draw.boolean() ? swapFor(draw, kv, () => anyKey(draw)) : draw.of<Operation>([
    { op: "get", key: draw.of(allKeys) },
    { op: "put", key, value },
    { op: "append", key, value: "y" },
    // A token is too large for the specification's `add`.
    { op: "add", key, value: stored?.length === 15 ? "x" : value },
    { op: "cas", key, from: draw.of([stored, null, "x"]), to: value },
    { op: "cas", key, from: stored ?? value, to: null },
    { op: "delete", key },
    { op: "lock", key, lease: draw.of([1, 3, 86_400_000]) },
    { op: "remove", keys: [key, ...draw.list(3, () => anyKey(draw))] }
  ])
}

/** A new, repeated or old sequence number in one of `sessions`, or in session 0, which never exists. */
export const slotFor = (draw: Draw, kv: KV, sessions: ReadonlyArray<SessionId>): Slot => {
  const session = sessions.length === 0 || draw.percent(5) ? 0 : draw.of(sessions)
  return { session, seq: Math.max(1, (Table.get(kv.sessions, session)?.first ?? 1) + draw.between(-1, 4)) }
}

export const requestFor = (draw: Draw, kv: KV, sessions: ReadonlyArray<SessionId>): Request => {
  if (draw.percent(sessions.length === 0 || kv.sessions.size < 2 ? 70 : 6)) {
    return { type: "open", timeout: draw.of([2, 5, 12, 60_000]) }
  }
  const slot = slotFor(draw, kv, sessions)
  const operation = draw.percent(4) ? { op: "clear" } as const : operationFor(draw, kv)
  return { type: "command", ...slot, first: slot.seq - draw.below(2), operation }
}
