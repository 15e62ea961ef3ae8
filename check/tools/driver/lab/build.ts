/** Builds a lab's adapter outside the lab's tree, and lets it measure the lab. */
import { spawn } from "node:child_process"
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { basename, join, relative } from "node:path"
import type { Traits } from "../adapter/protocol.ts"
import { draftsOf, unknown } from "./draft.ts"
import { LabError, readGo } from "./Lab.ts"
import type { Lab } from "./Lab.ts"
import { overlayOf, stateFile } from "./overlay.ts"
import { brokenPackageIn, type Library, seededLibrary } from "./standardLibrary.ts"

export class MissingGo extends Error {}

export class BadDraft extends LabError {
  readonly draft: string

  constructor(reason: string, draft: string) {
    super(reason)
    this.draft = draft
  }
}

/** examples/adapters/go/measure.go writes it. */
export interface Measurement
  extends Pick<Traits, "electionTimeoutMs" | "heartbeatMs" | "stickyMs" | "restart" | "compact">
{
  readonly timed: boolean
  readonly mismatch?: string
}

export interface Built {
  readonly command: readonly [program: string, argument: string]
  readonly measurement: Measurement
  /** Absent if the lab has its own state file. */
  readonly draft?: string
  /** The file or package of Go's library that has prevented the seeding. */
  readonly misfit?: string | undefined
}

type Execute = (
  words: ReadonlyArray<string>,
  cwd: string,
  env?: NodeJS.ProcessEnv
) => Promise<{ readonly ok: boolean; readonly output: string }>

const executor = (signal: AbortSignal | undefined): Execute => ([program, ...args], cwd, env) =>
  new Promise((resolve) => {
    const child = spawn(program!, args, {
      cwd,
      env: { ...process.env, PWD: cwd, ...env },
      // The option `timeout` would keep Node alive if the program is missing.
      signal: AbortSignal.any([AbortSignal.timeout(600_000), ...signal ? [signal] : []]),
      killSignal: "SIGKILL"
    })
    let output = ""
    const add = (text: string): void => void (output = (output + text).slice(-4000))
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", add)
    child.on("error", ({ message }) => add(message))
    child.on("close", (code) => resolve({ ok: code === 0, output: output.trim() }))
  })

/** Skeletons until 2020 are no modules. */
const environmentOf = ({ directory, prefix }: Lab, scratch: string): NodeJS.ProcessEnv =>
  prefix === "" || prefix === "../"
    ? { GO111MODULE: "off", GOPATH: prefix === "" ? join(directory, "../..") : scratch }
    : {}

interface Toolchain {
  readonly go: string
  readonly env: NodeJS.ProcessEnv
  readonly library: Library
}

/** The Go that the lab selects. An overlay cannot replace files in the module cache, so a Go there gets another path. */
const toolchainOf = async (lab: Lab, scratch: string, execute: Execute): Promise<Toolchain> => {
  const env = { GOTMPDIR: scratch, ...environmentOf(lab, scratch) }
  const { ok, output } = await execute(["go", "env", "GOROOT", "GOMODCACHE"], lab.directory, env)
  const [root, cache] = output.split("\n").slice(-2)
  // The build reports why Go refuses the lab.
  if (!ok || root === undefined) return { go: "go", env, library: { files: new Map() } }
  if (cache === undefined || relative(cache, root).startsWith(".."))
    return { go: "go", env, library: seededLibrary(root) }
  const link = join(scratch, "goroot")
  symlinkSync(root, link)
  return { go: join(link, "bin/go"), env: { ...env, GOROOT: link, GOTOOLCHAIN: "local" }, library: seededLibrary(link) }
}

const buildWith = async (
  lab: Lab,
  state: string,
  toolchain: Toolchain,
  scratch: string,
  execute: Execute
): Promise<Built> => {
  const { env, go, library } = toolchain
  const replacements = [...overlayOf(lab, state), ...library.files].map(([file, text], n) => {
    if (text === undefined) return [file, ""] as const
    const copy = join(scratch, `overlay-${n}-${basename(file)}`)
    writeFileSync(copy, text)
    return [file, copy] as const
  })
  const overlay = join(scratch, "overlay.json")
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replacements) }))
  const program = join(scratch, "adapter")
  const words = [go, "test", "-c", "-vet=off", "-tags=lockstep", "-overlay", overlay, "-o", program]
  const compiled = await execute(words, lab.directory, env)
  if (!compiled.ok) {
    const misfit = library.files.size > 0 && brokenPackageIn(compiled.output)
    if (misfit) return buildWith(lab, state, { ...toolchain, library: { files: new Map(), misfit } }, scratch, execute)
    const errors = compiled.output.split("\n").filter((line) => !line.startsWith("#")).map((line) =>
      line.replace(/^.*overlay-\d+-|^\.\//, "")
    )
    throw new LabError(errors.find((line) => /^(?!lockstep_test)\S+\.go:\d/.test(line)) ?? errors[0])
  }
  const result = join(scratch, "measurement.json")
  rmSync(result, { force: true })
  const { output } = await execute([program], scratch, { GOMAXPROCS: "1", GODEBUG: "asynctimerchan=0,randseednop=0" })
  if (!existsSync(result)) throw new LabError(`the lab does not start: ${output.split("\n", 1)[0]}`)
  const text = readFileSync(result, "utf8")
  const mismatch = /the adapter cannot read server.*/.exec(output)?.[0]
  const measurement = { ...JSON.parse(text) as Measurement, ...mismatch && { mismatch } }
  return { command: [program, text], measurement, misfit: library.misfit }
}

/** Uses the lab's state file, or else the first draft that agrees with the lab's behaviour. */
export const buildLab = async (lab: Lab, scratch: string, signal?: AbortSignal): Promise<Built> => {
  const execute = executor(signal)
  const { ok, output } = await execute(["go", "version"], scratch)
  if (!ok || Number(/go1\.(\d+)/.exec(output)?.[1]) < 27) {
    throw new MissingGo(`a lab needs Go 1.27 or later on the PATH${ok ? `, not ${output}` : ""}`)
  }
  const toolchain = await toolchainOf(lab, scratch, execute)
  const own = join(lab.directory, stateFile)
  if (existsSync(own)) return buildWith(lab, readGo(own), toolchain, scratch, execute)
  let firstFailure: BadDraft | undefined
  for (const draft of draftsOf(lab)) {
    if (draft.includes(unknown)) throw new BadDraft(`no field was found for the places marked ${unknown}`, draft)
    const built = await buildWith(lab, draft, toolchain, scratch, execute).catch((error: unknown) => {
      throw error instanceof LabError && error.message.startsWith(stateFile)
        ? new BadDraft(error.message, draft)
        : error
    })
    if (built.measurement.mismatch === undefined) return { ...built, draft }
    firstFailure ??= new BadDraft(built.measurement.mismatch, draft)
  }
  throw firstFailure!
}
