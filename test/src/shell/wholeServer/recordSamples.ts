/**
 * Records the samples of a release in `releaseSamples/VERSION`, with the servers and the client library in CHECKOUT. The
 * default is this checkout. Extract another commit below `.cache`, so that its library and sampleMachine.ts load the same
 * copy of Effect. If it needs fast-check 4, link that as OlderRelease.ts does. A sample that exists is never replaced.
 *
 *     node test/src/shell/wholeServer/recordSamples.ts [CHECKOUT]
 *
 * Each kind of data has two samples. In `KIND-1.tgz` a single server was killed, so no peer can supply a lost write. In
 * `KIND-3.tgz` one of three servers was killed, and the others shut down cleanly. Half of the writes and locks follow a
 * snapshot. An archive of the store with one server also has the file `backup`.
 */
import * as Effect from "effect/Effect"
import assert from "node:assert/strict"
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join, resolve } from "node:path"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { ShardAdmin } from "../../../../check/runs/nemesis/ShardAdmin.ts"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Client } from "../../../../entries/client.ts"
import type { Wish } from "../../../../src/shards/Configs.ts"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import type { Status } from "../../../../src/shell/replica/Replica.ts"
import { replay } from "./releaseReplies.ts"
import { integerReply } from "./restoreSteps.ts"
import { entryOf, leaseMs, SampleCluster, samplesDirectory } from "./SampleCluster.ts"
import type { Sample, Setup, StoredLock, Write } from "./SampleCluster.ts"
import { shards } from "./sharded.ts"

const checkout = resolve(process.argv[2] ?? join(import.meta.dirname, "../../../.."))
const { exports, version } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"))

const setupsOf = (ids: ReadonlyArray<string>): Record<string, Setup> => ({
  file: { serves: "store", ids, fields: { storage: "file" } },
  sqlite: { serves: "store", ids, fields: { storage: "sqlite" } },
  sharded: { serves: "store", ids, fields: { shards, hashTags: true, groups: { 1: ids, 2: ids } } },
  ..."./replica" in exports ? { machine: { serves: "machine", ids, fields: {} } } : {}
})

/** Writes to every shard. The keys begin with `phase`, except for `log`, which shows a repeated or reordered write. */
const writesOf = (phase: string, { serves }: Setup): ReadonlyArray<Write> => {
  const keysOf = (name: string): ReadonlyArray<string> =>
    Array.from({ length: shards }, (_, n) => keyInShard(n + 1, shards, `${phase}-${name}`))
  const ofStore: ReadonlyArray<Write> = [
    { op: "swap", keys: keysOf("swap"), value: phase },
    { op: "put", key: `${phase}-expiring`, value: phase },
    { op: "expire", key: `${phase}-expiring`, seconds: 2_000_000_000 }
  ]
  return [
    ...keysOf("put").flatMap((key): ReadonlyArray<Write> => [
      { op: "put", key, value: `${key} é中😀\n` },
      { op: "append", key: "log", value: `${key},` }
    ]),
    { op: "put", key: `${phase}-empty`, value: "" },
    { op: "put", key: `${phase}-deleted`, value: phase },
    { op: "delete", key: `${phase}-deleted` },
    ...serves === "store" ? ofStore : [],
    { op: "put", key: `${phase}-long`, value: phase.repeat(2000) }
  ]
}

/** Acquires locks in each way, and releases half of them. The names begin with `phase`. */
const takeLocks = async ({ served }: SampleCluster, phase: string): Promise<ReadonlyArray<StoredLock>> => {
  const { connect } = await import(entryOf(checkout, "./client"))
  // This client is never closed, because it would release its locks.
  const client: Client = connect({ servers: [served.ports["s1"]!.clients], patience: 900_000 })
  const byLibrary = async (name: string, isHeld: boolean): Promise<number> => {
    const lock = await client.lock(name, { lease: leaseMs })
    await lock.put(`${name}-fenced`, phase)
    if (!isHeld) await lock.release()
    return lock.token
  }
  const byCommand = async (name: string, isHeld: boolean): Promise<number> => {
    const token = await integerReply(served, `LOCKSTEP.LOCK ${name} ${leaseMs}`)
    if (!isHeld) assert.equal(await integerReply(served, `DELEX ${name} IFEQ ${token}`), 1)
    return token
  }
  const locks: Array<StoredLock> = []
  for (const [way, acquire] of Object.entries({ library: byLibrary, command: byCommand })) {
    for (const isHeld of [true, false]) {
      const name = `${phase}-${way}-${isHeld ? "held" : "released"}`
      locks.push({ name, isHeld, token: await acquire(name, isHeld) })
    }
  }
  return locks
}

/** Waits until each group on this server has a snapshot. */
const snapshot = ({ served }: SampleCluster, id: string): Promise<void> =>
  until(`a snapshot on ${id}`, async () => {
    await fetch(`http://${served.ports[id]!.http}/snapshot`, { method: "POST" })
    const status = await served.statusOf(id) as Status | ShardedStatus
    const groups = "groups" in status ? [...Object.values(status.groups), status.controller!] : [status]
    return groups.every(({ snapshotIndex }) => snapshotIndex > 0)
  }, 50)

const record = async (setup: Setup, archive: string): Promise<void> => {
  const { fields, ids } = setup
  const cluster = await SampleCluster.make(setup, checkout, join(checkout, "cli/main.ts"))
  const administrator = new ShardAdmin(new Map(ids.map((id) => [id, cluster.served.ports[id]!.http])), shards)
  const reconfigure = async (change: Wish): Promise<void> => {
    if ("shards" in fields) await Effect.runPromise(Effect.andThen(administrator.change(change), administrator.settled))
  }
  const [early, late] = [writesOf("early", setup), writesOf("late", setup)]
  const isStore = setup.serves === "store"
  const hasBackup = isStore && ids.length === 1
  const locks: Array<StoredLock> = []
  try {
    await Promise.all([cluster.start(), reconfigure({ type: "join", groups: [1, 2] })])
    for (const write of early) await cluster.write(write)
    if (isStore) locks.push(...await takeLocks(cluster, "early"))
    for (const id of ids) await snapshot(cluster, id)
    await reconfigure({ type: "move", shard: 1, group: 2 })
    for (const write of late) await cluster.write(write)
    if (isStore) locks.push(...await takeLocks(cluster, "late"))
    if (hasBackup) {
      const args = [join(checkout, "cli/main.ts"), "admin", "backup", "backup", "--cluster", "s1.json"]
      execFileSync(process.execPath, args, { cwd: cluster.directory })
    }
    await Promise.all(cluster.processes.map((server) => server.id === "s1" ? server.kill() : server.end()))

    const ofStore = isStore
      && {
        locks,
        replays: await replay(checkout, join(cluster.directory, "s1"), "shards" in fields ? shards : undefined)
      }
    const sample: Sample = { ...setup, writes: [...early, ...late], ...ofStore }
    writeFileSync(join(cluster.directory, "sample.json"), JSON.stringify(sample))
    mkdirSync(dirname(archive), { recursive: true })
    const files = ["sample.json", ...ids, ...hasBackup ? ["backup"] : []]
    execFileSync("tar", ["czf", archive, "--numeric-owner", "-C", cluster.directory, ...files])
  } finally {
    await cluster.remove()
  }
}

for (const ids of [["s1"], ["s1", "s2", "s3"]]) {
  for (const [kind, setup] of Object.entries(setupsOf(ids))) {
    const archive = join(samplesDirectory, version, `${kind}-${ids.length}.tgz`)
    if (existsSync(archive)) continue
    await record(setup, archive)
    console.log(archive)
  }
}
// The holders of the locks are still open.
process.exit()
