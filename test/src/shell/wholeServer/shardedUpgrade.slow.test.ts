// Goal: a sharded cluster of dcf1bf7 is upgraded one server at a time and then converted, under cross-shard load, and
// no transaction is lost or torn. Method: that release's servers and client library, from the git history.
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import type { Client, connect } from "../../../../entries/client.ts"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { hasRelease, releaseFile, releaseServers } from "./OlderRelease.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { convert, convertedShards, joinGroups, layout, redisAt, shards, valuesIn } from "./sharded.ts"

const accounts = [1, 2, 3, 4].map((shard) => keyInShard(shard, shards, "account"))

/** Two loops that move an amount between accounts, which are all in different shards. */
class Transfers {
  /** What the acknowledged transfers added to each account. */
  readonly changes = accounts.map(() => 0)
  readonly errors: Array<unknown> = []
  readonly #loops: Promise<unknown>
  #count = 0
  #isOver = false

  constructor(client: Client) {
    this.#loops = Promise.all([1, 2].map(async (step) => {
      for (let n = 0; !this.#isOver; n++, await sleep(100)) {
        await this.#transfer(client, n % 4, (n + step) % 4, n + 1).catch((error) => this.errors.push(error))
      }
    }))
  }

  async #transfer(client: Client, from: number, to: number, amount: number): Promise<void> {
    const [source, target] = [accounts[from]!, accounts[to]!]
    const [a, b] = await Promise.all([client.get(source), client.get(target)])
    const after = [[source, `${Number(a) - amount}`], [target, `${Number(b) + amount}`]] as const
    if (!await client.swap([[source, a], [target, b]], after)) return
    this.changes[from]! -= amount
    this.changes[to]! += amount
    this.#count++
  }

  /** Waits for some more transfers, none of which may fail. */
  async progress(): Promise<void> {
    const goal = this.#count + 5
    await until("transfers", () => this.#count >= goal || this.errors.length > 0)
    expect(this.errors).toEqual([])
  }

  async stop(): Promise<void> {
    this.#isOver = true
    await this.#loops
  }
}

test.skipIf(!hasRelease())("dcf1bf7 is upgraded and converted under load (needs the git history)", async () => {
  const cluster = await ServedCluster.make(layout)
  const oldServers = releaseServers(cluster)
  onTestFinished(async () => {
    await Promise.all(oldServers.map((server) => server.kill()))
    await cluster.remove()
  })
  for (const server of oldServers) server.start()
  await joinGroups(cluster)

  const library: { readonly connect: typeof connect } = await import(releaseFile("src/client/index.ts"))
  const oldClient = library.connect({ servers: cluster.ids.map((id) => cluster.ports[id]!.clients), patience: 900_000 })
  const newClient = cluster.client()
  const running: Array<Transfers> = []
  const transfersBy = (client: Client): Transfers => running[running.push(new Transfers(client)) - 1]!
  onTestFinished(async () => {
    await Promise.all([oldClient.close(), newClient.close(), ...running.map((one) => one.stop())])
  })
  const balances = async (): Promise<ReadonlyArray<number>> =>
    valuesIn(await (await redisAt(cluster, "s1"))(["MGET", ...accounts])).map(Number)

  const [byOld, byNew] = [transfersBy(oldClient), transfersBy(newClient)]
  for (const [n, server] of oldServers.entries()) {
    await Promise.all([byOld.progress(), byNew.progress()])
    if (n === oldServers.length - 1) {
      expect(await cluster.admin("convert")).toMatchObject({ code: 2, stderr: expect.stringContaining(server.id) })
    }
    await server.end()
    cluster.processes[n]!.start()
    await until(`${server.id} to be back`, async () => await cluster.statusOf(server.id) !== undefined)
  }
  await Promise.all([byOld.progress(), byNew.progress()])
  await Promise.all([byOld.stop(), byNew.stop()])
  expect([...byOld.errors, ...byNew.errors]).toEqual([])
  expect(await balances()).toEqual(accounts.map((_, n) => byOld.changes[n]! + byNew.changes[n]!))
  expect(await convertedShards(cluster)).toEqual([])

  // The conversion takes cross-shard operations from the old library, whose last transfers have an unknown outcome.
  const [failing, lasting] = [transfersBy(oldClient), transfersBy(newClient)]
  await Promise.all([failing.progress(), lasting.progress()])
  await convert(cluster)
  await lasting.progress()
  await until("the old library to be refused", () => failing.errors.length > 0)
  await Promise.all([failing.stop(), lasting.stop()])
  expect(lasting.errors).toEqual([])
  expect((await balances()).reduce((sum, balance) => sum + balance)).toBe(0)
  await oldClient.put("single", "key")
  expect(await oldClient.get("single")).toBe("key")
  expect([...oldServers, ...cluster.processes].flatMap(({ ended }) => ended ?? [])).toEqual([])
})
