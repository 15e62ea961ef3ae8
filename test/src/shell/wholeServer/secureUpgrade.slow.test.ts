// Goal: a sharded cluster of dcf1bf7 with TLS is upgraded, and then gets roles, one server at a time and under load,
// and no write fails or is lost. Method: the steps and certificates of docs/run/tls.md, with real processes.
import { execFile } from "node:child_process"
import { statSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { connect } from "../../../../entries/client.ts"
import type { Client } from "../../../../entries/client.ts"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { lockstep } from "../../../support/Program.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { hasOpenssl } from "../transport/certificates.ts"
import { HowToCertificates } from "./howToCertificates.ts"
import { hasRelease, releaseCommand, releaseServers } from "./OlderRelease.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import type { Ended } from "../../../support/ServedCluster.ts"
import { dial, joinGroups, layout, shards } from "./sharded.ts"

const keys = [1, 4].map((shard) => keyInShard(shard, shards, "log"))

const ended = ([program, ...args]: ReadonlyArray<string>): Promise<Ended> =>
  new Promise((resolve) =>
    execFile(program!, args, (error, stdout, stderr) => resolve({ code: Number(error?.code ?? 0), stdout, stderr }))
  )

test.skipIf(!hasRelease() || !hasOpenssl)("dcf1bf7 with TLS is upgraded and gets roles under load", async () => {
  const [made, cluster] = [new HowToCertificates(), await ServedCluster.make()]
  const oldServers = releaseServers(cluster)
  const clients: Array<Client> = []
  let isOver = false
  onTestFinished(async () => {
    isOver = true
    await Promise.all([...clients.map((client) => client.close()), ...oldServers.map((server) => server.kill())])
    await cluster.remove()
    made.remove()
  })
  const clientOf = (name: string): Client => {
    const servers = cluster.ids.map((id) => cluster.ports[id]!.clients)
    return clients[clients.push(connect({ servers, certificates: made.of(name), patience: 900_000 })) - 1]!
  }
  const configure = (name: string, more: object = {}): string => {
    cluster.configure(name, { ...layout, tls: { ...made.pathsOf(name), ...more } })
    return `${cluster.folderOf(name)}.json`
  }
  for (const id of cluster.ids) configure(id)
  for (const server of oldServers) server.start()
  await joinGroups(cluster)

  const app = clientOf("app")
  const errors: Array<unknown> = []
  let rounds = 0
  const load = (async (): Promise<void> => {
    for (; !isOver; rounds++, await sleep(50)) {
      await Promise.all(keys.map((key) => app.append(key, "x"))).catch((error) => errors.push(error))
    }
  })()
  const progress = (goal = rounds + 3): Promise<unknown> => until("writes", () => rounds >= goal)
  const startAgain = async (n: number): Promise<void> => {
    cluster.processes[n]!.start()
    ;(await dial(cluster, cluster.ids[n]!)).destroy()
    await progress()
  }

  await progress()
  for (const [n, server] of oldServers.entries()) {
    await server.end()
    await startAgain(n)
  }
  await until(
    "the old admin command to see a working cluster",
    async () => (await ended(releaseCommand("admin", "status", "--cluster", configure("plain")))).code === 0
  )
  for (const [n, server] of cluster.processes.entries()) {
    await server.end()
    configure(server.id, { roles: true })
    await startAgain(n)
  }
  isOver = true
  await load
  expect(errors).toEqual([])

  const reader = clientOf("reader")
  expect(await Promise.all(keys.map((key) => reader.get(key)))).toEqual(keys.map(() => "x".repeat(rounds)))
  await expect(reader.put("key", "value")).rejects.toThrow("NOPERM")
  const adminAs = (name: string, ...args: ReadonlyArray<string>): Promise<Ended> =>
    ended(lockstep("admin", ...args, "--cluster", configure(name, { roles: true })))
  const backup = cluster.folderOf("backup")
  // On a busy machine, the command can time out.
  await until("a backup", async () => (await adminAs("admin", "backup", backup)).code === 0)
  expect(statSync(backup).mode & 0o777).toBe(0o600)
  expect([...oldServers, ...cluster.processes].flatMap((server) => server.ended ?? [])).toEqual([])
})
