// Goal: the benchmark on a slow disk delays the fsyncs of the servers, and fails if a side escapes the delay.
import { expect, test } from "vitest"
import { Cluster } from "../../../bench/cluster/Cluster.ts"
import type { Kind } from "../../../bench/cluster/Cluster.ts"
import { checkDelay, DELAY_MS, delayedSyncs, withSlowDisk } from "../../../bench/cluster/slowDisk.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"

/** Makes four fsyncs in other threads, and reports the shortest, in milliseconds, as its metric `syncs`. */
const script = `
  import { open } from "node:fs/promises"
  import { createServer } from "node:http"
  const [port, data] = process.argv.slice(1)
  const file = await open(data + "/log", "w")
  let shortest = Infinity
  for (const call of ["sync", "datasync", "sync", "datasync"]) {
    const began = performance.now()
    await file[call]()
    shortest = Math.min(shortest, performance.now() - began)
  }
  createServer((_, response) => response.end("leads 1\\nled 1\\nsyncs " + shortest)).listen(Number(port), "127.0.0.1")`

const standIn: Kind = {
  name: "stand-in",
  command: (me, _all, _folder, data) => [process.execPath, "--input-type=module", "-e", script, `${me.http}`, data],
  metricsPort: ({ http }) => http,
  metrics: { leads: "leads", led: "led", syncs: "syncs", elections: "elections", applied: "applied" }
}

const canTrace = spawnSync("strace", ["true"]).status === 0

test.skipIf(!canTrace)(
  `each fsync of a server is delayed and counted${canTrace ? "" : " (not run: no strace)"}`,
  async () => {
    await using cluster = await Cluster.start(withSlowDisk(standIn), 1)
    expect((await cluster.each("syncs"))[0]).toBeGreaterThanOrEqual(DELAY_MS)
    expect(delayedSyncs(cluster)).toEqual([4])
  }
)

test("a server without a delayed fsync, or a write that is faster than the delay, fails the run", () => {
  expect(() => checkDelay("etcd", [9, 9, 9], [{ p50Ms: 5 }, { p50Ms: 11 }])).not.toThrow()
  expect(() => checkDelay("etcd", [9, 0, 9], [{ p50Ms: 6 }])).toThrow("etcd: strace delayed no fsync of server 2")
  expect(() => checkDelay("etcd", [9, 9, 9], [{ p50Ms: 6 }, { p50Ms: 4.9 }])).toThrow("the median write took 4.90 ms")
})
