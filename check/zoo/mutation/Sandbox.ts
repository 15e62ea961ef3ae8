/** A temporary copy of the project with instrumented sources, in which test files run one at a time. */
import * as Schema from "effect/Schema"
import { spawn } from "node:child_process"
import { once } from "node:events"
import * as fs from "node:fs"
import { tmpdir } from "node:os"
import { basename, dirname, join } from "node:path"
import { directoryVariable, jobFiles } from "./Job.ts"
import type { Coverage, FileCoverage, Job, Outcome } from "./Job.ts"
import { digest, filesOf } from "./Project.ts"

export interface Run {
  readonly outcome: Outcome
  /** Absent unless the file ran to its end. */
  readonly coverage: FileCoverage | undefined
  /** Of the processes that the tests started. */
  readonly processes: ReadonlyArray<Coverage>
  readonly wallMs: number
}

const notCopied = new Set(["node_modules", ".git", ".cache", "dist"])

const MutantIds = Schema.Array(Schema.String)
const coverage: Schema.Codec<Coverage> = Schema.Struct({ reached: MutantIds, cpuMs: Schema.Number })
const fileCoverage: Schema.Codec<FileCoverage> = Schema.Struct({
  tests: Schema.Record(Schema.String, coverage),
  shared: MutantIds
})
const outcome: Schema.Codec<Outcome> = Schema.Union([
  Schema.Struct({ type: Schema.Literals(["passed", "timeout"]) }),
  Schema.Struct({ type: Schema.Literal("failed"), test: Schema.optional(Schema.String), message: Schema.String })
])

const readJson = <A>(file: string, schema: Schema.Codec<A>): A | undefined =>
  fs.existsSync(file)
    ? Schema.decodeUnknownSync(Schema.fromJsonString(schema))(fs.readFileSync(file, "utf8"))
    : undefined

export class Sandbox {
  readonly #directory: string = fs.mkdtempSync(join(tmpdir(), "lockstep-mutation-"))
  readonly root: string = join(this.#directory, "project")

  constructor(project: string) {
    fs.cpSync(project, this.root, { recursive: true, filter: (path) => !notCopied.has(basename(path)) })
    fs.symlinkSync(join(import.meta.dirname, "../../../node_modules"), join(this.root, "node_modules"))
  }

  read(file: string): string {
    return fs.readFileSync(join(this.root, file), "utf8")
  }

  write(file: string, text: string): void {
    fs.writeFileSync(join(this.root, file), text)
  }

  /** A digest of a test file and of the modules that it reaches: all of `src` and `cli` if it can start a process. */
  fingerprint(test: string): string {
    const texts = new Map<string, string>()
    const visit = (file: string): void => {
      if (texts.has(file) || !fs.existsSync(join(this.root, file))) return
      const text = this.read(file)
      texts.set(file, text)
      for (const [, path] of text.matchAll(/"(\.\.?\/[^"\n]+\.(?:ts|json))"/g)) visit(join(dirname(file), path!))
    }
    visit(test)
    if (texts.values().some((text) => text.includes("node:child_process"))) {
      for (const file of filesOf(this.root, ["{src,cli}/**/*.ts"])) texts.set(file, this.read(file))
    }
    return digest(...[...texts].flat())
  }

  /** Rejects with the signal's reason when interrupted. No process of the job outlives the call. */
  async run(job: Job, signal: AbortSignal): Promise<Run> {
    signal.throwIfAborted()
    const directory = fs.mkdtempSync(join(this.#directory, "job-"))
    const processes = join(directory, jobFiles.processes)
    fs.mkdirSync(processes)
    fs.writeFileSync(join(directory, jobFiles.job), JSON.stringify(job))
    const start = performance.now()
    const child = spawn(process.execPath, [join(import.meta.dirname, "child.ts")], {
      cwd: this.root,
      detached: true,
      stdio: "ignore",
      env: {
        ...process.env,
        [directoryVariable]: directory,
        __STRYKER_ACTIVE_MUTANT__: job.mutant ?? "",
        NODE_COMPILE_CACHE: join(this.#directory, "compiled"),
        TMPDIR: directory
      }
    })
    try {
      const [code, killedBy] = await once(child, "exit", { signal }) as [number | null, string | null]
      const crash: Outcome = { type: "failed", message: `the test process ended with ${code ?? killedBy}` }
      return {
        outcome: readJson(join(directory, jobFiles.outcome), outcome) ?? crash,
        coverage: readJson(join(directory, jobFiles.coverage), fileCoverage),
        processes: fs.readdirSync(processes).map((name) => readJson(join(processes, name), coverage)!),
        wallMs: performance.now() - start
      }
    } finally {
      try {
        process.kill(-child.pid!, "SIGKILL")
      } catch {
        // The child has already ended its process group.
      }
      fs.rmSync(directory, { recursive: true, maxRetries: 5 })
    }
  }

  remove(): void {
    fs.rmSync(this.#directory, { recursive: true, maxRetries: 5 })
  }
}
