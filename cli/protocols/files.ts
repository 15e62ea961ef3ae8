/** Checks a task's files before it starts, so that no long search is lost to a mistyped name. */
import { accessSync, constants, statSync } from "node:fs"
import { dirname, resolve } from "node:path"
import { readsStdin } from "./Task.ts"
import type { Task } from "./Task.ts"

const isModule = (path: string): boolean => path.endsWith(".tla")
export const isScript = (path: string): boolean => /\.m?[jt]s$/.test(path)

const statOf = (path: string) => {
  try {
    return statSync(path)
  } catch {
    return undefined
  }
}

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

/** Why the file cannot be written. */
export const writeProblem = (path: string): string | undefined => {
  if (path === "" || statOf(path)?.isDirectory()) return `${path}: cannot be written: it is a directory`
  if (!statOf(dirname(path))?.isDirectory()) return `${path}: cannot be written: there is no directory ${dirname(path)}`
  try {
    accessSync(dirname(path), constants.W_OK)
    return undefined
  } catch (error) {
    return `${path}: cannot be written: ${(error as Error).message}`
  }
}

export const areSame = (a: string, b: string): boolean => {
  const [one, other] = [statOf(a), statOf(b)]
  return resolve(a) === resolve(b) || (one !== undefined && one.ino === other?.ino && one.dev === other.dev)
}

/** Why an output file is refused. Any source file may be an input, because modules and twins import others. */
export const outputProblem = (task: Task, html: string | undefined, itf: string | undefined): string | undefined => {
  if (html !== undefined && itf !== undefined && areSame(html, itf))
    return `--html and --itf name the same file, ${itf}`
  const inputs = ["file" in task ? task.file : undefined, ..."spec" in task ? [task.spec.module, task.spec.config] : []]
  for (const [flag, path] of Object.entries({ html, itf })) {
    if (path === undefined) continue
    if (/\.(tla|cfg|[cm]?[jt]s)$/i.test(path) || inputs.some((input) => input !== undefined && areSame(input, path))) {
      return `--${flag} ${path}: the output must not replace an input or a source file`
    }
    const problem = writeProblem(path)
    if (problem !== undefined) return problem
  }
  return undefined
}
