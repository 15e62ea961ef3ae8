// Goal: a sharded cluster with TLS gets roles, one server at a time and under load, and no write fails or is lost.
// Method: the steps and certificates of docs/run/tls.md, with real processes.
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
import { ServedCluster } from "../../../support/ServedCluster.ts"
import type { Ended } from "../../../support/ServedCluster.ts"
import { dial, joinGroups, layout, shards } from "./sharded.ts"

const keys = [1, 4].map((shard) => keyInShard(shard, shards, "log"))

const ended = ([program, ...args]: ReadonlyArray<string>): Promise<Ended> =>
  new Promise((resolve) =>
    execFile(program!, args, (error, stdout, stderr) => resolve({ code: Number(error?.code ?? 0), stdout, stderr }))
  )

test.skipIf(!hasOpenssl)("a cluster with TLS gets roles under load (needs OpenSSL)", async () => {
  const [made, cluster] = [new HowToCertificates(), await ServedCluster.make()]
  const clients: Array<Client> = []
  let isOver = false
  onTestFinished(async () => {
    isOver = true
    await Promise.all(clients.map((client) => client.close()))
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
  for (const id of cluster.ids) configure(id, { roles: false })
  cluster.start()
  await joinGroups(cluster)
  // Only a server needs the field `roles`.
  for (const command of [["put", "greeting", "hello"], ["admin", "config"]]) {
    await until(
      command.join(" "),
      async () => (await ended(lockstep(...command, "--cluster", configure("plain")))).code === 0
    )
  }

  const app = clientOf("app")
  const errors: Array<unknown> = []
  let rounds = 0
  const load = (async (): Promise<void> => {
    for (; !isOver; rounds++, await sleep(50)) {
      await Promise.all(keys.map((key) => app.append(key, "x"))).catch((error) => errors.push(error))
    }
  })()
  const progress = (goal = rounds + 3): Promise<unknown> => until("writes", () => rounds >= goal)

  await progress()
  for (const server of cluster.processes) {
    await server.end()
    configure(server.id, { roles: true })
    server.start()
    ;(await dial(cluster, server.id)).destroy()
    await progress()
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
  expect(cluster.processes.flatMap((server) => server.ended ?? [])).toEqual([])
})
