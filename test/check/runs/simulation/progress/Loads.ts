/** Steady loads. Each client sends its next request as soon as it has a reply, unless it names a period. */
import type { Words } from "../../../../../check/runs/simulation/system/Model.ts"
import { a, b, c } from "./Cluster.ts"

export interface SteadyClient {
  /** The client's `n`th request, as a pipeline. Numbers are unique among all clients. */
  readonly request: (n: number) => ReadonlyArray<Words>
  readonly periodMs?: number
}

export const transaction = (
  ...commands: ReadonlyArray<Words>
): ReadonlyArray<Words> => [["MULTI"], ...commands, ["EXEC"]]

const times = (count: number, client: SteadyClient): ReadonlyArray<SteadyClient> =>
  Array.from({ length: count }, () => client)

/** A hundred keys with TTLs a millisecond apart, ten times a second: 1,000 keys expire each second. */
const expiringKeys: SteadyClient = {
  request: (n) =>
    transaction(...Array.from({ length: 100 }, (_, k) => ["SET", `steady ${n % 1000} ${k}`, "1", "PX", `${200 + k}`])),
  periodMs: 100
}

const aboutToExpire = (key: string): SteadyClient => ({ request: (n) => [["SET", key, `${n}`, "PX", "2"]] })

/** Each transaction also creates a key, which a listing must wait for. */
const transactions = times(8, { request: (n) => [["MSET", a, `${n}`, b, `${n}`, c, `${n}`, `steady ${n}`, "1"]] })

export const loads = {
  expiry: [expiringKeys, aboutToExpire(a), aboutToExpire(b)],
  transactions,
  hotKeys: [
    ...[a, b, c].flatMap((key) => times(2, { request: (n) => [["SET", key, `${n}`]] })),
    ...times(2, { request: (n) => [["GETSET", a, `${n}`]] })
  ],
  /** Beside `migrateSteadily`. */
  migration: transactions.slice(0, 3)
} as const satisfies Record<string, ReadonlyArray<SteadyClient>>

export type Load = keyof typeof loads
