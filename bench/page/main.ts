/**
 * `just bench` measures every figure of docs/reference/benchmarks.md, and writes them into that page and the README.
 * bench/README.md describes the flags and the exit codes.
 */
import { fork } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { Missing, program, progress } from "../cluster/commandLine.ts"
import { versionOf } from "../cluster/tools.ts"
import type { Tool } from "../cluster/tools.ts"
import { columns } from "../columns.ts"
import { fsyncMs, machine, ownVersions } from "./machine.ts"
import { pageWith, readmeWith } from "./markdown.ts"
import { isMeasured, plan } from "./Run.ts"
import type { Outcome, Request, Run } from "./Run.ts"
import { sections } from "./allSections.ts"
import type { Section, Table } from "./sections/Section.ts"

const root = join(import.meta.dirname, "../..")
const savedFile = join(root, ".cache/bench/run.json")
const pages = [["docs/reference/benchmarks.md", pageWith], ["README.md", readmeWith]] as const
const names = sections.map(({ name }) => name)

const load = (): Run | undefined =>
  existsSync(savedFile) ? JSON.parse(readFileSync(savedFile, "utf8")) as Run : undefined

const save = (run: Run, write: boolean): void => {
  mkdirSync(dirname(savedFile), { recursive: true })
  writeFileSync(savedFile, JSON.stringify(run, null, 2))
  if (!run.isWhole && !write) return
  for (const [page, withRun] of pages) {
    const file = join(root, page)
    writeFileSync(file, withRun(readFileSync(file, "utf8"), sections, run))
  }
}

const isMissing = (tool: Tool): boolean => {
  try {
    versionOf(tool)
    return false
  } catch (error) {
    console.error((error as Error).message)
    return true
  }
}

/**
 * Runs a section in a process group of its own, so that a crash or a hang costs no other section. Throws if the section
 * fails, takes far too long, or has no row.
 */
const measureApart = async ({ name, seconds }: Section, quick: boolean): Promise<Table> => {
  const child = fork(new URL("child.ts", import.meta.url), [name, quick ? "quick" : "full"], { detached: true })
  let reply: { readonly table?: Table; readonly error?: string } = {}
  child.on("message", (message: typeof reply) => reply = message)
  const stop = (): void => {
    try {
      process.kill(-child.pid!, "SIGTERM")
    } catch {
      // The group has no process left.
    }
  }
  // The two minutes are for the first build of a Go program, or the download of TLC.
  const limit = 2 * seconds + 120
  const timer = setTimeout(() => {
    reply = { error: `no result within ${limit} s` }
    stop()
  }, 1000 * limit)
  process.on("exit", stop)
  const [code, signal] = await once(child, "close")
  clearTimeout(timer)
  process.off("exit", stop)
  stop()
  if (reply.table === undefined)
    throw new Error(reply.error ?? `the process ended with ${signal ?? `exit code ${code}`}`)
  if (reply.table.rows.length === 0) throw new Error("nothing was measured")
  return reply.table
}

const outcomeOf = async (section: Section, quick: boolean): Promise<Outcome> => {
  const missing = section.tools.filter(isMissing)
  if (missing.length > 0) return { missing }
  try {
    const began = performance.now()
    const table = await measureApart(section, quick).finally(() => progress(""))
    console.log(`${columns([table.head, ...table.rows])}\n(${Math.round((performance.now() - began) / 1000)} s)\n`)
    const tools = section.tools.map((tool) => `${tool} ${versionOf(tool)}`)
    return {
      table,
      date: new Date().toISOString().slice(0, 10),
      versions: [...ownVersions(), ...tools, ...table.versions ?? []]
    }
  } catch (error) {
    console.error(`${section.name} failed: ${(error as Error).message}\n`)
    return { missing: [] }
  }
}

const bench = async (
  { quick, write, ...request }: Request & { readonly quick: boolean; readonly write: boolean }
): Promise<boolean> => {
  let { run, todo } = plan(names, request, { machine: machine(), fsyncMs: fsyncMs() }, quick ? undefined : load())
  const chosen = sections.filter(({ name }) => todo.includes(name))
  for (const [n, section] of chosen.entries()) {
    const minutes = Math.ceil(chosen.slice(n).reduce((sum, { seconds }) => sum + seconds, 0) / 60)
    console.error(`[${n + 1}/${chosen.length}] ${section.name}${quick ? "" : `; about ${minutes} min remain`}`)
    run = { ...run, outcomes: { ...run.outcomes, [section.name]: await outcomeOf(section, quick) } }
    if (!quick) save(run, write)
  }
  if (!quick && chosen.length === 0) save(run, write)
  console.error(
    !quick && (run.isWhole || write) ? `Wrote ${pages.map(([page]) => page).join(" and ")}` : "The pages are unchanged"
  )
  const unmeasured = todo.filter((name) => !isMeasured(run.outcomes[name]))
  if (unmeasured.length === 0) return true
  const hasFailed = unmeasured.map((name) => run.outcomes[name]!).some((one) =>
    "missing" in one && one.missing.length === 0
  )
  throw new (hasFailed ? Error : Missing)(
    `Not measured: ${unmeasured.join(", ")}${quick ? "" : "; --resume tries again"}`
  )
}

await program(
  {
    only: { type: "string", multiple: true, default: [] },
    resume: { type: "boolean", default: false },
    write: { type: "boolean", default: false },
    quick: { type: "boolean", default: false }
  },
  (flags) => {
    const unknown = flags.only.find((name) => !names.includes(name))
    if (unknown !== undefined) throw new Error(`--only ${unknown}: expected one of ${names.join(", ")}`)
    if (flags.quick && flags.resume) throw new Error("--quick saves nothing, so it cannot be combined with --resume")
    if (flags.quick && flags.write) throw new Error("--quick writes nothing, so it cannot be combined with --write")
    return flags
  },
  bench
)
