/** `check.ts CHECKOUT FILE [TIMEOUT_MS]` checks the cases of a JSON file with that checkout, and prints their outcomes. */
import { readFileSync } from "node:fs"
import { runInNewContext } from "node:vm"
import type * as Library from "../../../entries/linearizability.ts"
import { entryIn } from "../../entryIn.ts"
import type { Case } from "./cases.ts"
import { modelOf, services } from "./services.ts"

export interface Outcome {
  readonly name: string
  readonly verdict: Library.Verdict
  /** The thread's CPU time for the verdict alone, and for the whole check. */
  readonly verdictMs: number
  readonly ms: number
  /** One for each illegal key. A check that had to be stopped has none. */
  readonly explanations: ReadonlyArray<{
    readonly blames: "wrong reply" | "other call" | "undetermined"
    readonly core: number
    readonly isMinimal: boolean
  }>
}

/** A checkout may overrun its time limit by minutes, so an explanation is stopped after this wall time. */
const STOP_MS = 20_000

const [checkout, file, limit] = process.argv.slice(2)
const library = entryIn(checkout!, "./linearizability")
const { checkLinearizable, sequential } = await import(library) as typeof Library

const cpuMs = (): number => {
  const { system, user } = process.threadCpuUsage()
  return (system + user) / 1000
}

// The checker's clock becomes the CPU time, so that other processes change no verdict. That clock is slow to read.
const wallMs = performance.now.bind(performance)
let reading = { wall: -Infinity, cpu: 0 }
performance.now = (): number => {
  if (wallMs() > reading.wall + 0.3) reading = { wall: wallMs(), cpu: cpuMs() }
  return reading.cpu
}

const keysUnlessStopped = (check: () => Library.CheckResult): ReadonlyArray<Library.KeyResult> => {
  try {
    return (runInNewContext("check()", { check }, { timeout: STOP_MS }) as Library.CheckResult).keys
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return []
    throw error
  }
}

const outcomeOf = ({ form, history, name, service, wrong }: Case): Outcome => {
  const model = modelOf(services[service]!, form, sequential)
  const options = limit === undefined ? {} : { timeoutMs: Number(limit) }
  const start = cpuMs()
  const { verdict } = checkLinearizable(history, model, { ...options, explanations: false })
  const verdictMs = cpuMs() - start
  if (verdict === (wrong.length === 0 ? "illegal" : "ok")) throw new Error(`${name}: the verdict ${verdict} is wrong`)
  if (verdict !== "illegal") return { name, verdict, verdictMs, ms: verdictMs, explanations: [] }
  const keys = keysUnlessStopped(() => checkLinearizable(history, model, options))
  const explanations = keys.flatMap((key): Outcome["explanations"] => {
    if (key.verdict !== "illegal") return []
    const { blocked, core, isMinimal, isUndetermined } = key.explanation!
    const blames = isUndetermined ? "undetermined" : wrong.includes(blocked) ? "wrong reply" : "other call"
    return [{ blames, core: core.length, isMinimal }]
  })
  return { name, verdict, verdictMs, ms: cpuMs() - start - verdictMs, explanations }
}

console.log(JSON.stringify((JSON.parse(readFileSync(file!, "utf8")) as ReadonlyArray<Case>).map(outcomeOf)))
