/**
 * Replays one run in a fresh process, which finds what is constant within a process and differs between two. That
 * process imports only the module that the caller has named: a guess could run a script or a test file again.
 */
import * as Result from "effect/Result"
import { fork } from "node:child_process"
import { existsSync, realpathSync } from "node:fs"
import { fileURLToPath, pathToFileURL } from "node:url"
import { reasonOf } from "../../../src/replica/machine/reasons.ts"
import { decodeResponse } from "../../../src/replica/machine/responses.ts"
import type { Audit } from "./Audit.ts"
import { difference, show } from "./difference.ts"
import { Finding } from "./Finding.ts"
import type { Model, Subject } from "./Model.ts"
import type { Failure } from "./report.ts"
import { observe } from "./transcript.ts"
import type { Observation, Transcript } from "./transcript.ts"

export interface FreshRequest {
  /** A file URL. */
  readonly module: string
  readonly name: string
  readonly version: number
  readonly transcript: Transcript
}

/** `problem`: why the replay could not be done. */
export type FreshReply = { readonly observations: ReadonlyArray<Observation> } | { readonly problem: string }

const main = new URL(import.meta.url.endsWith(".ts") ? "./freshMain.ts" : "./freshMain.js", import.meta.url)

/** This variable is set in the fresh process, which must not start another. */
const marker = "LOCKSTEP_FRESH_PROCESS"

const timeoutMs = 120_000

const ownFile = "define the machine in a file that does nothing else"

/** The real path of the option `module`. This function throws for one whose import would repeat the simulation. */
export const modulePathOf = (module: URL | string | undefined): string | undefined => {
  if (process.env[marker] !== undefined) throw new TypeError(`the module calls simulate: ${ownFile}`)
  if (module === undefined) return undefined
  const path = Result.try(() => realpathSync(String(module).startsWith("file:") ? fileURLToPath(`${module}`) : module))
  if (Result.isFailure(path)) {
    throw new TypeError(`simulate: module: expected the URL or the path of a file, got ${show(String(module))}`)
  }
  const script = process.argv[1]
  if (script === undefined || !existsSync(script) || realpathSync(script) !== path.success) return path.success
  throw new TypeError(`simulate: module: ${path.success} is the running script, and would run again: ${ownFile}`)
}

const loadingFlagsWithValue = /^(-r|-C|--require|--import|--conditions|--(experimental-)?loader)$/
const loadingFlags = /^--(require=|import=|conditions=|(experimental-)?(loader=|strip-types$|transform-types$))/

/** Those of Node's flags that say how modules load. Others, such as `--eval` or `--test`, would run more. */
export const loadingFlagsIn = (flags: ReadonlyArray<string>): Array<string> =>
  flags.flatMap((flag, n) =>
    loadingFlagsWithValue.test(flag) ? flags.slice(n, n + 2) : loadingFlags.test(flag) ? [flag] : []
  )

/** Resolves once the process has ended. */
const ask = (request: FreshRequest, signal: AbortSignal | undefined): Promise<FreshReply> =>
  new Promise((resolve) => {
    const child = fork(main, {
      execArgv: loadingFlagsIn(process.execArgv),
      env: { ...process.env, [marker]: "1" },
      stdio: ["ignore", "ignore", "pipe", "ipc"],
      timeout: timeoutMs,
      killSignal: "SIGKILL",
      signal
    })
    let reply: FreshReply | undefined
    let stderr = ""
    child.stderr?.on("data", (data: Buffer) => stderr = `${stderr}${data}`.slice(-2000))
    child.on("message", (message: object | null) => {
      if (typeof message === "object" && message !== null && ("observations" in message || "problem" in message))
        reply = message as FreshReply
    })
    child.on("error", (error) => resolve({ problem: reasonOf(error) }))
    child.on("close", (code, ending) => {
      const end = child.killed ? `did not reply within ${timeoutMs / 1000} s` : `exited with ${code ?? ending}`
      resolve(reply ?? { problem: `the process ${end}\n${stderr}`.trimEnd() })
    })
    // A process that has ended early is reported by `close`.
    child.send?.(request, () => {})
  })

const differenceOf = (current: Audit, applier: Audit, here: Observation, there: Observation): string | undefined => {
  const both = (path: string, left: string, right: string): string => `${path} is ${left} here and ${right} there`
  if (here.digest !== there.digest) {
    const found = Result.getOrUndefined(
      Result.try(() => difference(current.restore(here.snapshot), current.restore(there.snapshot), "state"))
    )
    if (found !== undefined) return both(found.path, found.left, found.right)
    return "the states are stored differently, as when the keys of a HashMap or HashSet are instances of a class"
  }
  if (here.agreed === there.agreed) return undefined
  const shown = ({ response }: Observation): string =>
    Result.match(decodeResponse(applier.machine, response), {
      onSuccess: show,
      onFailure: ({ message }) => `the error ${show(message)}`
    })
  return both("the result", shown(here), shown(there))
}

/** Returns the first difference, or why the replay could not be done, or `undefined` if both processes agree. */
export const replayInFreshProcess = async (
  path: string,
  { current, previous }: Subject,
  model: Model,
  signal: AbortSignal | undefined
): Promise<Failure | string | undefined> => {
  const { applications } = model
  const transcript: Transcript = {
    version: (previous ?? current).machine.version,
    initial: model.after(current, 0)!.snapshot,
    entries: applications.map(({ context, text }) => ({ context, text }))
  }
  const { name, version } = current.machine
  const reply = await ask({ module: pathToFileURL(path).href, name, version, transcript }, signal)
  if ("problem" in reply) return `a fresh process could not replay a run with ${path}: ${reply.problem}`
  for (const [n, here] of observe(current.machine, transcript).entries()) {
    const found = differenceOf(current, current.applier(applications[n]!.context.version), here, reply.observations[n]!)
    if (found === undefined) continue
    const message = `the machine acts differently in a fresh process: ${found}. `
      + "It depends on something that differs between processes, such as a random constant in a module"
    const finding = new Finding("Deterministic", message)
    return { finding, applications: applications.slice(0, n + 1), plan: undefined }
  }
  return undefined
}
