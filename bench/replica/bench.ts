/**
 * Durable commands a second, of `lockstep/replica` and of hashicorp/raft with BoltDB: `just bench-replica`.
 *
 *   node bench/replica/bench.ts [--rounds 5] [--seconds 3] [--warm-up 5]
 *
 * Both run a map of counters in three processes on loopback, and take turns. The exit code is 1 unless Lockstep reaches
 * its goal with 64 submitters.
 */
import { grouped } from "../../check/tools/pages/text.ts"
import { median } from "../../check/tools/support/statistics.ts"
import { positive, program, progress, thisMachine } from "../cluster/commandLine.ts"
import { columns } from "../columns.ts"
import { measureCounters } from "./measureCounters.ts"
import type { Round } from "./measureCounters.ts"
import type { Figures } from "./turn.ts"

/** The ratio of the throughputs that Lockstep must reach. */
const goal = 1

const ratiosOf = (rounds: ReadonlyArray<Round>): ReadonlyArray<number> =>
  rounds.map(([theirs, ours]) => ours.perSecond / theirs.perSecond)

const header = ["submitters", "hashicorp/s", "Lockstep/s", "ratio (range)", "p50, ms", "p99, ms", "CPU a command, µs"]

const rowOf = (submitters: number, rounds: ReadonlyArray<Round>): ReadonlyArray<string> => {
  const medians = (name: keyof Figures) => [0, 1].map((side) => median(rounds.map((round) => round[side]![name])))
  const both = (name: keyof Figures, digits: number) => medians(name).map((n) => n.toFixed(digits)).join("; ")
  const ratios = ratiosOf(rounds)
  return [
    `${submitters}`,
    ...medians("perSecond").map((n) => grouped(Math.round(n))),
    `${median(ratios).toFixed(2)}× (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`,
    both("p50Ms", 2),
    both("p99Ms", 2),
    both("cpuUs", 0)
  ]
}

await program(
  {
    "rounds": { type: "string", default: "5" },
    "seconds": { type: "string", default: "3" },
    "warm-up": { type: "string", default: "5" }
  },
  (values) => ({
    count: positive("rounds", values.rounds),
    ms: 1000 * positive("seconds", values.seconds),
    warmUpMs: 1000 * positive("warm-up", values["warm-up"])
  }),
  async ({ count, ms, warmUpMs }) => {
    const { many, one } = await measureCounters(count, ms, warmUpMs)
    progress("")
    console.log(`${thisMachine()}; medians of ${count} rounds; a cell with two numbers has hashicorp/raft's first`)
    console.log(columns([header, rowOf(1, one), rowOf(64, many)]))
    const disturbed = [...many, ...one].filter((both) => both.some(({ elections }) => elections > 0)).length
    if (disturbed > 0) console.log(`${disturbed} of the rounds had an election: repeat the run on an idle machine`)
    return median(ratiosOf(many)) >= goal
  }
)
