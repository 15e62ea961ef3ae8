// Goal: a cluster of the last release is upgraded without a lost write, also by an operator who restarts one server at a
// time, and that release's client library gets right results or a refusal. Method: the release's servers, library and
// ledger example come unchanged from the git history.
import * as Effect from "effect/Effect"
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { pathToFileURL } from "node:url"
import { describe, expect, onTestFinished, test } from "vitest"
import { Clients } from "../../../../check/runs/nemesis/Clients.ts"
import type { Party } from "../../../../check/runs/nemesis/Clients.ts"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { ShardAdmin } from "../../../../check/runs/nemesis/ShardAdmin.ts"
import { TransactionClients } from "../../../../check/runs/nemesis/TransactionClients.ts"
import type { Transact } from "../../../../check/runs/nemesis/TransactionClients.ts"
import { workloads } from "../../../../check/runs/nemesis/workloads.ts"
import { History, kv } from "../../../../entries/linearizability.ts"
import "../../../../check/tools/linearizability/testing/vitest.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Client } from "../../../../entries/client.ts"
import type { KeyOperation, Response } from "../../../../src/kv/Map.ts"
import { initialize } from "../../../../src/shell/identity/initializedMark.ts"
import { protocolVersion } from "../../../../src/wire/protocolVersion.ts"
import { main } from "../../../support/Program.ts"
import { seed } from "../../../support/seed.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { hasRelease, incompatibleRelease, lastRelease, lastReleaseFile, root } from "./OlderRelease.ts"
import { RedisWriters } from "./RedisWriters.ts"
import { administer } from "./restoreSteps.ts"
import { joinGroups, layout, redisAt, shards } from "./sharded.ts"

const oldFile = (path: string): string => lastReleaseFile(lastRelease.commit, path)

const withHistory = test.skipIf(!hasRelease(lastRelease.commit))

/** A cluster whose processes end with the test. `start` replaces a stopped server's process by another command. */
const makeCluster = async (fields: object) => {
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  const start = (id: string, command: ReadonlyArray<string>): void => {
    initialize(cluster.folderOf(id))
    const server = new ServerProcess(id, command, `${cluster.folderOf(id)}.log`)
    cluster.processes[cluster.ids.indexOf(id)] = server
    server.start()
  }
  const serve = (id: string, program: string): void => {
    const data = cluster.folderOf(id)
    start(id, [process.execPath, program, "serve", "--cluster", `${data}.json`, "--id", id, "--data", data])
  }
  return { cluster, serve, start }
}

/** Servers of the last release under load. They have snapshots and entries after them, and a shard has moved. */
const usedCluster = async (isSharded: boolean) => {
  const { cluster, serve } = await makeCluster(isSharded ? layout : {})
  for (const id of cluster.ids) serve(id, oldFile("joined/main.js"))
  if (isSharded) await joinGroups(cluster)
  const writers = new RedisWriters(cluster)
  await writers.progressAt(cluster.ids)
  for (const { http } of Object.values(cluster.ports)) await fetch(`http://${http}/snapshot`, { method: "POST" })
  if (isSharded) {
    const admin = new ShardAdmin(new Map(cluster.ids.map((id) => [id, cluster.ports[id]!.http])), shards)
    await Effect.runPromise(Effect.andThen(admin.change({ type: "move", shard: 4, group: 1 }), admin.settled))
  }
  await writers.progressAt(cluster.ids)
  return { cluster, serve, writers }
}

/** s1 crashes, and the others stop in order. */
const stop = (server: ServerProcess): Promise<void> => server.id === "s1" ? server.kill() : server.end()

/** Once the load has ended: all servers have compared their final states, and none has found a difference. */
const expectAgreement = async (cluster: ServedCluster): Promise<void> => {
  const logsAt = async (id: string) => {
    const status = await cluster.statusOf(id)
    return "groups" in status ? [status.groups[1], status.groups[2], status.controller] : [status]
  }
  for (const id of cluster.ids) {
    const final = await logsAt(id)
    await until(
      `${id} to compare its state`,
      async () => (await logsAt(id)).every(({ comparedIndex }, n) => comparedIndex >= final[n].lastApplied)
    )
    expect(cluster.logOf(id)).not.toMatch(/diverge|(?<!protocol )differs?\b/i)
  }
  expect(cluster.processes.flatMap(({ ended }) => ended ?? [])).toEqual([])
}

/** The nemesis's operations on single keys and its transactions, by clients that never give up. */
const nemesisLoad = (
  clients: ReadonlyArray<Client>
): {
  readonly keys: Clients
  readonly transactions: TransactionClients
  readonly counts: () => ReadonlyArray<number>
} => {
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
const ledgerProject = (checkout: string): string => {
  const project = temporaryDirectory()
  cpSync(oldFile("examples/replica/ledger"), project, { recursive: true })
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

describe.each([["one group", false], ["a sharded cluster", true]])("%s (needs the git history)", (_, isSharded) => {
  withHistory("keeps every write when all servers stop, and the new version starts on their data", async () => {
    const { cluster, serve, writers } = await usedCluster(isSharded)
    await Promise.all(cluster.processes.map(stop))
    for (const id of cluster.ids) serve(id, main())
    await writers.progressAt(cluster.ids)
    if (isSharded) await administer(cluster, "move", "1", "2")
    await writers.progressAt(cluster.ids)
    await writers.expectEveryWrite()
    await expectAgreement(cluster)
    for (const id of cluster.ids) expect(cluster.logOf(id)).not.toContain("the protocol differs")
  })

  withHistory("keeps every write when one server at a time is upgraded", async () => {
    const { cluster, serve, writers } = await usedCluster(isSharded)
    const [old, now] = [lastRelease.protocolVersion, protocolVersion]
    const remedy = "Stop all servers, then start the newer release of Lockstep"
    // Until s2 is upgraded, the new s1 and the old s3 have refused each other, and retried, all the time.
    const refusals = old === now ? [] : [
      [
        "s1",
        `s1 refused a connection from \\W+s3.*differs: the caller has version ${old}, s1 has version ${now}. ${remedy}`
      ],
      ["s1", `s1 has no connection to s3.*version ${now}, the peer has version ${old}. ${remedy}`],
      ["s3", `s3 has no connection to s1.*differs: the caller has version ${old}, s1 has version ${now}. ${remedy}`],
      ["s3", `s3 refused a connection from \\W+s1.*protocol version ${now}, s3 has protocol version ${old}`]
    ]
    const countRefusals = () => refusals.map(([id, line]) => cluster.logOf(id).match(new RegExp(line, "g"))?.length)

    // The release that has two servers commits writes.
    for (const [n, majority] of [["s2", "s3"], ["s1", "s2"], cluster.ids].entries()) {
      // A line is repeated only after another one about that peer, such as a timeout on a busy machine.
      if (n === 2) { for (const count of countRefusals()) expect(count).toBeLessThan(4) }
      await stop(cluster.processes[n])
      serve(cluster.ids[n], main())
      await until("each refusal", () => !countRefusals().includes(undefined))
      await writers.progressAt(majority)
    }
    await writers.expectEveryWrite()
    await expectAgreement(cluster)
  })

  withHistory(
    "issues only growing tokens while it rolls forth and back, and clients of both releases share a lock",
    async () => {
      const { cluster, serve } = await makeCluster(isSharded ? layout : {})
      for (const id of cluster.ids) serve(id, oldFile("joined/main.js"))
      if (isSharded) await joinGroups(cluster)
      const { connect } = await import(oldFile("entries/client.ts"))
      const clients = [
        connect({ servers: cluster.ids.map((id) => cluster.ports[id].clients), patience: 900_000 }),
        cluster.client()
      ]
      onTestFinished(() => Promise.all(clients.map((client) => client.close())))
      const tokens = []
      let former
      const takeTurns = async () => {
        for (const client of [...clients, ...clients]) {
          const lock = await client.lock("report", { lease: 600_000, patience: 900_000 })
          await lock.put("holder", `${lock.token}`)
          if (former !== undefined)
            await expect(former.put("holder", "late")).rejects.toMatchObject({ name: "LockLost" })
          tokens.push((former = lock).token)
          await lock.release()
        }
        // One server grants the lock, and each other renews it.
        const replies = []
        for (const id of cluster.ids) {
          const ask = await redisAt(cluster, id)
          await until(
            `a token from ${id}`,
            async () =>
              (replies[cluster.ids.indexOf(id)] = await ask(["LOCKSTEP.LOCK", "report", "anna", "600000"])).startsWith(
                ":"
              )
          )
        }
        expect(new Set(replies).size).toBe(1)
        tokens.push(Number(replies[0].slice(1)))
        await clients[1].delete("report")
      }
      await takeTurns()
      for (const program of [main(), oldFile("joined/main.js")]) {
        for (const [n, id] of cluster.ids.entries()) {
          await stop(cluster.processes[n])
          serve(id, program)
          await takeTurns()
        }
      }
      expect(tokens).toEqual([...new Set(tokens)].toSorted((a, b) => a - b))
      await expectAgreement(cluster)
    }
  )

  withHistory("refuses the client library of 0.9.3 once that knows the cluster's name or sharding", async () => {
    const { cluster } = await makeCluster({ ...isSharded ? layout : {}, cluster: "ours" })
    cluster.start()
    if (isSharded) await joinGroups(cluster)
    const { connect } = await import(lastReleaseFile(incompatibleRelease, "src/client/index.ts"))
    const servers = cluster.ids.map((id) => cluster.ports[id]!.clients)
    const old = connect({ servers, patience: 900_000, ...isSharded ? {} : { cluster: "ours" } })
    onTestFinished(old.close)
    await expect(old.put("k", "v")).rejects.toThrow(/^not done: .*the protocol differs/)
  })
})

describe("one group (needs the git history)", () => {
  withHistory("gives right results to the old client library, beside today's", async () => {
    const { cluster } = await makeCluster({})
    cluster.start()
    const { connect } = await import(oldFile("entries/client.ts"))
    const servers = cluster.ids.map((id) => cluster.ports[id]!.clients)
    const clients: ReadonlyArray<Client> = [connect({ servers, patience: 900_000 }), cluster.client()]
    const [old, today] = clients
    const { counts, keys, transactions } = nemesisLoad(clients)
    const loads = [keys, transactions]
    onTestFinished(async () => {
      for (const load of loads) load.finish()
      await Promise.all(clients.map((client) => client.close()))
    })

    const [low, high] = [1, 4].map((shard) => keyInShard(shard, shards))
    expect(await old.swap([[low, null], [high, null]], [[low, "a"], [high, "b"]])).toBe(true)
    expect([await today.get(low), await today.get(high)]).toEqual(["a", "b"])
    const lock = await old.lock("lock", { lease: 600_000 })
    await lock.put(low, "locked")
    await expect(today.lock("lock", { patience: 100 })).rejects.toThrow("lock")
    await lock.release()
    expect((await today.lock("lock")).token).toBeGreaterThan(lock.token)
    await expect(lock.put(low, "late")).rejects.toThrow("another client has taken the lock")
    expect(await old.get(low)).toBe("locked")

    const working = Promise.allSettled(loads.map(({ work }) => Effect.runPromise(work)))
    await until("operations of every client", () => counts().every((count) => count >= 30))
    for (const load of loads) load.finish()
    expect(await working).toMatchObject([{ status: "fulfilled" }, { status: "fulfilled" }])
    // The histories end with a read of every key, so they are not linearizable if a write is lost.
    for (const load of loads) {
      expect(await Effect.runPromise(Effect.all(load.lastReads()))).not.toContain(false)
      expect(load.complaints).toEqual([])
      expect(History.of(load.history)).toBeLinearizable(kv)
    }
    expect(transactions.judge(join(temporaryDirectory(), "transactions.json"))).toMatchObject({ verdict: "ok" })
  })
})

withHistory("a user's machine keeps every command, with its program unchanged (needs the git history)", async () => {
  const { cluster, start } = await makeCluster({})
  const ports = await freePorts(cluster.ids.length)
  // The program finds `lockstep.json` and `data` in its working directory.
  const home = temporaryDirectory()
  cpSync(`${cluster.folderOf("s1")}.json`, join(home, "lockstep.json"))
  symlinkSync(dirname(cluster.folderOf("s1")), join(home, "data"))
  const startAll = (checkout: string): void => {
    const server = join(ledgerProject(checkout), "server.ts")
    for (const [n, id] of cluster.ids.entries())
      start(id, ["sh", "-c", 'cd "$0" && exec "$@"', home, process.execPath, server, "./v1.ts", id, `${ports[n]}`])
  }
  const call = (port: number, route: string, body: object = {}) =>
    patiently(async () => {
      const reply = await fetch(`http://127.0.0.1:${port}/${route}`, { method: "POST", body: JSON.stringify(body) })
      if (!reply.ok) throw new Error(await reply.text())
      return reply.json()
    })
  const acknowledged = []
  const transferAtEach = async (): Promise<void> => {
    for (const port of ports)
      acknowledged.push(await call(port, "transfer", { from: "ada", to: "alan", amount: acknowledged.length + 1 }))
  }

  startAll(oldFile("."))
  await transferAtEach()
  for (const { http } of Object.values(cluster.ports)) await fetch(`http://${http}/snapshot`, { method: "POST" })
  await transferAtEach()
  await Promise.all(cluster.processes.map(stop))
  startAll(root)
  await transferAtEach()

  for (const port of ports) {
    const { accounts, receipts } = await call(port, "state")
    const stored = new Map(receipts.values)
    expect(acknowledged.map(({ index }) => stored.get(index))).toEqual(acknowledged)
    const moved = receipts.values.reduce((total, [, { amount }]) => total + amount, 0)
    expect(accounts).toMatchObject({ ada: 1_000_000 - moved, alan: 1_000_000 + moved })
  }
  await expectAgreement(cluster)
})
