/**
 * What a state costs in heap, and how long its snapshot takes to load: `node --expose-gc bench/heap.ts [KEYS...]`.
 *
 * The first table compares the measured peak (two states, two snapshots and the index of prefixes) with the estimate of
 * the memory guard. The second gives the CPU time to load snapshots of so many 32-byte keys (1,000,000 and 5,000,000).
 *
 * Exit codes: 0 every estimate covers its peak; 1 one does not; 2 bad usage.
 */
import { heapPerByte } from "../src/kv/Demands.ts"
import { mapMachine } from "../src/kv/Machine.ts"
import type { MeasuredKV } from "../src/kv/Machine.ts"
import type { Operation } from "../src/kv/Map.ts"
import { inPieces, netstring } from "../src/kv/Netstrings.ts"
import type { Request } from "../src/kv/Sessions.ts"
import { placeOfKey } from "../src/kv/Table.ts"
import { KeyIndex } from "../src/shell/watch/KeyIndex.ts"

const counts = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [1_000_000, 5_000_000]
const collect = globalThis.gc
if (collect === undefined || !counts.every((count) => Number.isSafeInteger(count) && count > 0)) {
  console.error("usage: node --expose-gc bench/heap.ts [KEYS...]")
  process.exit(2)
}

const pieceSize = 2 ** 17
const year = 365 * 24 * 60 * 60 * 1000

const heapUsed = (): number => {
  collect()
  return process.memoryUsage().heapUsed
}

const text = (n: number, length = 16): string => `${n}`.padStart(length, "k")

const command = (n: number, operation: Operation, first = n + 1): Request => ({
  type: "command",
  session: 1,
  seq: n + 1,
  first,
  operation
})

const open: Request = { type: "open", timeout: year }

const workloads: ReadonlyArray<readonly [name: string, count: number, request: (n: number) => Request]> = [
  ["key of 16 bytes, value of 16", 100_000, (n) => command(n, { op: "put", key: text(n), value: text(n) })],
  [
    "the same with a TTL",
    100_000,
    (n) => command(n, { op: "swap", from: [], to: [[text(n), text(n)]], lives: [[text(n), year]] })
  ],
  ["key of 16 bytes, value of 1,000", 20_000, (n) => command(n, { op: "put", key: text(n), value: text(n, 1000) })],
  ["key of 16 bytes, value of 100,000", 500, (n) => command(n, { op: "put", key: text(n), value: text(n, 100_000) })],
  ["session", 100_000, () => open],
  ["cached reply without a value", 100_000, (n) => command(n, { op: "get", key: "k" }, 1)]
]

const stateAfter = (count: number, request: (n: number) => Request): MeasuredKV => {
  let state = mapMachine.init
  for (let index = 1; index <= count + 1; index++) {
    const value = mapMachine.encode(index === 1 ? open : request(index - 2), 0, state)
    state = mapMachine.apply(state, index, { type: "command", term: 1, value }).state
  }
  return state
}

/** Bytes for each of `count` items. */
const measure = (count: number, request: (n: number) => Request): Record<"state" | "peak" | "estimate", number> => {
  const empty = heapUsed()
  const state = stateAfter(count, request)
  const index = new KeyIndex()
  Array.from(index.update(state.data))
  const one = heapUsed() - empty
  const snapshots = [0, 1].map(() => [...mapMachine.piecesOf(state, pieceSize)])
  const installed = mapMachine.fromPieces(snapshots[1]!)
  const peak = heapUsed() - empty
  const { keys, sessions } = mapMachine.demands!.growth(mapMachine.init, installed)
  // The states, the index and the snapshots must be alive until here.
  Array.from(index.update(state.data))
  if (snapshots[0]!.length === 0 || installed.bytes !== state.bytes) throw new Error("the snapshot lacks keys")
  const each = (bytes: number): number => Math.round(bytes / count)
  return { state: each(one), peak: each(peak), estimate: each(heapPerByte * state.bytes + keys + sessions) }
}

/** The text of a snapshot, made without its state. */
function* snapshotText(count: number): Generator<string> {
  const places = Uint32Array.from({ length: count }, (_, n) => placeOfKey(text(n)))
  const order = Uint32Array.from(places, (_, n) => n).toSorted((a, b) =>
    places[a]! - places[b]! || (text(a) < text(b) ? -1 : 1)
  )
  yield `0 ${count} `
  for (const n of order) yield netstring(text(n)) + netstring(text(n))
  yield "0 "
}

const load = (count: number): Record<"cpuSeconds" | "slices", number> => {
  const pieces = [...inPieces(snapshotText(count), pieceSize)]
  collect()
  const before = process.cpuUsage()
  const slices = [...mapMachine.restore!(pieces)].length
  const { system, user } = process.cpuUsage(before)
  return { cpuSeconds: Math.round((system + user) / 1e4) / 100, slices }
}

const rows = workloads.map(([name, count, request]) => [name, measure(count, request)] as const)
console.table(Object.fromEntries(rows))
console.table(Object.fromEntries(counts.map((count) => [`${count} keys`, load(count)])))
// The last of a large value's bytes are within the noise of the measurement.
process.exitCode = rows.every(([, { estimate, peak }]) => peak <= 1.01 * estimate) ? 0 : 1
