/** The jobs that time a whole process. */
import { writeFileSync } from "node:fs"
import { join, relative } from "node:path"
import { pathToFileURL } from "node:url"
import type { starterFiles } from "../../check/tools/driver/stages/starter.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { Missing } from "../cluster/commandLine.ts"
import { modelsOf } from "../protocol/models.ts"
import { byLockstep, writeTwin } from "../protocol/runs.ts"
import type { Job, Measurement, Options } from "./Job.ts"
import { tlcConfig, tlcModules } from "./tlcModules.ts"

/** The verdicts of the histories in the JSON of `verify`, with their counts. Each list there has one kind of history. */
const verdictsIn = (json: string): string => {
  const counts = new Map<string, number>()
  const reports = Object.values(JSON.parse(json) as object).filter(Array.isArray).flat() as Array<{ verdict?: string }>
  for (const { verdict } of reports) if (verdict !== undefined) counts.set(verdict, (counts.get(verdict) ?? 0) + 1)
  if (counts.size === 0) throw new Error("the output has no verdict")
  return [...counts.keys()].toSorted().map((verdict) => `${counts.get(verdict)} ${verdict}`).join(", ")
}

/** Times a command of the checkout, which must exit with one of `codes`. */
const timed = (
  checkout: string,
  cwd: string,
  [command, ...args]: ReadonlyArray<string>,
  codes: ReadonlyArray<number> = [0]
): Measurement & { readonly stdout: string } => {
  const words = [join(checkout, "cli/main.ts"), command!, "--json", ...args]
  const start = performance.now()
  const { status, stderr, stdout } = spawnSync(process.execPath, words, { cwd, encoding: "utf8", maxBuffer: Infinity })
  const figures = [performance.now() - start]
  if (status === null || !codes.includes(status)) throw new Error(`exit code ${status} ${stderr.trim()}`)
  return { figures, stdout }
}

export const protocols = ({ quick }: Options): ReadonlyArray<Job> =>
  Object.entries(modelsOf(quick)).map(([module, { title }]) => ({
    rows: [`${title}, ms`],
    measure: async (checkout, directory) => {
      writeTwin(join(directory, "twin.mjs"), module, quick, checkout)
      const { states, wallSeconds } = byLockstep(directory, ["explore", "twin.mjs"], checkout)
      return { figures: [1000 * wallSeconds], result: `${states} states` }
    }
  }))

export const tlc = ({ quick }: Options): ReadonlyArray<Job> =>
  tlcModules(quick ? 10 : 5000).map(([title, text]) => ({
    rows: [`${title}, ms`],
    measure: async (checkout, directory) => {
      writeFileSync(join(directory, "Work.tla"), text)
      writeFileSync(join(directory, "Work.cfg"), tlcConfig)
      const { figures, stdout } = timed(checkout, directory, ["tlc", "Work.tla", "--workers", "1", "--timeout", "60"])
      const { counts }: { readonly counts: { readonly states: number } } = JSON.parse(stdout)
      return { figures, result: `${counts.states} states` }
    }
  }))

export const histories = (options: Options): ReadonlyArray<Job> =>
  options.histories.map((path) => ({
    rows: [`${relative(".", path)}, ms`],
    measure: async (checkout, directory) => {
      const { figures, stdout } = timed(checkout, directory, ["verify", path], [0, 1])
      return { figures, result: verdictsIn(stdout) }
    }
  }))

/** The starter's stages, and the file that solves each. */
const stages = {
  election: "raft.ts",
  replication: "raft.ts",
  persistence: "raft.ts",
  snapshots: "raft.ts",
  sessions: "store.ts",
  shards: "shards.ts"
} as const

const runsOf = (quick: boolean): ReadonlyArray<string> => quick ? ["--runs", "4"] : []

/** Each checkout grades its own solution. */
export const starter = ({ quick }: Options): ReadonlyArray<Job> =>
  Object.entries(stages).map(([stage, file]) => ({
    rows: [`${stage}, ms`],
    measure: async (checkout, directory) => {
      const source = pathToFileURL(join(checkout, "check/tools/driver/stages/starter.ts")).href
      const module: { readonly starterFiles: typeof starterFiles } = await import(source)
      const files = module.starterFiles(Infinity)
      if (!(file in files)) throw new Missing(`the starter has no ${file}`)
      for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text)
      // A few runs leave the stages of the stores undecided.
      return timed(checkout, directory, ["drive", ".", "--stage", stage, ...runsOf(quick && file === "raft.ts")])
    }
  }))

/** Each checkout runs its own examples. */
export const examples = ({ quick }: Options): ReadonlyArray<Job> => {
  const example = (command: string, file: string, ...before: ReadonlyArray<string>): Job => ({
    rows: [`${command} ${file}, ms`],
    measure: async (checkout, directory) =>
      timed(checkout, directory, [command, ...before, join(checkout, "examples", file)])
  })
  return [
    ...["lease", "paxos", "two-phase-commit"].map((name) => example("explore", `protocols/${name}/twin.ts`)),
    example("conform", "conformance/raft.ndjson"),
    example("drive", "adapters/typescript/main.ts", ...runsOf(quick), "--", process.execPath)
  ]
}
