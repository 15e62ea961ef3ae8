// Goal: a cluster of the last release is upgraded without a lost write, also by an operator who restarts one server at a
// time, and a client library with an older protocol is refused. Method: the release's servers, library and ledger example
// come unchanged from the git history.
import * as Effect from "effect/Effect"
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { pathToFileURL } from "node:url"
import { describe, expect, onTestFinished, test } from "vitest"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { ShardAdmin } from "../../../../check/runs/nemesis/ShardAdmin.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { initialize } from "../../../../src/shell/identity/initializedMark.ts"
import { protocolVersion } from "../../../../src/wire/protocolVersion.ts"
import { main } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { hasRelease, incompatibleRelease, lastRelease, lastReleaseFile, root } from "./OlderRelease.ts"
import { RedisWriters } from "./RedisWriters.ts"
import { administer, integerReply } from "./restoreSteps.ts"
import { joinGroups, layout, shards } from "./sharded.ts"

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
    const differs = (caller: number, server: string, version: number): string =>
      `.*differs: the caller has version ${caller}, ${server} has version ${version}. ${remedy}`
    // Until s2 is upgraded, the new s1 and the old s3 have refused each other, and retried, all the time.
    const refusals = old === now ? [] : [
      ["s1", `s1 refused a connection from \\W+s3${differs(old, "s1", now)}`],
      ["s1", `s1 has no connection to s3.*version ${now}, the peer has version ${old}. ${remedy}`],
      ["s3", `s3 has no connection to s1.*version ${old}, the peer has version ${now}. ${remedy}`],
      ["s3", `s3 refused a connection from \\W+s1${differs(now, "s3", old)}`]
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

  withHistory("refuses the client library of 0.11.0, which changes no key", async () => {
    const { cluster } = await makeCluster(isSharded ? layout : { commandTimeout: layout.commandTimeout })
    cluster.start()
    if (isSharded) await joinGroups(cluster)
    const { connect } = await import(lastReleaseFile(incompatibleRelease, "entries/client.ts"))
    const old = connect({ servers: cluster.ids.map((id) => cluster.ports[id]!.clients), patience: 900_000 })
    onTestFinished(old.close)
    for (const call of [() => old.put("k", "v"), () => old.get("k"), () => old.lock("report")])
      await expect(call()).rejects.toThrow(/^not done: .*the protocol differs/)
    expect(await integerReply(cluster, "DBSIZE")).toBe(0)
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
