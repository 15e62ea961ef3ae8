/** One pipelined connection, compared with as many connections as it has commands in flight. */
import { median } from "../../../check/tools/support/statistics.ts"
import { Cluster } from "../../cluster/Cluster.ts"
import { lockstep } from "../../cluster/kinds.ts"
import { redisBenchmark } from "../../cluster/redisBenchmark.ts"
import { figure, times } from "./cells.ts"
import { paceOf } from "./Section.ts"
import type { Section } from "./Section.ts"

interface Round {
  readonly perSecond: number
  /** Of one server, for 1,000 commands. */
  readonly fsyncs: number
}

const inFlight = 50

const measure = async (
  cluster: Cluster,
  command: "SET" | "GET",
  connections: number,
  count: number
): Promise<Round> => {
  const { clients: port } = await cluster.leader()
  const fsyncs = async (): Promise<number> => median(await cluster.each("syncs"))
  const before = await fsyncs()
  const load = `-t ${command} -d 256 -r 5000 -c ${connections} -P ${inFlight / connections} -n ${count}`
  const perSecond = await redisBenchmark(port, load)
  return { perSecond, fsyncs: 1000 * (await fsyncs() - before) / count }
}

const rowsOf = async (
  cluster: Cluster,
  command: "SET" | "GET",
  quick: boolean
): Promise<Array<ReadonlyArray<string>>> => {
  const { rounds, warmUp } = paceOf(quick)
  for (const connections of [inFlight, 1]) await measure(cluster, command, connections, 40_000 * warmUp)
  const [many, one]: [Array<Round>, Array<Round>] = [[], []]
  for (let round = 0; round < rounds; round++) {
    many.push(await measure(cluster, command, inFlight, 10_000 * warmUp))
    one.push(await measure(cluster, command, 1, 10_000 * warmUp))
  }
  const rateOf = (measured: ReadonlyArray<Round>): number => median(measured.map(({ perSecond }) => perSecond))
  // `figure` refuses 0, which is the right number for reads.
  const fsyncsCell = (fsyncs: number): string => command === "GET" && fsyncs === 0 ? "0" : figure(fsyncs)
  const row = (load: string, measured: ReadonlyArray<Round>): ReadonlyArray<string> => [
    `${command}, ${load}`,
    figure(rateOf(measured)),
    times({ ratio: rateOf(measured) / rateOf(many) }),
    fsyncsCell(median(measured.map(({ fsyncs }) => fsyncs)))
  ]
  return [row(`${inFlight} connections`, many), row(`1 connection, pipelines of ${inFlight}`, one)]
}

export const pipelines: Section = {
  name: "pipelines",
  tools: ["redis-benchmark"],
  seconds: 35,
  measure: async (quick) => {
    await using cluster = await Cluster.start(lockstep())
    const rows = [...await rowsOf(cluster, "SET", quick), ...await rowsOf(cluster, "GET", quick)]
    return {
      head: ["load", "commands/s", `ratio to ${inFlight} connections`, "a server's fsyncs for 1,000 commands"],
      rows
    }
  }
}
