/** The part of `exercise.ts` for what no model has: sizes, limits, and snapshots that take several slices. */
import { demandOf, mapDemands } from "../../../src/kv/Demands.ts"
import { readKV, restore, sessionText } from "../../../src/kv/Encoding.ts"
import { BeginEpoch, epochKey, visibleValue } from "../../../src/kv/Epochs.ts"
import { extended } from "../../../src/kv/extended.ts"
import { defaultLimits, exceeded, fitsEntry, operationProblem } from "../../../src/kv/Limits.ts"
import { mapMachine } from "../../../src/kv/Machine.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import { Reader } from "../../../src/kv/Netstrings.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { completed } from "../../../src/raft/Machine.ts"

const { apply, encode, init, piecesOf } = mapMachine
// Two of the keys have one hash.
const keys = ["costarring", "liquid", ...Array.from({ length: 700 }, (_, n) => `k${n}`)]
const operations: ReadonlyArray<Operation> = [
  {
    op: "swap",
    from: [["k", null]],
    to: keys.map((key) => [key, "x".repeat(100)]),
    lives: [["k1", Number.MAX_SAFE_INTEGER]]
  },
  { op: "get", key: "k1" },
  { op: "get", key: "none" },
  { op: "append", key: "k1", value: "y" },
  { op: "swap", from: [], to: [], lives: [["k2", 9], ["k3", null]], until: [["k2", null]] },
  { op: "swap", from: [], to: [], until: [["k2", 2 ** 53]] },
  { op: "cas", key: "k4", from: null, to: "x" },
  { op: "cas", key: "k4", from: "x", to: null },
  { op: "delete", key: "k5" }
]
const requests: ReadonlyArray<Request> = [
  { type: "open", timeout: 99 },
  ...operations.map((operation, n): Request => ({
    type: "command",
    session: 1,
    seq: n + 1,
    first: n < 7 ? 1 : 3,
    operation
  }))
]
let state = init
for (const [n, request] of requests.entries()) {
  for (const known of [state, undefined]) demandOf(known, request)
  mapDemands.takesEffect(state, request)
  for (const known of [state, init]) mapDemands.cachedBytes(known, request)
  const before = state
  state = apply(state, n + 1, { type: "command", term: 1, value: encode(request, 1, state) }).state
  mapDemands.growth(before, state)
}
mapDemands.growth(state, init)
for (const [, session] of Table.walk(state.sessions)) sessionText(session)
completed(mapMachine.restore!([...piecesOf(state, 1000)]))
completed(restore([]))
Array.from(Table.partsOf(state.data, 50))
// A slice can end between two stores.
const reader = new Reader(`70000:${"x".repeat(70_000)} 0 0 0 `)
reader.text()
completed(readKV(reader))
try {
  new Reader("x ").number()
} catch {
  // Only a snapshot may have a number that is no safe integer.
}
// A snapshot has its keys in order; a builder also takes others.
const builder = new Table.Builder<string, string>()
for (const key of keys) builder.add(key, "x", 0)
builder.finish()
extended("x".repeat(4096), "y")
for (const known of [state, BeginEpoch(state, 1, 5)]) for (const key of ["k1", epochKey("k1")]) visibleValue(known, key)

for (const operation of operations) {
  for (const entry of [0, Infinity]) operationProblem(operation, { ...defaultLimits, entry })
}
for (const value of ["x", "xxx", "中中中"]) fitsEntry(value, { ...defaultLimits, entry: 4 })
for (const error of Object.values(exceeded)) if (typeof error === "function") error(defaultLimits)
