/** Executions of the core, of every kind: run in a process of its own, whose coverage is recorded (CodeCoverage.ts). */
import { throws } from "node:assert/strict"
import { readdirSync, readFileSync } from "node:fs"
import { explore } from "../../tools/explorer/index.ts"
import { fuzz } from "../fuzz/Fuzz.ts"
import { modelOf } from "../../models/compare/Layer.ts"
import { loadModels } from "../../models/table/load.ts"
import { runScenario } from "../../models/scenarios/runner/Scenario.ts"
import { decode, encode, readSessions, sessionsText, toPieces } from "../../../src/kv/Encoding.ts"
import { isDoubtful, lastingFrom, lastingText } from "../../../src/kv/expiringKeys.ts"
import { epochFrom, epochKey, epochOf, restoredEntry } from "../../../src/kv/Epochs.ts"
import { counterFloor, countOf, ephemeralToken, isCount, isEphemeral, isToken, Keep, TakeFor } from "../../../src/kv/Locks.ts"
import { Anchored, Carried, MayStamp, Pulses, ReadingAt, Reset } from "../../../src/kv/LogTime.ts"
import { mapMachine } from "../../../src/kv/Machine.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import { Reader } from "../../../src/kv/Netstrings.ts"
import { valuesAt } from "../../../src/kv/Reads.ts"
import { Execute, InitKV } from "../../../src/kv/Sessions.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import { GoOnAlone } from "../../../src/raft/Alone.ts"
import { Campaign } from "../../../src/raft/Election.ts"
import { completed } from "../../../src/raft/Machine.ts"
import { ChangeMembers } from "../../../src/raft/Membership.ts"
import { InstallSnapshot } from "../../../src/raft/Message.ts"
import { HoldsLease } from "../../../src/raft/Read.ts"
import { BeginRound } from "../../../src/raft/ReadRound.ts"
import { HeartbeatTimeout, Replicate } from "../../../src/raft/Replication.ts"
import { Configuration, figure2, InitServer, Meet } from "../../../src/raft/Server.ts"
import { CountSaved, MaySendUnsaved, Uncounted } from "../../../src/raft/Unsaved.ts"
import { Ticket, Vouches } from "../../../src/raft/Vouch.ts"
import { Actions, BeginRead, InitGhost, Remember } from "../../../src/raft/World.ts"
import * as Table from "../../../src/kv/Table.ts"
import "./exerciseSizes.ts"

const scenarios = new URL("../../models/scenarios/", import.meta.url)
for (const file of readdirSync(scenarios).filter((name) => name.endsWith(".txt"))) {
  runScenario(readFileSync(new URL(file, scenarios), "utf8"), file)
}
for (const servers of [1, 3, 5]) await fuzz({ servers, runs: 60, seed: 1, shrink: false })
// (Those of shards take longer than all others, and need nothing more of the map.)
// Larger models take no further branch.
const most = 6_000
const models = loadModels().filter(({ edges, layer, pinned, scope }) =>
  edges && scope === "check" && ["raft", "kv", "locks", "epochs", "reads"].includes(layer) && (pinned?.distinct ?? 0) <= most
)
for (const spec of models) await explore(modelOf(spec))
// Only two larger models have the clocks of leases, and ephemeral locks.
const lease = loadModels().find(({ name }) => name === "lease-new-leader")!
await explore(modelOf(lease))
await explore(modelOf(loadModels().find(({ name }) => name === "locks-ephemeral")!))
// All others write ASCII; a snapshot's pieces must not cut a character in two.
toPieces({ ...InitKV, data: Table.tableOf([["😀", "x"]]) }, 1)
// Nor long values, which aren't copied out of their entries.
decode(`1 put 2 3 3 1:k 50:${"x".repeat(50)} `)
// Only models delete a key by its value, and they write no entries.
const release = { op: "cas", key: "k", from: "x", to: null } as const
decode(encode({ time: 1, request: { type: "command", session: 2, seq: 3, first: 3, operation: release } }))
// Replicas run the map as a machine.
const { apply, encode: encodeRequest, expiry, fromPieces, gauges, init, once, piecesOf, size, timeOf } = mapMachine
const command = (seq: number, operation: Operation): Request => ({ type: "command", session: 1, seq, first: seq, operation })
const requests: ReadonlyArray<Request> = [
  { type: "open", timeout: 1 },
  command(1, { op: "put", key: "k", value: "x" }),
  command(2, { op: "get", key: "k" }),
  command(3, { op: "append", key: "k", value: "y" }),
  command(4, { op: "cas", key: "k", from: "xy", to: "z" }),
  command(5, { op: "cas", key: "k", from: "z", to: null }),
  command(6, { op: "put", key: "k", value: "x" }),
  command(7, { op: "swap", from: [["k", "x"]], to: [["l", "y"], ["k", null]] }),
  // Models let keys end, but write no entries.
  command(8, { op: "swap", from: [], to: [["m", "x"], ["n", "x"]], lives: [["m", 5], ["l", null]] }),
  command(9, { op: "put", key: "m", value: "y" }),
  command(10, { op: "swap", from: [], to: [], lives: [["m", 5]] }),
  command(11, { op: "cas", key: "m", from: "y", to: "z" }),
  command(12, { op: "swap", from: [], to: [], lives: [["m", 5], ["n", 3]] }),
  command(13, { op: "cas", key: "m", from: "x", to: "y" }),
  // Nor do they add.
  command(14, { op: "add", key: "n", value: "1" }),
  command(15, { op: "add", key: "number", value: "9223372036854775807" }),
  command(16, { op: "add", key: "number", value: "1" }),
  command(17, { op: "swap", from: [], to: [], until: [["m", null]] })
]
let state = apply(init, 0, { type: "noop", term: 1, value: "" }).state
for (const [n, request] of requests.entries()) {
  size?.grows(request)
  once?.idOf(request)
  once?.replyIn(state, request)
  state = apply(state, n + 1, { type: "command", term: 1, value: encodeRequest(request, 0, state) }).state
}
// A leader is asked again: for what has taken effect, and in a session that it doesn't know.
for (const known of [state, init]) once?.replyIn(known, requests.at(-1)!)
size?.bytes(fromPieces([...piecesOf(state, 10)]))
timeOf?.(state)
// Nor do models expire keys in slices, of which two have one hash.
const expiring = ["costarring", "liquid", ...Array.from({ length: 40 }, (_, n) => `k${n}`)].map((key) => [key, "x"] as const)
const setAll = command(18, { op: "swap", from: [], to: expiring, lives: expiring.map(([key], n) => [key, 1 + n % 9]) })
const full = apply(state, 19, { type: "command", term: 1, value: encodeRequest(setAll, 0, state) }).state
for (const known of [init, full]) {
  expiry!.earliest(known)
  const entry = { type: "command", term: 1, value: encodeRequest(setAll, 8, known) } as const
  for (const _ of Iterator.from(expiry!.sweep(known, entry, 3, (same) => same)));
}
// The models of log time are too large to run here.
const anchor = Reset(0, 0)
for (const led of [0, 1]) ReadingAt(Anchored(anchor, { type: "command", term: 1 }, led, 0, 1), 2)
for (const reading of [1, 9]) Pulses([{ expiry: 5 }], 0, reading, 1)
MayStamp(1, 1)
Carried(1, 1)
Table.difference(Table.tableOf(expiring.slice(0, 1)), Table.tableOf(expiring), () => {})
Table.difference(Table.tableOf(expiring.slice(0, 1)), Table.tableOf(expiring.slice(1, 2)), () => {})
isDoubtful(state, 9, ["k", "m"])
for (const time of [0, 99]) for (const detail of ["values", "ends", "stale"] as const) valuesAt(full, time, ["k0"], detail)
// Nor do they tell when a key ends.
const lasting = Table.tableOf([["k", "x"], ["m", "x"]])
const ends = Table.tableOf([["m", 5]])
for (const key of ["k", "m", "none"]) for (const some of [{ data: lasting }, { data: lasting, ends }]) lastingFrom(lastingText(some, 1, key) ?? "1  x")
for (const { read } of Object.values(gauges)) read(state)
// Nobody writes what isn't a request.
for (
  const value of ["x", "1 get", "1 get 2 3 3 1:k x", "1 get 2 3 3 2:k ", "1 take 2 3 3 1:k ", "1 get 2 3 4 1:k ", "1 open 2 x", "1 swap 2 3 3 1 1:k true 0 ", "1 swap 2 3 3 0 0 1 1:k x "]
) decode(value)
// Nobody has two keys of one hash (as 0 and 2^32), sets a value that is there already, or removes what isn't there.
const table = Table.tableOf([0, 32, 2 ** 32].map((key) => [key, "x"]))
Table.set(table, 32, "x")
for (const key of [2 ** 32, 33, 64, 32 + 1024]) Table.remove(table, key)
// Only Redis' SCAN goes on from a place, and takes some keys from there.
for (const place of [0, 2 ** 31, Table.placeOfKey(32)]) for (const _ of Table.walkFrom(Table.set(table, 5, "x"), place));
// An operator's wish, which no model has among its own actions.
for (const voters of [["s1"], ["s2"], ["s1", "s2"], ["s1", "s2", "s3"]].map((ids) => [ids]).concat([[["s1", "s2"], ["s1", "s3"]]])) {
  GoOnAlone(InitServer("s1", Configuration(voters, []), figure2))
}
for (const count of [1, 10]) Table.keysFrom(table, 0, count)
// Where servers are reached, models don't say; nor do they keep a read twice, or ask for a lease where there are none.
const leader = Campaign(InitServer("s1", ["s1"], figure2)).server
const placed = ChangeMembers(leader, ["s1"], ["s2"], { s1: "here", s2: "there" })!.server
ChangeMembers(placed, ["s1"], ["s2"], { s2: "elsewhere" })
HoldsLease({ ...placed, answered: { s2: 1 } }, 1)
let ghost = Remember(InitGhost, leader)
for (const [term, round] of [[2, 1], [1, 2], [1, 1], [1, 1]] as const) ghost = BeginRead(ghost, { leader: "s1", term, index: 0, round })
for (const applyAlone of [false, true]) {
  for (const { steps } of Actions) steps({ maxTerm: 1, values: [], together: 1, applyAlone }, leader)
}
// The models in which a leader sends while it saves take longer than all others here.
const appended = ChangeMembers(leader, ["s1"], ["s2"])!
// A new member may be sent a snapshot instead of entries.
const uncounted = Uncounted(leader, { ...appended, sends: [...appended.sends, InstallSnapshot(placed, "s2")] }).server
Uncounted(leader, HeartbeatTimeout(leader)!)
for (const index of [2, 3]) CountSaved(uncounted, index, 1)
MaySendUnsaved(uncounted, 1)
// Only served replicas vouch for a leader, and look at the greatest token of a lock.
Vouches(leader, 1)
// The small models of reads begin with a leader that has committed an entry.
BeginRound({ ...leader, commitIndex: 0 }, 1)
for (const term of [1, 2]) Ticket({ ...leader, answered: { s2: 1 } }, "s1", term)
for (const greatest of [null, "1"]) isToken(greatest)
isCount(`${countOf(ephemeralToken(counterFloor(10 ** 14), 10 ** 14))}`)
// The tokens of models are small, and a served cluster's ephemeral tokens have 14 digits.
isEphemeral(ephemeralToken(counterFloor(10 ** 14) + 1, 10 ** 14))
// Only a served leader begins the first epoch.
mapMachine.firstEpoch!.isDue(init)
// Models read the epoch without an entry, and find nothing else under its key.
const restored = apply(state, 20, { type: "command", term: 1, value: restoredEntry(100) }).state
apply(restored, 21, { type: "command", term: 1, value: encodeRequest(command(19, { op: "get", key: epochKey("lock") }), 0, restored) })
// Only a user's machine has sessions without a map, and only a user of the library calls `Execute`.
for (const known of [state, restored]) completed(readSessions(new Reader("", [...sessionsText(known)])))
Execute(state, { type: "command", session: 1, seq: 1, first: 1, operation: release })
epochFrom("x")
epochOf(init)
// Only larger models have clients who ask for a lock again.
TakeFor("lock", "client", null, 1)
Keep("lock", "client", "1", 1)
// Groups ask what has changed in a shard; those of models have too few keys to differ in a part.
const before = Table.tableOf([1, 2, 3].map((key) => [key, "x"]))
for (const _ of Table.changes(before, Table.remove(Table.set(before, 4, "y"), 1)));
for (const _ of Table.changes(before, Table.set(before, 2, "y")));
// No reachable leader lacks the indexes of a member.
Meet({ ...placed, nextIndex: {} })
throws(() => Replicate({ ...placed, nextIndex: {} }, "s2"), RangeError)
