/** Checks a task's files before it starts, so that no long search is lost to a mistyped name. */
import { areSame, statOf } from "../common/outputs.ts"
import { readsStdin } from "./Task.ts"
import type { Task } from "./Task.ts"

const isModule = (path: string): boolean => path.endsWith(".tla")
export const isScript = (path: string): boolean => /\.m?[jt]s$/.test(path)

/** Why the task's input files cannot be used. The tools check the configuration and the libraries. */
export const inputProblem = (task: Task): string | undefined => {
  if ("spec" in task && !isModule(task.spec.module)) return `${task.spec.module}: expected a TLA+ module, a .tla file`
  if ("file" in task && task.tool !== "follow" && !isScript(task.file)) {
    const hint = task.tool === "explore" && isModule(task.file) ? "; lockstep tlc checks a TLA+ module" : ""
    return `${task.file}: expected a .ts, .mts, .js or .mjs file${hint}`
  }
  const named = "file" in task && !readsStdin(task) ? [task.file] : []
  for (const path of "spec" in task ? [task.spec.module, ...named] : named) {
    const stat = statOf(path)
    if (stat === undefined) return `${path}: no such file`
    if (stat.isDirectory()) return `${path}: is a directory`
  }
  return undefined
}

/** Why the outputs cannot stand beside each other and the task's file. An ITF trace is also a log for `follow`. */
export const sameFileProblem = (task: Task, html: string | undefined, itf: string | undefined): string | undefined => {
  if (itf === undefined) return undefined
  if (html !== undefined && areSame(html, itf)) return `--html and --itf name the same file, ${itf}`
  return "file" in task && areSame(task.file, itf) ? `--itf ${itf}: the output must not replace an input` : undefined
}
