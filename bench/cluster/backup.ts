/**
 * Benchmark of backup and restore: `node bench/cluster/backup.ts`.
 *
 *     --megabytes N   of values, 100 kB each (1,000; servers then need some 3 GB of memory each)
 *     --json          one JSON document on the standard output
 *
 * Three servers are filled, and backed up while a client reads. Then their directories are removed and restored, and
 * the servers restart.
 *
 * Exit codes: 0 all checked values are restored; 1 some are not; 2 bad usage; 3 not measured.
 */
import { readFileSync, rmSync, statSync } from "node:fs"
import { dirname, join } from "node:path"
import { promisify } from "node:util"
import { execFile } from "node:child_process"
import { lockstep } from "../../check/runs/nemesis/Processes.ts"
import { ServedCluster } from "../../test/support/ServedCluster.ts"
import { positive, program, progress } from "./commandLine.ts"
import { grouped } from "../../check/tools/support/figures.ts"

const valueOf = (n: number): string => `${n} `.padEnd(100_000, `${n}.`)
/** Of those that are looked at in the end. */
const everyNth = 97

/** Its result, and the seconds that it took. */
const timed = async <A>(work: () => Promise<A>): Promise<readonly [A, number]> => {
  const start = performance.now()
  const found = await work()
  return [found, (performance.now() - start) / 1000]
}

/** What the largest server takes, in MB. */
const memoryOf = ({ processes }: ServedCluster): number =>
  Math.max(
    ...processes.map(({ pid }) => Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1]) / 1000)
  )

const fill = async (cluster: ServedCluster, count: number): Promise<void> => {
  const client = cluster.client()
  let next = 0
  await Promise.all(Array.from({ length: 16 }, async () => {
    for (let n = next++; n < count; n = next++) await client.put(`k${n}`, valueOf(n))
  }))
  await client.close()
}

/** The longest read while the backup is made, in ms. */
const save = async (cluster: ServedCluster, file: string): Promise<number> => {
  const client = cluster.client()
  let isOver = false
  const reading = (async () => {
    let longest = 0
    while (!isOver) longest = Math.max(longest, (await timed(() => client.get("k1")))[1])
    return 1000 * longest
  })()
  const { code, stderr } = await cluster.admin("backup", file)
  isOver = true
  const longest = await reading
  await client.close()
  if (code !== 0) throw new Error(stderr)
  return longest
}

const measure = async (cluster: ServedCluster, count: number) => {
  const data = dirname(cluster.folderOf("s1"))
  const file = join(data, "backup")
  cluster.start()
  progress("writes")
  await fill(cluster, count)
  progress("makes the backup")
  const [longestRead, saving] = await timed(() => save(cluster, file))
  await cluster.killAll()
  for (const id of cluster.ids) rmSync(cluster.folderOf(id), { recursive: true })
  progress("restores")
  const [command, ...args] = lockstep(
    "restore",
    file,
    "--cluster",
    `${cluster.folderOf("s1")}.json`,
    "--data",
    data
  ) as [string, ...Array<string>]
  const [, restoring] = await timed(() => promisify(execFile)(command, args))
  cluster.start()
  const client = cluster.client()
  const [, starting] = await timed(() => client.get("k0"))
  await client.put("new", "")
  let wrong = 0
  for (let n = 0; n < count; n += everyNth) if (await client.get(`k${n}`) !== valueOf(n)) wrong++
  await client.close()
  return { bytes: statSync(file).size, saving, longestRead, restoring, starting, memory: memoryOf(cluster), wrong }
}

const run = async ({ json, megabytes }: { readonly json: boolean; readonly megabytes: number }): Promise<boolean> => {
  process.env["NODE_OPTIONS"] = "--max-old-space-size=6144"
  const cluster = await ServedCluster.make({ maxStateBytes: 1_500_000 * Math.max(100, megabytes) })
  try {
    const found = await measure(cluster, 10 * megabytes)
    progress("")
    const { bytes, longestRead, memory, restoring, saving, starting, wrong } = found
    console.log(
      json ? JSON.stringify(found) : [
        `backup of ${grouped(bytes)} bytes: ${saving.toFixed(1)} s; the longest read meanwhile ${
          longestRead.toFixed(0)
        } ms`,
        `restored for three servers: ${restoring.toFixed(1)} s`,
        `first read after their start: ${starting.toFixed(1)} s; the largest server then has ${
          grouped(Math.round(memory))
        } MB`,
        wrong === 0 ? "all that was looked at is there" : `${wrong} VALUES ARE MISSING`
      ].join("\n")
    )
    return wrong === 0
  } finally {
    await cluster.remove()
  }
}

await program(
  { megabytes: { type: "string", default: "1000" }, json: { type: "boolean", default: false } },
  ({ json, megabytes }) => ({ json, megabytes: positive("megabytes", megabytes) }),
  run
)
