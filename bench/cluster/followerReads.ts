/**
 * Benchmark of follower reads: `just bench-cluster --followers`. Plain Redis clients, whose reads are linearizable at
 * any server, read from the leader alone, or from followers too. Servers and load share this machine, so once its cores
 * are busy, more servers add no throughput. A server is one thread: with a core for each, the CPU time of the busiest
 * server sets the limit. Servers that V8 only interprets are slow compared with their clients, which leave them most of
 * the cores.
 */
import { grouped } from "../../check/tools/support/figures.ts"
import { median } from "../../check/tools/support/statistics.ts"
import { Cluster } from "./Cluster.ts"
import { columns } from "../columns.ts"
import { progress, thisMachine } from "./commandLine.ts"
import { lockstep } from "./kinds.ts"
import { buildLoad, runLoad } from "./load.ts"

const clients = 256

/** Of so many servers, which Node runs with these flags, so many are asked. */
const planned: ReadonlyArray<readonly [servers: number, flags: ReadonlyArray<string>, asked: ReadonlyArray<number>]> = [
  [3, [], [1, 2, 3]],
  [5, [], [1, 3, 5]],
  [3, ["--jitless"], [1, 2, 3]]
]

interface Figures {
  readonly perSecond: number
  /** Processor time for each read of the cluster: of the busiest server, of all, and of the program that puts the load. */
  readonly busiestUs: number
  readonly serversUs: number
  readonly loadUs: number
}

export interface Spread extends Figures {
  /** How many servers it has, and their flags. */
  readonly cluster: string
  /** The leader is one of them. */
  readonly asked: number
}

const measure = async (
  program: string,
  cluster: Cluster,
  asked: number,
  seconds: number,
  reads = 100
): Promise<Figures> => {
  const leader = await cluster.leader()
  const some = [leader, ...cluster.members.filter((member) => member !== leader)].slice(0, asked)
  const used = () => cluster.members.map((member) => cluster.cpuMs([member]))
  const before = used()
  const servers = some.map((member) => `127.0.0.1:${member.clients}`)
  const result = await runLoad(program, { protocol: "resp", servers, clients, connections: clients, seconds, reads })
  if (result.errors > 0) throw new Error(`${result.errors} operations failed: ${result.error}`)
  const each = used().map((ms, n) => 1000 * (ms - before[n]!) / result.all)
  return {
    perSecond: result.ops / result.seconds,
    busiestUs: Math.max(...each),
    serversUs: each.reduce((sum, us) => sum + us, 0),
    loadUs: result.cpuUs
  }
}

/** Whether the busiest server has less to do for a read with each server more that is asked. */
export const isRelieved = (rows: ReadonlyArray<Pick<Spread, "busiestUs" | "cluster">>): boolean =>
  rows.length > 1
  && rows.every((row, n) => rows[n - 1]?.cluster !== row.cluster || row.busiestUs < rows[n - 1]!.busiestUs)

const report = (rows: ReadonlyArray<Spread>): string =>
  columns([
    [
      "servers asked",
      "reads/s",
      "cores in use: servers / load",
      "busiest server, µs a read",
      "so with a core each, at most"
    ],
    ...rows.map(({ asked, busiestUs, cluster, loadUs, perSecond, serversUs }) => [
      `${asked} of ${cluster}`,
      grouped(perSecond),
      [serversUs, loadUs].map((us) => (us * perSecond / 1e6).toFixed(2)).join(" / "),
      busiestUs.toFixed(1),
      grouped(1e6 / busiestUs)
    ])
  ])

/** Whether the goal is met. */
export const benchFollowers = async (
  { json, rounds, seconds }: { readonly json: boolean; readonly rounds: number; readonly seconds: number }
): Promise<boolean> => {
  const program = await buildLoad()
  const rows: Array<Spread> = []
  for (const [servers, flags, counts] of planned) {
    await using cluster = await Cluster.start(lockstep({}, flags), servers)
    progress(`${servers} servers get values, and warm up`)
    await measure(program, cluster, 1, 2, 0)
    await measure(program, cluster, servers, 8)
    const runs = counts.map((): Array<Figures> => [])
    for (let round = 1; round <= rounds; round++) {
      for (const [n, asked] of counts.entries()) {
        progress(`${asked} of ${servers} servers, round ${round} of ${rounds}`)
        runs[n]!.push(await measure(program, cluster, asked, seconds))
      }
    }
    for (const [n, asked] of counts.entries()) {
      const of = (name: keyof Figures) => median(runs[n]!.map((run) => run[name]))
      const figures = {
        perSecond: of("perSecond"),
        busiestUs: of("busiestUs"),
        serversUs: of("serversUs"),
        loadUs: of("loadUs")
      }
      rows.push({ cluster: [servers, ...flags].join(" "), asked, ...figures })
    }
  }
  progress("")
  const met = isRelieved(rows)
  const machine = thisMachine()
  const goal = `Each server more that is asked relieves the busiest one: ${met ? "met" : "NOT MET"}`
  console.log(
    json
      ? JSON.stringify({ machine, rounds, seconds, clients, rows, met })
      : `${report(rows)}\n\n${goal}\n${machine}; ${clients} clients; medians of ${rounds} × ${seconds} s`
  )
  return met
}
