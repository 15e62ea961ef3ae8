/** `lockstep explore FILE` with its usual flags. The full command line would also load every built-in model. */
import { parseQuickly } from "./common/FlagTable.ts"
import { exploreFlags, exploreTask } from "./protocols/exploreFlags.ts"
import { isScript } from "./protocols/files.ts"
import type { Task } from "./protocols/Task.ts"

/** The task, or `undefined` if the arguments need the full command line. */
export const taskOf = (args: ReadonlyArray<string>): { readonly task: Task; readonly json: boolean } | undefined => {
  const parsed = parseQuickly(exploreFlags, args)
  if (parsed?.positionals.length !== 1) return undefined
  const task = exploreTask(parsed.positionals[0]!, parsed.values)
  return typeof task !== "string" && isScript(task.file) ? { task, json: parsed.values.json } : undefined
}

/** Runs the command if `taskOf` accepts its arguments, and returns whether it did. */
export const exploreQuickly = async (args: ReadonlyArray<string>): Promise<boolean> => {
  const wanted = taskOf(args)
  if (wanted === undefined) return false
  process.exitCode = await (await import("./protocols/run.ts")).checkWithDefaults(wanted.task, wanted.json)
  return true
}
