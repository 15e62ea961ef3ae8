/**
 * Benchmark of a contended counter: many clients on three servers increment one key. It reports increments per second,
 * and whether some clients get less than their fair share.
 *
 *     node bench/cluster/counters.ts [--clients 64] [--seconds 5]
 */
import { Redis } from "ioredis"
import { parseArgs } from "node:util"
import { ServedCluster } from "../../test/support/ServedCluster.ts"

const { values } = parseArgs({ options: { clients: { type: "string" }, seconds: { type: "string" } } })
const clients = Number(values.clients ?? 64)
const seconds = Number(values.seconds ?? 5)

const cluster = await ServedCluster.make()
try {
  cluster.start()
  await cluster.leader()
  const ports = cluster.ids.map((id) => Number(cluster.ports[id]!.clients.split(":")[1]))
  const all = Array.from(
    { length: clients },
    (_, n) => new Redis({ port: ports[n % ports.length]!, host: "127.0.0.1" })
  )
  await Promise.all(all.map((client) => client.get("counter")))
  const end = performance.now() + 1000 * seconds
  const seen = new Set<number>()
  const waits: Array<number> = []
  const counts = await Promise.all(all.map(async (client) => {
    let own = 0
    while (performance.now() < end) {
      const begun = performance.now()
      seen.add(await client.incr("counter"))
      waits.push(performance.now() - begun)
      own++
    }
    return own
  }))
  const total = counts.reduce((sum, count) => sum + count, 0)
  const value = Number(await all[0]!.get("counter"))
  for (const client of all) client.disconnect()
  const p99 = waits.sort((a, b) => a - b)[Math.floor(0.99 * waits.length)]!
  console.log(
    `${clients} clients on 3 servers: ${Math.round(total / seconds)} increments a second, p99 ${p99.toFixed(1)} ms`
  )
  console.log(`each client between ${Math.min(...counts)} and ${Math.max(...counts)}; the counter says ${value}`)
  if (value !== total || seen.size !== total) throw new Error(`${total} were answered, ${seen.size} of them different`)
} finally {
  await cluster.remove()
}
