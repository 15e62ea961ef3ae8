/**
 * What the index of prefixes costs, in CPU time and heap: `node --expose-gc bench/prefix.ts [KEYS]` (3,000,000).
 *
 * Exit codes: 0 measured; 2 bad usage.
 */
import { Buffer } from "node:buffer"
import type { Data } from "../src/kv/Map.ts"
import * as Table from "../src/kv/Table.ts"
import { KeyIndex } from "../src/shell/watch/KeyIndex.ts"

const count = Number(process.argv[2] ?? 3_000_000)
const collect = globalThis.gc
if (collect === undefined || !Number.isSafeInteger(count) || count < 1) {
  console.error("usage: node --expose-gc bench/prefix.ts [KEYS]")
  process.exit(2)
}

const rounds = 30

/** A flat string, as a decoded key is. Consecutive numbers are far apart in key order. */
const keyOf = (n: number): string => Buffer.from(`users/${Math.imul(n, 0x9e3779b1) >>> 0}`).toString("latin1")

const microsOf = (task: Iterable<number>): number => {
  const before = process.threadCpuUsage()
  Array.from(task)
  const { system, user } = process.threadCpuUsage(before)
  return system + user
}

const heapUsed = (): number => {
  collect()
  return process.memoryUsage().heapUsed
}

let data: Data = Table.tableOf(Array.from({ length: 10 }, (_, n) => [`users/2/${n}`, "v"]))
for (let n = 0; n < count; n++) data = Table.set(data, keyOf(n), "v")
const index = new KeyIndex()

const update = (): number => microsOf(index.update(data))

/** `batch`: the writes between two updates. */
const perWrite = (write: (n: number) => Data, batch: number = 3000): number => {
  let micros = 0
  for (let n = 1; n <= rounds * batch; n++) {
    data = write(n)
    if (n % batch === 0) micros += update()
  }
  return micros / rounds / batch
}

function* listings(): Generator<number> {
  for (let n = 0; n < rounds; n++) yield* index.select(data, [`users/${n}/`])
}

const without = heapUsed()
const figures = {
  "first build, s": update() / 1e6,
  "heap for each key, bytes": (heapUsed() - without) / count,
  "overwritten key, µs": perWrite((n) => Table.set(data, keyOf(n % count), `${n % 7}`)),
  "new key, µs": perWrite((n) => Table.set(data, keyOf(count + n), "v")),
  "deleted key, µs": perWrite((n) => Table.remove(data, keyOf(count + n))),
  "update after one write, µs": perWrite((n) => Table.set(data, "k", `${n}`), 1),
  "search, ms": microsOf(listings()) / rounds / 1000
}
console.table(Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, Number(value.toFixed(1))])))
