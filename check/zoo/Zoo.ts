/**
 * The bug zoo: every mutant before every detector. Each mutant is loaded by a process of its own, two at a time; what
 * they record is validated by TLC together, in as few runs as possible.
 */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { spawn } from "node:child_process"
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { isTheMachines } from "../tools/support/environmentErrors.ts"
import { modelOf } from "../models/compare/Layer.ts"
import { SolverMissing } from "../models/proof/logic/Solver.ts"
import { projectJar } from "../models/compare/TlcModel.ts"
import { properties as kvProperties } from "../models/kv/Properties.ts"
import { clockedProperties } from "../models/raft/Clocks.ts"
import { oneOfTwoProperties } from "../models/raft/OneOfTwo.ts"
import { savingProperties } from "../models/raft/Saving.ts"
import { readsProperties } from "../models/raft/ServedReads.ts"
import { livenessNames } from "../models/raft/Liveness.ts"
import { stateProperties, stepProperties } from "../models/raft/Properties.ts"
import { findJava } from "../tools/tlc/Jar.ts"
import type { Trace } from "../runs/trace/Format.ts"
import { readTrace } from "../runs/trace/TraceReader.ts"
import { validateTraces } from "../runs/trace/validate.ts"
import type { Finding, Job, LocalColumn } from "./child.ts"
import type { Cell, Column, Matrix, MutantRow, WatcherRow } from "./Matrix.ts"
import { emptyHeartbeats, inCheck, mutants as allMutants } from "./mutants/mutants.ts"
import { mutate, MutantError } from "./mutants/Mutant.ts"
import type { Edit, Mutant, Watcher } from "./mutants/Mutant.ts"
import { alone, clocks, saving, unsaved } from "./mutants/places.ts"
import { makeMutant, source, specReferences } from "./mutants/Workshop.ts"
import type { ProofRow } from "./ProofColumn.ts"
import { proveMutants } from "./proveMutants.ts"
import { verdictOf } from "./Verdict.ts"
import { modelNamed } from "./models.ts"
import { vacuous, watchers as allWatchers } from "./watchers.ts"

/** Mutants are made of the sources, so there is no zoo in what was built from them. */
export const zooAvailable = import.meta.url.endsWith(".ts")

export interface ZooOptions {
  /** Ids of the mutants and watchers wanted; all of them unless told. */
  readonly only?: ReadonlyArray<string> | undefined
  /** `check`: those of `inCheck`, and fewer random executions; `deep`: all. */
  readonly scope: "check" | "deep"
  /** Whether TLC is asked, too, if it is there. */
  readonly withTlc: boolean
  /** Whether the column `proof` is filled, if Z3 is there. It takes minutes. */
  readonly withProof?: boolean
  /** False: that all are silent without a mistake is known already. */
  readonly withControl?: boolean
  /** Ends it early, with what was found so far. */
  readonly signal?: AbortSignal
  /** Told when a row is done. */
  readonly onProgress?: (progress: { readonly done: number; readonly of: number; readonly id: string }) => void
  /** Others than those of mutants.ts, for tests. */
  readonly mutants?: ReadonlyArray<Mutant>
}

/** Cheapest first. */
const localColumns: ReadonlyArray<LocalColumn> = ["scenarios", "disk", "explorer", "graph", "fuzz", "runtime"]
/** Of random executions, for each mutant. */
const batches = { check: 2, deep: 6 } as const
const processes = 2
/** A child that has waited for so many seconds waits for something that won't come. (It ends itself when it computes too long.) */
const longestWait = 3_600
/** Milliseconds that a child gets to end by itself. */
const patience = 3_000

const hooks = new URL("hooks.ts", import.meta.url).href
const childScript = fileURLToPath(new URL("child.ts", import.meta.url))

/** What became of a child: its findings, and how it ended if not well. */
interface Outcome {
  readonly findings: ReadonlyArray<Finding>
  readonly failed: string | undefined
  /** It was ended before it had done all. */
  readonly undecided: boolean
  readonly seconds: number
}

/** Runs a job in a process that has loaded the edited sources. Never rejects. */
const runJob = (mutant: string, job: Job, signal: AbortSignal): Promise<Outcome> =>
  new Promise((resolve) => {
    const began = performance.now()
    const child = spawn(process.execPath, ["--import", hooks, childScript, JSON.stringify(job)], {
      env: { ...process.env, LOCKSTEP_MUTANT: mutant },
      stdio: ["ignore", "pipe", "pipe"]
    })
    let stdout = ""
    let stderr = ""
    let ended: string | undefined
    child.stdout.setEncoding("utf8").on("data", (text: string) => stdout += text)
    child.stderr.setEncoding("utf8").on("data", (text: string) => stderr += text)
    let force: NodeJS.Timeout | undefined
    const end = (reason: string) => {
      ended ??= reason
      child.kill("SIGTERM")
      force ??= setTimeout(() => child.kill("SIGKILL"), patience)
    }
    const abort = () => end("interrupted")
    const timer = setTimeout(() => end(`timed out after ${longestWait} s`), longestWait * 1000)
    signal.addEventListener("abort", abort)
    if (signal.aborted) abort()
    const settle = (failed: string | undefined, undecided: boolean) => {
      clearTimeout(timer)
      clearTimeout(force)
      signal.removeEventListener("abort", abort)
      const findings = stdout.split("\n").slice(0, -1).map((line) => JSON.parse(line) as Finding)
      resolve({ findings, failed, undecided, seconds: (performance.now() - began) / 1000 })
    }
    child.on("error", (error) => settle(error.message, true))
    child.on("close", (code, by) => {
      const complaint = stderr.split("\n").find((line) => /Error/.test(line)) ?? stderr.split("\n")[0]
      // By a signal: its own, when it has computed for too long, or the system's, for want of memory.
      const how = by === null ? `exit code ${code}` : by
      settle(ended ?? (code === 0 ? undefined : `the process exited with ${how}: ${complaint}`), ended !== undefined || by !== null)
    })
  })

/** Those of the TypeScript and of the specification, by name. */
const usual = [...stateProperties, ...stepProperties, ...clockedProperties, ...savingProperties, ...readsProperties, ...oneOfTwoProperties, ...kvProperties].map(({ name }) => name)
const ofShards = ["shards-move", "shards-controller", "time-move", "locks", "epochs", "versions", "migrations", "rehearsals", "digests", "transactions", "watch", "exec-writes", "origins-stray"].flatMap((name) => modelOf(modelNamed(name)).properties.map((property) => property.name))
const properties = [...new Set([...usual, ...ofShards, ...livenessNames])]

/** Those that must each be violated by a mutant, and by a pair in TLC. */
export const gated = (scope: ZooOptions["scope"]): ReadonlyArray<string> =>
  properties.filter((name) => scope === "deep" || usual.includes(name))

const absent: Cell = { status: "absent" }

const cellOf = (outcome: Outcome, column: LocalColumn | "pair"): Cell => {
  const finding = outcome.findings.find((found) => found.column === column)
  if (finding === undefined || finding.column === "negative") {
    return {
      status: "failed",
      reason: outcome.failed ?? "no result",
      seconds: outcome.seconds,
      ...(outcome.undecided ? { undecided: true } : {})
    }
  }
  const { failed, notices, seconds, undecided } = finding
  const how = { seconds, ...(undecided === true ? { undecided } : {}) }
  const [first] = notices
  if (first !== undefined) return { status: "killed", ...first, names: [...new Set(notices.map(({ name }) => name))], ...how }
  return failed === undefined ? { status: "silent", ...how } : { status: "failed", reason: failed, ...how }
}

/** Runs the tasks, `processes` at a time. When one fails, no other begins, and those under way are waited for. */
const inPairs = async (tasks: ReadonlyArray<() => Promise<void>>): Promise<void> => {
  const rest = [...tasks]
  const lanes = Array.from({ length: processes }, async () => {
    try {
      for (let task = rest.shift(); task !== undefined; task = rest.shift()) await task()
    } finally {
      // After the last task there is nothing to drop.
      rest.length = 0
    }
  })
  const failed = (await Promise.allSettled(lanes)).find((lane) => lane.status === "rejected")
  if (failed !== undefined) throw failed.reason
}

/** No mistake at all: whoever notices it would notice anything. */
const control: Mutant = { id: "none", rule: "", title: "no bug", edits: [], expected: [] }

/** What some mutants are made in: no property may be violated. Its graph and its output are others, of course. */
const variant: Mutant = { id: "variant", rule: "", title: emptyHeartbeats.title, edits: emptyHeartbeats.code, expected: [] }

/** The ids that `only` may name. */
export const zooIds: ReadonlyArray<string> = [...allMutants, ...allWatchers, vacuous.code, vacuous.spec].map(({ id }) => id)

/** Or about locks, log time, digests or origins: models of their own, too. */
const aboutShards = ({ edits, id }: Mutant): boolean => /^(LK|EP)\d/.test(id) || edits.some(({ file }) => /^(src|check\/models)\/(shards\/|kv\/LogTime|kv\/Reads|replica\/machine\/(Versions|Migrations|Rehearsals)|shell\/digests\/Round|shell\/identity\/LogOrigin)/.test(file))

const aboutKV = ({ edits }: Mutant): boolean => edits.some(({ file }) => /^(src\/kv|check\/models\/kv|check\/runs\/fuzz)\//.test(file))

/** What runs a server, or asks one: only those who run it, too, can notice. */
const isAtWork = (file: string): boolean => /^src\/(shell\/(identity|replica)|wire|client)\//.test(file) && !/\/(Perform|LogOrigin)\.ts$/.test(file)

class Zoo {
  readonly #options: ZooOptions
  readonly #signal: AbortSignal
  readonly #folder = mkdtempSync(join(tmpdir(), "lockstep-zoo-"))
  readonly #cells = new Map<Mutant, Record<Column, Cell>>()
  /** What the mutants wanted are shown to. */
  readonly #asked = new Set<LocalColumn>()
  readonly #watched = new Map<string, WatcherRow>()
  #proofs: ReadonlyArray<ProofRow> = []
  /** Negative checks that fail without any mistake. */
  readonly #alarms: Array<string> = []
  /** Negative checks of which nothing is known. */
  readonly #open: Array<string> = []
  #folders = 0

  constructor(options: ZooOptions) {
    this.#options = options
    this.#signal = options.signal ?? new AbortController().signal
  }

  async run(): Promise<Matrix> {
    const began = performance.now()
    const { mutants = allMutants, onProgress, only, scope, withTlc } = this.#options
    const unknown = only?.find((id) => !zooIds.includes(id))
    if (unknown !== undefined) throw new MutantError(`there is no mutant ${unknown} (there are ${zooIds.join(", ")})`)
    const wanted = (id: string) => only === undefined || only.includes(id)
    const inScope = (id: string) => only !== undefined || scope === "deep" || this.#options.mutants !== undefined
      || inCheck.includes(id)
    const isMade = (watcher: Watcher) => wanted(watcher.id) && (only !== undefined || scope === "deep" || watcher.scope !== "deep")
    const rows = mutants.filter(({ id }) => wanted(id) && inScope(id))
    // Nobody has to be silent of whom no mutant asks anything.
    for (const column of rows.flatMap((row) => this.#columnsOf(row))) this.#asked.add(column)
    const controls = [...this.#asked.size > 0 && this.#options.withControl !== false ? [control] : [], ...rows.some(({ given }) => given !== undefined) ? [variant] : []]
    const watchers = this.#options.mutants === undefined ? allWatchers.filter(isMade) : []
    const gates = this.#options.mutants === undefined
      ? [vacuous.code, vacuous.spec].filter(({ id }) => wanted(id))
      : []
    // A fault of the zoo itself comes to light before anything runs.
    for (const { edits, given, id, spec = [] } of [...controls, ...rows]) {
      mutate(id, [...given?.code ?? [], ...given?.spec ?? [], ...edits, ...spec], source)
    }
    for (const { edits, id } of [...watchers, ...gates]) mutate(id, edits, source)
    mutate("in the specification", specReferences(this.#folder), source)

    const skipped: Array<string> = []
    let tlc = withTlc
    if (!tlc) skipped.push("trace, pair and the mutants of trace validation, which need TLC")
    else {
      const found = await run(Effect.result(Effect.andThen(findJava(), projectJar)))
      tlc = Result.isSuccess(found)
      if (Result.isFailure(found)) skipped.push(`checks that need TLC: ${found.failure.message}`)
    }

    const tasks: Array<readonly [id: string, task: () => Promise<void>]> = []
    if (this.#options.withProof === true) tasks.push(["proof", () => this.#prove(rows, skipped)])
    for (const mutant of [...controls, ...rows]) {
      tasks.push([mutant.id, () => this.#local(mutant, tlc)])
      if (tlc && mutant.spec !== undefined) tasks.push([`${mutant.id} in TLC`, () => this.#pair(mutant)])
    }
    const checks = [...new Set(watchers.filter(({ needsTlc }) => tlc || !needsTlc).map(({ noticedBy }) => noticedBy))]
    if (checks.length > 0) tasks.push(["negative checks", () => this.#sober(checks)])
    for (const watcher of watchers) tasks.push([watcher.id, () => this.#watch(watcher, tlc || !watcher.needsTlc)])
    for (const gate of gates) tasks.push([gate.id, () => this.#gate(gate, rows, tlc || gate !== vacuous.spec)])
    let done = 0
    await inPairs(tasks.map(([id, task]) => async () => {
      if (this.#signal.aborted) return
      await task()
      onProgress?.({ done: ++done, of: tasks.length + (tlc ? 1 : 0), id })
    }))
    if (tlc && !this.#signal.aborted) {
      await this.#traces()
      onProgress?.({ done: ++done, of: done, id: "traces" })
    }
    return this.#conclude(controls, rows, only === undefined, tlc, skipped, (performance.now() - began) / 1000)
  }

  close(): void {
    rmSync(this.#folder, { recursive: true, force: true })
  }

  #make(id: string, edits: ReadonlyArray<Edit>, given: ReadonlyArray<Edit> = []): string {
    return makeMutant(join(this.#folder, String(this.#folders++)), id, edits, given)
  }

  /** In the code, and as a pair in the specification as well; with further edits. */
  #makeMutant({ edits, given, id, spec = [] }: Mutant, pair: boolean, more: ReadonlyArray<Edit> = []): string {
    return pair
      ? this.#make(id, [...edits, ...spec, ...more], [...given?.code ?? [], ...given?.spec ?? []])
      : this.#make(id, [...edits, ...more], given?.code)
  }

  #job(mutant: string, job: Job): Promise<Outcome> {
    return runJob(mutant, job, this.#signal)
  }

  #cellsOf(mutant: Mutant): Record<Column, Cell> {
    const known = this.#cells.get(mutant)
    if (known !== undefined) return known
    const cells = { scenarios: absent, disk: absent, explorer: absent, graph: absent, fuzz: absent, runtime: absent, trace: absent, pair: absent }
    this.#cells.set(mutant, cells)
    return cells
  }

  #traceFile(mutant: Mutant): string {
    return join(this.#folder, `${mutant.id}.ndjson`)
  }

  async #local(mutant: Mutant, tlc: boolean): Promise<void> {
    const { expected, given, story } = mutant
    const columns = this.#columnsOf(mutant)
    const outcome = await this.#job(this.#makeMutant(mutant, false), {
      kind: "mutant",
      columns,
      expected,
      batches: batches[this.#options.scope],
      // The specification has no such variant: it would reject what is right, too.
      // Of the map a trace says nothing.
      ...(tlc && given === undefined && columns.includes("fuzz") && mutant !== variant && !aboutKV(mutant) && !aboutShards(mutant) ? { trace: this.#traceFile(mutant) } : {}),
      ...(story === undefined ? {} : { story })
    })
    for (const column of columns) this.#cellsOf(mutant)[column] = cellOf(outcome, column)
  }

  #columnsOf(mutant: Mutant): ReadonlyArray<LocalColumn> {
    // What a variant prints, and its own edges, are others than the usual ones, rightly.
    if (mutant === variant) return ["explorer", "fuzz"]
    const { edits, given } = mutant
    if (edits.some(({ file }) => file.startsWith("src/shell/storage/"))) return ["disk"]
    if (edits.some(({ file }) => isAtWork(file))) return ["runtime"]
    if (aboutShards(mutant)) return mutant.expected.length > 0 ? ["explorer", "graph"] : ["fuzz"]
    // Rules don't know of disks: of them the others say more.
    const shell = mutant === control || edits.some(({ file }) => file.startsWith("src/shell/"))
    // Explorer and graph know nothing but the rules, of Raft or of the map.
    const rules = edits.some(({ file }) => file.startsWith("src/raft/") || file === clocks || file === saving) || (aboutKV(mutant) && mutant.spec !== undefined)
    const core = mutant === control || rules
    // No random execution of the rules lets a server go on alone, or send while it saves.
    const fuzz = !edits.some(({ file }) => file === alone || file === unsaved)
    const possible = { scenarios: given === undefined, disk: shell, explorer: core, graph: core, fuzz, runtime: shell }
    return localColumns.filter((column) => possible[column] && (mutant !== control || this.#asked.has(column)))
  }

  async #pair(mutant: Mutant): Promise<void> {
    const expected = mutant.expected.filter(({ name }) => properties.includes(name))
    const job = { kind: "pair", expected } as const
    const outcome = await this.#job(this.#makeMutant(mutant, true), job)
    this.#cellsOf(mutant).pair = cellOf(outcome, "pair")
  }

  async #prove(mutants: ReadonlyArray<Mutant>, skipped: Array<string>): Promise<void> {
    try {
      this.#proofs = await proveMutants(mutants, { all: this.#options.only !== undefined, signal: this.#signal })
    } catch (error) {
      if (!(error instanceof SolverMissing)) throw error
      skipped.push(`proof: ${error.message}`)
    }
  }

  async #watch({ edits, id, noticedBy, title }: Watcher, possible: boolean): Promise<void> {
    const row = { id, title, noticedBy }
    if (!possible) {
      this.#watched.set(id, { ...row, notice: undefined, skipped: true, seconds: 0 })
      return
    }
    const job = { kind: "negative", names: [noticedBy] } as const
    const { failed, findings: [finding], seconds, undecided } = await this.#job(this.#make(id, edits), job)
    const notice = finding?.column === "negative" ? finding.wrong : undefined
    const open = finding === undefined && undecided ? { undecided: failed ?? "" } : {}
    this.#watched.set(id, { ...row, notice, skipped: false, ...open, seconds })
  }

  /** The negative checks on the checkers as they are, which must pass. */
  async #sober(names: ReadonlyArray<string>): Promise<void> {
    const { failed, findings, undecided } = await this.#job(this.#make(control.id, []), { kind: "negative", names })
    for (const name of names) {
      const finding = findings.find((found) => found.column === "negative" && found.name === name)
      const wrong = finding?.column === "negative" ? finding.wrong : failed ?? "no result"
      if (wrong === undefined) continue
      if (finding === undefined && undecided) this.#open.push(`whether "${name}" passes without a bug: ${wrong}`)
      else this.#alarms.push(`no bug, yet "${name}" fails: ${wrong}`)
    }
  }

  /** With a property that says nothing, the mutants that should violate it don't. */
  async #gate(
    { edits, id, title }: Pick<Watcher, "edits" | "id" | "title">,
    rows: ReadonlyArray<Mutant>,
    possible: boolean
  ): Promise<void> {
    const { property } = vacuous
    const row = { id, title, noticedBy: `gate: ${property} is violated by a mutant` }
    let seconds = 0
    let alive = 0
    let undecided: string | undefined
    if (possible) {
      const asked = rows.filter((row) => row.expected.some(({ name }) => name === property))
      // Where none of them is wanted, it is asked of all.
      for (const mutant of asked.length > 0 ? asked : allMutants) {
        const expected = mutant.expected.filter(({ name }) => name === property)
        if (expected.length === 0) continue
        const inSpec = edits[0]!.file.startsWith("spec/")
        const outcome = await this.#job(
          this.#makeMutant(mutant, inSpec, edits),
          inSpec
            ? { kind: "pair", expected }
            : { kind: "mutant", columns: ["explorer"], expected, batches: 0 }
        )
        seconds += outcome.seconds
        const cell = cellOf(outcome, inSpec ? "pair" : "explorer")
        const nothing = inSpec ? cell.status === "failed" && cell.reason.includes(`"ok"`) : cell.status === "silent"
        if (cell.status === "failed" && cell.undecided === true) undecided ??= `${mutant.id}: ${cell.reason}`
        else if (!nothing) alive++
      }
    }
    const notice = possible && alive === 0 && undecided === undefined ? `no mutant violates ${property}` : undefined
    const open = alive === 0 && undecided !== undefined ? { undecided } : {}
    this.#watched.set(id, { ...row, notice, skipped: !possible, ...open, seconds })
  }

  /** TLC on what the random executions of all mutants have recorded. */
  async #traces(): Promise<void> {
    const began = performance.now()
    const traces = new Map<Trace, Mutant>()
    for (const mutant of this.#cells.keys()) {
      const file = this.#traceFile(mutant)
      if (!existsSync(file)) continue
      const read = readTrace(readFileSync(file, "utf8"), `${mutant.id}.ndjson`)
      if (Result.isSuccess(read)) traces.set(read.success, mutant)
      else this.#cellsOf(mutant).trace = { status: "failed", reason: read.failure.message, seconds: 0 }
    }
    const all = [...traces.keys()]
    const jar = await run(projectJar)
    const validation = await run(Effect.result(validateTraces(all, { jar, concurrency: processes })), this.#signal)
      .catch((error: unknown) => Result.fail(error instanceof Error ? error : new Error(String(error))))
    const seconds = (performance.now() - began) / 1000 / Math.max(1, all.length)
    for (const [n, [, mutant]] of [...traces].entries()) {
      const cells = this.#cellsOf(mutant)
      if (Result.isFailure(validation)) {
        const undecided = isTheMachines(validation.failure) || this.#signal.aborted
        cells.trace = { status: "failed", reason: validation.failure.message, seconds, undecided }
        continue
      }
      const verdict = validation.success.verdicts[n]!
      cells.trace = verdict.status === "accepted"
        ? { status: "silent", seconds }
        : { status: "killed", name: `line ${verdict.line}`, where: verdict.message, names: ["rejected"], seconds }
    }
  }

  #conclude(
    controls: ReadonlyArray<Mutant>,
    mutants: ReadonlyArray<Mutant>,
    complete: boolean,
    tlc: boolean,
    skipped: ReadonlyArray<string>,
    seconds: number
  ): Matrix {
    const rowOf = (mutant: Mutant): MutantRow => {
      const cells = this.#cellsOf(mutant)
      const names = cells.explorer.status === "killed" ? cells.explorer.names : []
      const missing = mutant.expected.map(({ name }) => name).filter((name) => !names.includes(name))
      const proof = this.#proofs.find(({ id }) => id === mutant.id)
      return { id: mutant.id, rule: mutant.rule, title: mutant.title, cells, missing, ...proof && { proof } }
    }
    const rows = mutants.map(rowOf)
    const watchers = zooIds.flatMap((id) => this.#watched.get(id) ?? [])
    const interrupted = this.#signal.aborted
    const violators = (name: string, column: Column) =>
      rows.filter(({ cells: { [column]: cell } }) => cell.status === "killed" && cell.names.includes(name))
        .map(({ id }) => id)
    const violated = complete && !interrupted && this.#options.mutants === undefined
      ? gated(this.#options.scope).map((name) => ({
        name,
        violatedBy: violators(name, "explorer"),
        ...(tlc ? { inTlc: violators(name, "pair") } : {})
      }))
      : []
    const found = { rows, watchers, properties: violated }
    const verdict = interrupted
      ? { faults: [], undecided: [] }
      : verdictOf(found, controls.map(rowOf), { alarms: this.#alarms, open: this.#open })
    return { scope: this.#options.scope, ...found, ...verdict, skipped, seconds, interrupted }
  }
}

const run = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>, signal?: AbortSignal): Promise<A> =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer), signal === undefined ? {} : { signal })

/**
 * The kill matrix; it holds when it has no faults. Rejects with a `MutantError` when an edit doesn't apply. Leaves
 * neither processes nor files behind.
 */
export const runZoo = async (options: ZooOptions): Promise<Matrix> => {
  const zoo = new Zoo(options)
  try {
    return await zoo.run()
  } finally {
    zoo.close()
  }
}
