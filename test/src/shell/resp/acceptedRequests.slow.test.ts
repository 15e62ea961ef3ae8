// Goal: whatever a server accepts can be replicated, snapshotted, backed up, restored, migrated and returned. Method: each
// command of the command table, alone and in transactions, with arguments at the edges of small limits. The client
// library sends only LOCKSTEP.* commands, so these cover its route. LIMITS_SEED and LIMITS_RUNS select a longer search.
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { restoredEntry } from "../../../../src/kv/Epochs.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Entry } from "../../../../src/raft/Server.ts"
import { decodeRequest, encodeRequest } from "../../../../src/shards/Encoding.ts"
import { InitShard, joined } from "../../../../src/shards/Group.ts"
import type { Content } from "../../../../src/shards/Group.ts"
import { partsOf } from "../../../../src/shards/ShardDiff.ts"
import { checkBackup, framesOfState, piecesOf, storedPieces } from "../../../../src/shell/backup/BackupFile.ts"
import type { Command } from "../../../../src/shell/resp/Command.ts"
import { table } from "../../../../src/shell/resp/Commands.ts"
import { decodeParcels, encodeParcels } from "../../../../src/shell/transport/Parcels.ts"
import { bulk } from "../../../../src/wire/Resp.ts"
import type { RespValue } from "../../../../src/wire/Resp.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { counter, fullKeys, seq, session, usesOf } from "./edgeCommands.ts"
import type { Words } from "./edgeCommands.ts"
import { runSmall, smallLimits, startSmallServer, topologies } from "./SmallServer.ts"
import type { SmallServer, Topology } from "./SmallServer.ts"

const seed = Number(process.env.LIMITS_SEED ?? 1)
const numRuns = Number(process.env.LIMITS_RUNS ?? 1)

const directory = temporaryDirectory()

/** The entry as a follower gets it, in a message with the largest numbers. */
const replicated = (entry: Entry): Entry => {
  const [way, n] = [{ source: "s1", dest: "s2" }, 2 ** 52]
  const head = {
    type: "AppendEntriesRequest",
    term: n,
    prevLogIndex: n,
    prevLogTerm: 1,
    leaderCommit: n,
    round: n
  } as const
  const body = encodeParcels([{
    group: "g".repeat(63),
    number: n,
    position: n,
    message: { ...way, ...head, entries: [entry] }
  }])
  expect(body.length).toBeLessThanOrEqual(smallLimits.frame)
  return (decodeParcels(way, body) as unknown as [{ message: { entries: [Entry] } }])[0].message.entries[0]
}

const textOf = ({ machine }: SmallServer, state: unknown): string => [...machine.piecesOf(state, 4096)].join("")

/** A number beyond 2^53 would not be exact in a snapshot. */
const expectExactEnds = ({ kv }: Content): void =>
  expect(Table.entries<string, number>(kv.ends ?? Table.empty).filter(([, end]) => !Number.isSafeInteger(end))).toEqual(
    []
  )

const expectSnapshot = (server: SmallServer): void => {
  const pieces = [...server.machine.piecesOf(server.state(), 4096)]
  expect(textOf(server, server.machine.fromPieces(pieces))).toBe(pieces.join(""))
}

/** Checks the entries since the last call, and the state after them. */
const expectLog = (server: SmallServer): void => {
  const entries = server.entries.splice(0)
  if (entries.length === 0) return
  for (const entry of entries) expect(replicated(entry).value).toBe(entry.value)
  expectSnapshot(server)
  server.contents().forEach(expectExactEnds)
}

const expectBackup = (server: SmallServer): void => {
  const { machine } = server
  const file = join(directory, "backup")
  const about = { cluster: "small", index: 1, term: 1, date: new Date(0).toISOString() }
  writeFileSync(file, Buffer.concat([...framesOfState(piecesOf(machine, server.state()), about)]))
  Effect.runSync(checkBackup(file))
  const restored = (state: unknown): string =>
    textOf(server, machine.apply(state, 2, { term: 2, type: "command", value: restoredEntry(10 ** 14) }).state)
  expect(restored(machine.fromPieces([...storedPieces(file)()]))).toBe(restored(server.state()))
}

const expectMigration = (content: Content): void => {
  let arrived = InitShard
  // A chunk is as much smaller than a value as at full size.
  for (const { change, last } of partsOf(InitShard, content, smallLimits.value / 32)) {
    const piece = { shard: 1, num: 2, copy: 1, offset: 0, done: last, change }
    const entry = replicated({
      term: 1,
      type: "command",
      value: encodeRequest({ time: 0, request: { type: "install", piece } })
    })
    arrived = joined(arrived, (decodeRequest(entry.value)!.request as { piece: typeof piece }).piece.change)
  }
  const summary = ({ kv, ledger }: Content): string =>
    JSON.stringify(
      [kv.data, kv.ends, ledger?.records].map((one) => Table.entries<string, unknown>(one ?? Table.empty))
        .concat([[[`${kv.sessions.size}`, ledger?.intents.size]]])
    )
  expect(summary(arrived)).toBe(summary(content))
}

/** No lock is left, and each stored key can be read. */
const expectReturned = Effect.fnUntraced(function*(server: SmallServer) {
  const send = yield* server.connect
  for (const { kv } of server.contents()) {
    for (const [key, value] of Table.entries(kv.data)) {
      expect(value.length).toBeLessThanOrEqual(smallLimits.value)
      const mayExpire = (Table.get(kv.ends ?? Table.empty, key) ?? Infinity) < kv.time + 5000
      if (!mayExpire) expect([key, yield* send("GET", key)]).toEqual([key, bulk(value)])
    }
  }
})

const errorsIn = (reply: RespValue): Words =>
  reply.type === "array" ? reply.items.flatMap(errorsIn) : reply.type === "error" ? [reply.text] : []

/** Runs each batch on a connection of its own, a batch of several as a transaction. Returns how many were accepted. */
const run = Effect.fnUntraced(function*(topology: Topology, batches: ReadonlyArray<ReadonlyArray<Words>>) {
  const server = yield* startSmallServer(topology)
  const setUp = yield* server.connect
  for (const key of fullKeys) yield* setUp("SET", key, "v".repeat(smallLimits.value))
  yield* setUp("SET", counter, "1", "EX", "1000")
  const opened = yield* setUp("LOCKSTEP.OPEN", "600000", ...topology === "unsharded" ? [] : ["1"]) as Effect.Effect<
    { value: number }
  >
  server.entries.length = 0
  let accepted = 0
  for (const [n, batch] of batches.entries()) {
    const send = yield* server.connect
    const replies = yield* Effect.forEach(
      batch.length === 1 ? batch : [["MULTI"], ...batch, ["EXEC"]],
      (words) => send(...words.map((word) => word.replace(session, `${opened.value}`).replace(seq, `${n + 1}`)))
    )
    const errors = replies.flatMap(errorsIn)
    // Without faults, a refusal is final and says so.
    expect(errors.filter((text) => !/^(ERR|EXECABORT|CROSSSLOT|NOPROTO|SESSIONEXPIRED|STALE|SHARDED)/.test(text)))
      .toEqual([])
    if (errors.length === 0) accepted++
    expectLog(server)
    // The command may have prepared a transaction, whose intent must migrate and commit.
    if (!server.contents().some(({ ledger }) => (ledger?.intents.size ?? 0) > 0)) continue
    server.contents().forEach(expectMigration)
    yield* send("LOCKSTEP.TXN", "1", "commit", `2:1:${n + 1}`)
    expectLog(server)
  }
  // Transactions clean up after their replies.
  yield* Effect.sleep(50)
  expectLog(server)
  expectBackup(server)
  server.contents().forEach(expectMigration)
  yield* expectReturned(server)
  return accepted
})

/** These reply with an error outside a transaction, or always. */
const neverAccepted = new Set(["EXEC", "DISCARD"])

/** Runs uses from one source on each topology. Returns how many batches were accepted. */
const runUses = async (name: string, command: Command, use: fc.Arbitrary<Words>): Promise<number> => {
  const batch = command.does === undefined ? fc.tuple(use) : fc.oneof(fc.tuple(use), fc.tuple(use), fc.tuple(use, use))
  const length = name.startsWith("LOCKSTEP.") || name === "EVALSHA" ? 40 : command.writes === true ? 10 : 5
  let accepted = 0
  for (const [n, topology] of topologies.entries()) {
    const batches = fc.array(batch, { minLength: length, maxLength: length })
    await fc.assert(fc.property(batches, (all) => void (accepted += runSmall(run(topology, all)))), {
      seed: 3 * seed + n,
      numRuns,
      plugins: [fc.unbiased()],
      endOnFailure: true
    })
  }
  return accepted
}

test.each([...table])("%s", async (name, command) => {
  const accepted = await Array.fromAsync(usesOf(name, command), (use) => runUses(name, command, use))
  expect(
    accepted.some((count) => count > 0),
    "some use is accepted; otherwise the command needs a grammar in edgeCommands.ts"
  ).toBe(
    !neverAccepted.has(name)
  )
})
