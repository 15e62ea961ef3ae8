/**
 * Wall times of `lockstep explore` with one and two threads, beside TLC with two workers, on all models.
 * Run `node bench/protocol/threads.ts [--quick] [--rounds N] [--beside CLONE]`. `--beside` adds the command of another
 * clone, such as that of a release, on the same models.
 */
import { existsSync } from "node:fs"
import { join, resolve } from "node:path"
import { parseArgs } from "node:util"
import { grouped } from "../../check/tools/support/figures.ts"
import { modelsOf } from "./models.ts"
import { byLockstep, byTlc, withJar, writeModel, writeTwin } from "./runs.ts"
import type { Run } from "./runs.ts"

const { beside, quick = false, rounds = "1" } = parseArgs({
  options: { beside: { type: "string" }, quick: { type: "boolean" }, rounds: { type: "string" } }
}).values
if (!/^[1-9]\d*$/.test(rounds)) throw new Error(`--rounds ${rounds}: expected at least 1`)
const other = beside && resolve(beside)
if (other && !existsSync(join(other, "bench/protocol/models.ts"))) throw new Error(`--beside ${beside}: not a clone`)

const median = (values: ReadonlyArray<number>): number => values.toSorted((a, b) => a - b)[values.length >> 1]!

await withJar((directory, jar) => {
  const explore = (workers: string) => () => byLockstep(directory, ["explore", "twin.mjs", "--workers", workers])
  const besides = other ? [() => byLockstep(directory, ["explore", "other.mjs"], other)] : []
  const write = (module: string, isSmall: boolean): void => {
    writeModel(directory, module, isSmall)
    // A twin must use the `same` of the clone that checks it.
    if (other) writeTwin(join(directory, "other.mjs"), module, isSmall, other)
  }
  // The first commands fill Node's compile cache.
  write("Commit", true)
  for (const run of [explore("2"), ...besides]) run()
  const titles = ["model", "states", "TLC, 2 workers", "1 thread", "2 threads", ...beside ? [beside] : [], "speedup"]
  console.log(`| ${titles.join(" | ")} |\n|${"---|".repeat(titles.length)}`)
  for (const [module, { title }] of Object.entries(modelsOf(quick))) {
    write(module, quick)
    const sides = [(): Run => byTlc(directory, jar, module, 2), explore("1"), explore("2"), ...besides]
    const runs = Array.from({ length: Number(rounds) }, () => sides.map((run) => run()))
    const counts = new Set(runs.flat().map(({ states }) => states))
    if (counts.size > 1) throw new Error(`${title}: the numbers of states differ: ${[...counts].join(", ")}`)
    const times = sides.map((_, side) => median(runs.map((round) => round[side]!.wallSeconds)))
    const cells = [title, grouped(runs[0]![0]!.states), ...times.map((seconds) => `${seconds.toFixed(2)} s`)]
    console.log(`| ${cells.join(" | ")} | ${(times[1]! / times[2]!).toFixed(2)}× |`)
  }
})
