/** `lockstep explore FILE` with its usual flags. The full command line would also load every built-in model. */
import { audits } from "../check/tools/protocol/finding/Audit.ts"
import { isScript } from "./protocols/files.ts"
import { mostWorkers } from "./protocols/Task.ts"
import type { Task } from "./protocols/Task.ts"

const { parseArgs } = process.getBuiltinModule("node:util")

const options = {
  audit: { type: "string" },
  deadlock: { type: "boolean" },
  json: { type: "boolean" },
  workers: { type: "string" }
} as const

/** The task, or `undefined` if the arguments need the full command line. */
export const taskOf = (args: ReadonlyArray<string>): { readonly task: Task; readonly json: boolean } | undefined => {
  try {
    const parsed = parseArgs({ args: [...args], options, allowPositionals: true, tokens: true })
    const { positionals: [file = ""], tokens, values } = parsed
    const { deadlock = false, json = false } = values
    const audit = audits.find((level) => level === values.audit)
    const hasEachOnce = tokens.length === Object.keys(values).length + 1
    if (!hasEachOnce || !isScript(file) || audit !== values.audit) return undefined
    const task = { tool: "explore", file, options: { audit, deadlock } } as const
    if (values.workers === undefined) return { task, json }
    const workers = Number(values.workers)
    return /^[1-9]\d*$/.test(values.workers) && workers <= mostWorkers
      ? { task: { ...task, workers }, json }
      : undefined
  } catch {
    return undefined
  }
}

/** Runs the command if `taskOf` accepts its arguments, and returns whether it did. */
export const exploreQuickly = async (args: ReadonlyArray<string>): Promise<boolean> => {
  const wanted = taskOf(args)
  if (wanted === undefined) return false
  process.exitCode = await (await import("./protocols/run.ts")).checkWithDefaults(wanted.task, wanted.json)
  return true
}
