/** Tells an adapter's author what is wrong with it: `lockstep drive --check`. */
import { AdapterError } from "../adapter/Adapter.ts"
import type { Adapter } from "../adapter/Adapter.ts"
import { excerpt } from "../adapter/parseReply.ts"
import { probes } from "./probes.ts"
import type { Result } from "./probes.ts"
import { Run } from "./Run.ts"
import { memoryWarnings, watchingFields } from "./warnings.ts"

export interface Check extends Result {
  readonly name: string
}

export interface AdapterCheck {
  readonly checks: ReadonlyArray<Check>
  /** Whether no check has failed. */
  readonly ok: boolean
  /** Likely mistakes, which a correct adapter may show too. The field is absent if there are none. */
  readonly warnings?: ReadonlyArray<string>
  /** The adapter's failure, with its requests and its stderr. */
  readonly error?: AdapterError
}

/** The checks after whose failure the later ones would only fail for the same reason. */
const essential: ReadonlySet<string> = new Set(["protocol", "election", "commit", "transport", "restart", "reset"])

/** A failed check names the library's first error, which is the likely cause. */
const withError = (run: Run, result: Result): Result => {
  const error = run.violations.get("Error")?.first
  if (result.status !== "failed" || error === undefined || result.text.includes(error.reason)) return result
  return { ...result, text: `${result.text} At step ${error.step + 1}, ${error.reason}` }
}

const protocol = (run: Run): Result =>
  run.transcript.every(({ outcome }) => outcome.state !== undefined)
    ? { status: "ok", text: 'The replies to "reset" and "start" are valid.' }
    : { status: "failed", text: "A server can't start." }

/** Stops at a failure on which later checks depend. Throws an `AdapterError` only if the command is missing. */
export const checkAdapter = async (
  given: Adapter,
  { seed = 1, servers = 3 }: { readonly servers?: number | undefined; readonly seed?: number | undefined } = {}
): Promise<AdapterCheck> => {
  const checks: Array<Check> = []
  const warnings = new Set<string>()
  const adapter = watchingFields(given, warnings)
  const verdict = (): AdapterCheck => ({
    checks,
    ok: checks.every(({ status }) => status !== "failed"),
    ...warnings.size > 0 && { warnings: [...warnings] }
  })
  let name = "protocol"
  try {
    const run = await Run.begin(adapter, { servers, seed })
    for (const [next, probe] of Object.entries({ protocol, ...probes })) {
      name = next
      const result = await probe(run, adapter)
      if (result === undefined) continue
      checks.push({ name, ...withError(run, result) })
      if (result.status === "failed" && essential.has(name)) break
    }
    if (verdict().ok) { for (const warning of await memoryWarnings(run, adapter)) warnings.add(warning) }
  } catch (error) {
    if (!(error instanceof AdapterError) || error.failure === "missing") throw error
    const text = `At the request ${excerpt(error.requests.at(-1))}, ${error.message}.`
    checks.push({ name, status: "failed", text })
    return { ...verdict(), error }
  }
  return verdict()
}
