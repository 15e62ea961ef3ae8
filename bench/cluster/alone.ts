/** What has no other side: Redis' own benchmark tool, what reads leave in the log and take at the least, and how long the command line takes to start. */
import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { wholeProcess } from "../wholeProcess.ts"
import { relayBaseline } from "./relayBaseline.ts"
import type { Cluster } from "./Cluster.ts"
import { progress } from "./commandLine.ts"
import { clusterFile, lockstepProgram } from "./kinds.ts"
import { buildLoad, runLoad } from "./load.ts"
import type { Alone } from "./rows.ts"
import { median } from "../../check/tools/support/statistics.ts"

const execute = promisify(execFile)

const redisRow = "redis-benchmark, 64 clients"

/** Its own load, by its own clock. */
const redisBenchmark = async (cluster: Cluster): Promise<Alone> => {
  const row = { row: redisRow, goal: "-", missed: undefined }
  const { clients } = await cluster.leader()
  try {
    execFileSync("redis-benchmark", ["--version"], { stdio: "ignore" })
  } catch {
    return { ...row, found: "not installed (redis-tools)" }
  }
  const { stdout } = await execute("redis-benchmark", [
    ...["-h", "127.0.0.1", "-p", String(clients), "-t", "set", "-d", "256", "-r", "5000"],
    ...["-c", "64", "-n", "50000", "--csv"]
  ], { timeout: 120_000 })
  // "test","rps","avg_latency_ms","min_latency_ms","p50_latency_ms","p95_latency_ms","p99_latency_ms","max_latency_ms"
  const cells = stdout.trim().split("\n").at(-1)!.split(",")
  const [test, rps, , , p50, , p99] = cells.map((cell) => cell.replaceAll(`"`, ""))
  if (test !== "SET") throw new Error(`redis-benchmark: ${stdout.trim()}`)
  return { ...row, found: `${Math.round(Number(rps)).toLocaleString("en")} writes/s, p50 ${p50} ms, p99 ${p99} ms` }
}

const readsRow = "1,000,000 reads"

/** What the log has more after them. */
const millionReads = async (cluster: Cluster): Promise<Alone> => {
  const { clients: port } = await cluster.leader()
  const applied = async () => Math.max(...await cluster.each("applied"))
  await cluster.caughtUp()
  const before = await applied()
  const load = { protocol: "resp", servers: [`127.0.0.1:${port}`], clients: 256, connections: 256, seconds: 600, reads: 100 } as const
  const { all, errors } = await runLoad(await buildLoad(), { ...load, count: 1_000_000 })
  const entries = await applied() - before
  const missed = [...entries === 0 ? [] : ["entries"], ...all === 1_000_000 && errors === 0 ? [] : ["reads"]]
  return { row: readsRow, found: `${entries} entries of the log`, goal: "none", missed }
}

const bareRow = "bare messages, 1 client"

/** What one client's linearizable reads are to be compared with. */
const bare = async (): Promise<Alone> => {
  const { ops, p50Ms, p99Ms, seconds } = await relayBaseline(3)
  return { row: bareRow, found: `${Math.round(ops / seconds).toLocaleString("en")} a second, p50 ${p50Ms.toFixed(2)} ms, p99 ${p99Ms.toFixed(2)} ms`, goal: "-", missed: undefined }
}

const starts: ReadonlyArray<readonly [row: string, args: (file: string) => ReadonlyArray<string>]> = [
  ["lockstep --version", () => ["--version"]],
  ["lockstep put", (file) => ["put", "--cluster", file, "key", "value"]],
  ["lockstep get", (file) => ["get", "--cluster", file, "key"]]
]

/** The whole process, as its user waits for it. */
const start = async (row: string, args: ReadonlyArray<string>): Promise<Alone> => {
  const seconds: Array<number> = []
  for (let n = 0; n < 10; n++) {
    const { status, stdout, wallMs } = await wholeProcess(process.execPath, [lockstepProgram, ...args])
    if (status !== 0) throw new Error(`${row}: exit code ${status}: ${stdout.trim()}`)
    seconds.push(wallMs / 1000)
  }
  const found = `best ${Math.min(...seconds).toFixed(2)} s, median ${median(seconds).toFixed(2)} s of 10`
  return { row, found, goal: "median <= 0.3 s", missed: median(seconds) <= 0.3 ? [] : ["median"] }
}

export const aloneRows: ReadonlyArray<string> = [redisRow, readsRow, bareRow, ...starts.map(([row]) => row)]

export const alone = async (
  cluster: Cluster,
  isWanted: (row: { readonly row: string }) => boolean
): Promise<ReadonlyArray<Alone>> => {
  const rows: Array<Alone> = []
  if (isWanted({ row: redisRow })) {
    progress(redisRow)
    rows.push(await redisBenchmark(cluster))
  }
  if (isWanted({ row: readsRow })) {
    progress(readsRow)
    rows.push(await millionReads(cluster))
  }
  if (isWanted({ row: bareRow })) {
    progress(bareRow)
    rows.push(await bare())
  }
  for (const [row, args] of starts.filter(([row]) => isWanted({ row }))) {
    progress(row)
    rows.push(await start(row, args(clusterFile(cluster.folder))))
  }
  return rows
}
