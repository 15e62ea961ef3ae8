/**
 * Benchmark of `conform`: trace lines of other Raft implementations checked per second, including parsing. Run `node
 * bench/conform.ts`.
 */
import { mkdtempDisposableSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { judge } from "../check/tools/conformance/judge.ts"
import { grouped } from "../check/tools/support/figures.ts"

/** A run of three servers: each leads for a hundred entries, and has each of them stored and committed by all. */
const run = function*(terms: number): Generator<string> {
  const nodes = ["s1", "s2", "s3"]
  const line = (node: string, term: number, vote: string | null, rest: object) =>
    `${JSON.stringify({ node, term, vote, ...rest })}\n`
  for (const node of nodes) yield line(node, 0, null, { last: [0, 0], commit: 0 })
  for (let [term, index] = [1, 0]; term <= terms; term++) {
    const leader = nodes[term % 3]!
    const before = { last: [index, index === 0 ? 0 : term - 1], commit: index }
    yield line(leader, term, leader, before)
    const others = nodes.filter((node) => node !== leader)
    for (const node of others) yield line(node, term, leader, before)
    for (let n = 0; n < 100; n++) {
      const written = { last: [++index, term], commit: index - 1, from: index, entries: [[term, index * 7919]] }
      yield line(leader, term, leader, { leader: true, ...written })
      for (const node of others) yield line(node, term, leader, written)
      yield line(leader, term, leader, { leader: true, last: written.last, commit: index })
    }
    for (const node of others) yield line(node, term, leader, { last: [index, term], commit: index })
  }
}

/** Throws unless the checker accepts the run. `seconds` is CPU time. */
export const measureConformance = async (terms = 1500): Promise<{ lines: number; seconds: number }> => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "lockstep-bench-"))
  const file = join(folder.path, "run.ndjson")
  writeFileSync(file, [...run(terms)].join(""))
  const start = process.cpuUsage()
  const { lines, status } = await judge([file])
  const { system, user } = process.cpuUsage(start)
  if (status !== "accepted") throw new Error(`conform: a correct run is ${status}`)
  return { lines, seconds: (system + user) / 1e6 }
}

if (import.meta.main) {
  const { lines, seconds } = await measureConformance()
  console.log(`${grouped(lines)} lines in ${seconds.toFixed(1)} s of CPU time: ${grouped(lines / seconds)} lines/s`)
}
