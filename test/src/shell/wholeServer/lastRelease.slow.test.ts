// Goal: clusters of the last releases are upgraded and rolled back under load without a lost write, and their programs
// keep working.
// Method: a release's servers, client library, commands and ledger example come unchanged from the git history.
import * as Effect from "effect/Effect"
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { pathToFileURL } from "node:url"
import { describe, expect, onTestFinished, test } from "vitest"
import { Clients } from "../../../../check/runs/nemesis/Clients.ts"
import type { Party } from "../../../../check/runs/nemesis/Clients.ts"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { TransactionClients } from "../../../../check/runs/nemesis/TransactionClients.ts"
import type { Transact } from "../../../../check/runs/nemesis/TransactionClients.ts"
import { workloads } from "../../../../check/runs/nemesis/workloads.ts"
import { History, kv, Recorder, set } from "../../../../entries/linearizability.ts"
import "../../../../check/tools/linearizability/testing/vitest.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Receipt } from "../../../../examples/replica/ledger/transfers.ts"
import type { Client, connect } from "../../../../entries/client.ts"
import type { KeyOperation, Response } from "../../../../src/kv/Map.ts"
import { main } from "../../../support/Program.ts"
import { seed } from "../../../support/seed.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { InterruptedMigrations } from "./InterruptedMigrations.ts"
import { hasRelease, isLatest, lastReleases, lastReleaseFile, root } from "./OlderRelease.ts"
import { administer, backupFileOf, restoreEach } from "./restoreSteps.ts"
import { RollingUpgrade } from "./RollingUpgrade.ts"
import type { Load } from "./RollingUpgrade.ts"
import { joinGroups, layout, shards } from "./sharded.ts"

/** The nemesis's operations on single keys and its transactions, by clients that never give up. */
const nemesisLoad = (
  clients: ReadonlyArray<Client>
): { readonly keys: Clients; readonly transactions: TransactionClients; readonly counts: Load["counts"] } => {
  const counts = clients.flatMap(() => [0, 0])
  const errors: Array<unknown> = []
  const counted = <A>(counter: number, call: () => Promise<A>): Effect.Effect<A> =>
    Effect.promise(call).pipe(
      Effect.tap(() => Effect.sync(() => counts[counter]!++)),
      Effect.tapDefect((error) => Effect.sync(() => errors.push(error)))
    )
  const perform = async (client: Client, x: KeyOperation): Promise<Response> => {
    if (x.op === "cas")
      return x.to === null
        ? client.swap([[x.key, x.from]], [[x.key, null]])
        : client.cas(x.key, x.from, x.to)
    return await (x.op === "put" || x.op === "append" ? client[x.op](x.key, x.value) : client[x.op](x.key)) ?? null
  }
  const parties = clients.map((client, n): Party => ({
    client: (x) => counted(2 * n, async () => ({ type: "answered", response: await perform(client, x) })),
    remembers: true
  }))
  const transactors = clients.map((client, n): Transact => ({ change, keys }) =>
    counted(2 * n + 1, async () => {
      for (;;) {
        const values = new Map(await Promise.all(keys.map(async (key) => [key, await client.get(key)] as const)))
        const changes = change(values)
        if (await client.swap(values, changes)) return { type: "committed", values, changes }
      }
    })
  )
  const start = performance.now()
  const pace = { random: new Random(seed), now: (): number => 1000 * (performance.now() - start) }
  const workload = workloads.append(pace.random)
  return {
    keys: new Clients({ ...pace, clients: parties, patient: parties[0]! }),
    transactions: new TransactionClients({ ...pace, clients: transactors, patient: transactors[0]!, workload }),
    counts: (): ReadonlyArray<number> => {
      expect(errors).toEqual([])
      return [...counts]
    }
  }
}

/** A user's project with the old ledger. Its `lockstep/replica` is the source that a checkout's package.json exports. */
const ledgerProject = (commit: string, checkout: string): string => {
  const project = temporaryDirectory()
  cpSync(lastReleaseFile(commit, "examples/replica/ledger"), project, { recursive: true })
  const { exports } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8"))
  const source = join(checkout, exports["./replica"].default.replace(/^\.\/dist\/(.+)\.js$/, "$1.ts"))
  const manifest = { name: "lockstep", type: "module", exports: { "./replica": "./replica.js" } }
  writeFileSync(join(project, "package.json"), JSON.stringify(manifest))
  writeFileSync(join(project, "replica.js"), `export * from "${pathToFileURL(source).href}"`)
  mkdirSync(join(project, "node_modules"))
  symlinkSync(join(root, "node_modules/effect"), join(project, "node_modules/effect"))
  return project
}

/** Repeats a call of the ledger, whose server gives up after 10 s on a busy machine. */
const patiently = async <A>(call: () => Promise<A>): Promise<A> => {
  let result: { readonly value: A } | undefined
  await until("a reply", async () => Boolean(result = await call().then((value) => ({ value }), () => undefined)))
  return result!.value
}

/** The ledger's state as JSON. */
interface Ledger {
  readonly accounts: Readonly<Record<string, number>>
  readonly receipts: { readonly values: ReadonlyArray<readonly [number, Receipt]> }
}

describe.for(lastReleases)("an upgrade from $version, and its rollback (needs the git history)", ({ commit }) => {
  const withHistory = test.skipIf(!hasRelease(commit))

  withHistory.each([["one group", false], ["a sharded cluster", true]])(
    "%s keeps every write",
    async (_, isSharded) => {
      const cluster = await ServedCluster.make(isSharded ? layout : {})
      const programs = { old: lastReleaseFile(commit, "joined/main.js"), new: main() }
      const upgrade = new RollingUpgrade(commit, cluster, (release, id) => {
        const data = cluster.folderOf(id)
        return [process.execPath, programs[release], "serve", "--cluster", `${data}.json`, "--id", id, "--data", data]
      })
      if (isSharded) await joinGroups(cluster)

      const library: { readonly connect: typeof connect } = await import(lastReleaseFile(commit, "src/client/index.ts"))
      const servers = cluster.ids.map((id) => cluster.ports[id]!.clients)
      const clients = [library.connect({ servers, patience: 900_000 }), cluster.client()]
      const { counts, keys, transactions } = nemesisLoad(clients)
      const loads = [keys, transactions]
      const working = Promise.allSettled(loads.map(({ work }) => Effect.runPromise(work)))
      onTestFinished(async () => {
        for (const load of loads) load.finish()
        await Promise.all(clients.map((client) => client.close()))
      })

      const migrations = isSharded && isLatest(commit)
        ? new InterruptedMigrations(cluster, upgrade, clients[0]!)
        : undefined
      await migrations?.fill()
      const written: Array<string> = []
      await upgrade.run({
        atEachStop: migrations && ((stop) => migrations.interrupt(stop)),
        counts,
        write: (text) => Promise.all([1, 2, 3, 4].map((shard) => clients[0]!.put(keyInShard(shard, shards), text))),
        inEachPhase: async (phase) => {
          await upgrade.oldCommand("put", `phase${phase}`, `${phase}`)
          written.push(`phase${phase}`)
          if (isSharded) await upgrade.oldCommand("admin", "move", "1", phase % 2 === 0 ? "2" : "1")
        }
      })
      for (const load of loads) load.finish()
      expect(await working).toMatchObject([{ status: "fulfilled" }, { status: "fulfilled" }])

      // The histories end with a read of every key, so they are not linearizable if a write is lost.
      for (const load of loads) {
        expect(await Effect.runPromise(Effect.all(load.lastReads()))).not.toContain(false)
        expect(load.complaints).toEqual([])
        expect(History.of(load.history)).toBeLinearizable(kv)
      }
      expect(transactions.judge(join(temporaryDirectory(), "transactions.json"))).toMatchObject({ verdict: "ok" })
      for (const [phase, key] of written.entries()) expect(await upgrade.oldCommand("get", key)).toBe(`${phase}\n`)
      await migrations?.expectComplete()
      await upgrade.expectAgreement()
    }
  )

  withHistory("a user's machine keeps every command, with its server program unchanged", async () => {
    const cluster = await ServedCluster.make()
    const ports = await freePorts(cluster.ids.length)
    const projects = { old: ledgerProject(commit, lastReleaseFile(commit, ".")), new: ledgerProject(commit, root) }
    // The program finds `lockstep.json` and `data` in its working directory.
    const home = temporaryDirectory()
    cpSync(`${cluster.folderOf("s1")}.json`, join(home, "lockstep.json"))
    symlinkSync(dirname(cluster.folderOf("s1")), join(home, "data"))
    const upgrade = new RollingUpgrade(commit, cluster, (release, id) => {
      const program = [join(projects[release], "server.ts"), "./v1.ts", id, `${ports[cluster.ids.indexOf(id)]!}`]
      return ["sh", "-c", 'cd "$0" && exec "$@"', home, process.execPath, ...program]
    })

    const call = async <A>(port: number, route: string, body: object = {}): Promise<A> => {
      const reply = await fetch(`http://127.0.0.1:${port}/${route}`, { method: "POST", body: JSON.stringify(body) })
      if (!reply.ok) throw new Error(await reply.text())
      return await reply.json() as A
    }
    // Each transfer has its own amount, so the ledger is a set of amounts.
    const names = ["ada", "grace", "alan"]
    const acknowledged: Array<Receipt> = []
    const recorder = new Recorder()
    const ledger = recorder.wrap({
      transfer: (port: number, amount: number): Promise<Receipt | null> =>
        call(port, "transfer", { from: names[amount % 3], to: names[(amount + 1) % 3], amount }),
      read: (port: number): Promise<Ledger> => call(port, "state")
    }, {
      transfer: (_, value) => ({ op: "add", key: "ledger", value, output: (receipt) => receipt !== null }),
      read: () => ({ op: "read", key: "ledger", output: (state) => state.receipts.values.map(([, x]) => x.amount) })
    })
    const served = new Set<number>()
    let [amount, isOver] = [0, false]
    onTestFinished(() => void (isOver = true))
    const working = Promise.all([0, 1].map(async (n) => {
      for (; !isOver; await sleep(100)) {
        const port = ports[n++ % ports.length]!
        try {
          // A server that is down fails this read, and gets no transfer whose outcome would stay unknown.
          await ledger.read(port)
          acknowledged.push((await ledger.transfer(port, ++amount))!)
          served.add(port)
        } catch {
          // The recorder has noted an unknown outcome.
        }
      }
    }))
    await upgrade.run({
      counts: () => [acknowledged.length],
      // The log also holds a transfer from an unknown account, which moves nothing. s2 never lags.
      write: (from) => patiently(() => call(ports[1]!, "transfer", { from, to: "ada", amount: 1 })),
      inEachPhase: async () => {
        served.clear()
        await until("a transfer at each server", () => served.size === ports.length, 50)
      }
    })
    isOver = true
    await working

    for (const port of ports) {
      const { accounts, receipts } = await patiently(() => ledger.read(port))
      const stored = new Map(receipts.values)
      expect(acknowledged.map(({ index }) => stored.get(index))).toEqual(acknowledged)
      const sum = (side: "from" | "to", name: string): number =>
        receipts.values.reduce((total, [, receipt]) => total + (receipt[side] === name ? receipt.amount : 0), 0)
      for (const name of names) expect(accounts[name]).toBe(1_000_000 + sum("to", name) - sum("from", name))
    }
    expect(recorder.history()).toBeLinearizable(set)
    await upgrade.expectAgreement()
  })
})

test.skipIf(!hasRelease(lastReleases[0]!.commit)).for([
  { storage: "file" },
  { storage: "sqlite" },
  { storage: "file", ...layout }
])("the last release serves a cluster that the checkout has restored (needs the git history): %j", async (fields) => {
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  cluster.start()
  if ("shards" in fields) await joinGroups(cluster)
  const keys = [1, 2, 3, 4].map((shard) => keyInShard(shard, shards))
  const [writer, reader] = [cluster.client(), cluster.client()]
  onTestFinished(() => reader.close())
  for (const key of keys) await writer.put(key, key)
  await writer.close()
  await administer(cluster, "backup", backupFileOf(cluster))
  const program = lastReleaseFile(lastReleases[0]!.commit, "joined/main.js")
  await cluster.killAll()
  for (const [n, id] of cluster.ids.entries()) {
    const data = cluster.folderOf(id)
    const command = [process.execPath, program, "serve", "--cluster", `${data}.json`, "--id", id, "--data", data]
    cluster.processes[n] = new ServerProcess(id, command, `${data}.log`)
  }
  await restoreEach(cluster, backupFileOf(cluster))
  expect(await Promise.all(keys.map((key) => reader.get(key)))).toEqual(keys)
  expect(await administer(cluster, "status")).toContain(`versions: ${lastReleases[0]!.version} (s1 s2 s3)`)
})
