/**
 * Ordinary work on this checkout and on another one, in alternating order:
 * `just bench-compare --other CHECKOUT [--quick] [--only SECTION]... [--histories DIRECTORY]... [--rounds N] [--seed N]`.
 * The exit code is 2 for bad usage, 3 if a row failed, and otherwise 4 if a row did not run.
 */
import { existsSync, mkdtempDisposableSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { grouped } from "../../check/tools/support/figures.ts"
import { median } from "../../check/tools/support/statistics.ts"
import { Missing, positive, program, thisMachine } from "../cluster/commandLine.ts"
import { removeWithUs } from "../cluster/leftovers.ts"
import { examples, histories, protocols, starter, tlc } from "./commands.ts"
import { failing, handwritten } from "./corpusJobs.ts"
import type { Job, Measurement, Options } from "./Job.ts"
import { library, locks, migration, redis, transactions } from "./servers.ts"

const root = join(import.meta.dirname, "../..")
const ownHistories = ["check/runs/histories/etcd", "check/runs/histories/bundles", "examples/transactions"]

const sections = new Map<string, (options: Options) => ReadonlyArray<Job>>(
  Object.entries({
    redis,
    library,
    locks,
    migration,
    transactions,
    protocols,
    tlc,
    histories,
    handwritten,
    failing,
    starter,
    examples
  })
)

/** A checkout's measurements of one job. The first error ends them. */
interface Side {
  readonly checkout: string
  readonly measurements: Array<Measurement>
  error?: Error
}

const measureOnce = async (job: Job, side: Side): Promise<void> => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "bench-compare-"))
  removeWithUs(directory.path)
  try {
    const measurement = await job.measure(side.checkout, directory.path)
    const isValid = (figure: number): boolean =>
      figure === 0 ? job.allowsZero === true : figure > 0 && figure < Infinity
    if (!measurement.figures.every(isValid)) throw new Error("a figure is missing")
    side.measurements.push(measurement)
  } catch (error) {
    side.error = error as Error
  }
}

const problemOf = (error: Error): string =>
  `${error instanceof Missing ? "NOT RUN" : "FAILED"}: ${error.message.replaceAll(/[\s|]+/g, " ").slice(0, 200)}`

const print = (...cells: ReadonlyArray<string>): void => console.log(`| ${cells.join(" | ")} |`)

/** Prints the job's rows, and returns its errors. */
const compare = async (section: string, job: Job, other: string, rounds: number): Promise<ReadonlyArray<Error>> => {
  const sides = [other, root].map((checkout): Side => ({ checkout, measurements: [] }))
  for (let round = 0; round < rounds; round++)
    for (const side of round % 2 === 0 ? sides : sides.toReversed()) if (!side.error) await measureOnce(job, side)

  const results = new Set(sides.flatMap(({ measurements }) => measurements.flatMap(({ result }) => result ?? [])))
  const result = [...results].join(" versus ")
  const difference = results.size > 1 ? new Error(`the results differ: ${result}`) : undefined
  const errors = [...sides.map(({ error }) => error), difference].filter((error) => error !== undefined)
  for (const [row, title] of job.rows.entries()) {
    const medians = sides.map(({ measurements }) => median(measurements.map(({ figures }) => figures[row]!)))
    const cells = sides.map(({ error }, n) => error ? problemOf(error) : grouped(medians[n]!))
    const ratio = errors.length > 0 || medians[0] === 0 ? "" : `${(medians[1]! / medians[0]!).toFixed(2)}×`
    print(section, title, ...cells, ratio, difference ? problemOf(difference) : result)
  }
  const [theirs, ours] = sides.map(({ measurements }) => new Set(measurements.flatMap(({ decided = [] }) => decided)))
  if (errors.length === 0) {
    for (const name of theirs!.difference(ours!)) print(section, name, "decided", "UNDECIDED", "", "")
  }
  return errors
}

await program(
  {
    other: { type: "string" },
    quick: { type: "boolean", default: false },
    only: { type: "string", multiple: true },
    histories: { type: "string", multiple: true },
    rounds: { type: "string" },
    seed: { type: "string", default: "1" }
  },
  ({ histories: paths, only = [...sections.keys()], other, quick, rounds = quick ? "1" : "3", seed }) => {
    if (other === undefined || !existsSync(join(other, "cli/main.ts")))
      throw new Error("--other: expected another checkout of Lockstep, with its dependencies")
    const unknown = only.find((name) => !sections.has(name))
    if (unknown !== undefined) throw new Error(`--only ${unknown}: expected one of ${[...sections.keys()].join(", ")}`)
    const absent = paths?.find((path) => !existsSync(path))
    if (absent !== undefined) throw new Error(`--histories ${absent}: no such directory`)
    const options = {
      quick,
      seed: positive("seed", seed),
      histories: (paths ?? ownHistories).map((path) => resolve(paths ? "." : root, path))
    }
    return { only, options, other: resolve(other), rounds: positive("rounds", rounds) }
  },
  async ({ only, options, other, rounds }) => {
    print("section", "work", "other", "this checkout", "this ÷ other", "result")
    console.log(`|${"---|".repeat(6)}`)
    const errors: Array<Error> = []
    for (const section of only)
      for (const job of sections.get(section)!(options)) errors.push(...await compare(section, job, other, rounds))
    const kind = options.quick ? "tiny sizes, which compare nothing" : "medians"
    console.log(`\nother: ${other}; rounds: ${rounds}; seed: ${options.seed}; ${kind}; ${thisMachine()}`)
    if (errors.some((error) => !(error instanceof Missing))) throw new Error("Some rows failed.")
    if (errors.length > 0) throw new Missing("Some rows did not run.")
    return true
  }
)
