/** The built-in target databases of the nemesis, and the loader for a user's target file. */
import { isPath, loadExport } from "../../../tools/linearizability/files/loadModel.ts"
import { etcd } from "./etcd.ts"
import type { Target } from "./Target.ts"

export const targets: Readonly<Record<string, Target>> = { etcd }

/** Loads a target by name or module path; `undefined` if no target has this name. */
export const loadTarget = async (nameOrPath: string): Promise<Target | undefined> =>
  isPath(nameOrPath)
    ? await loadExport(nameOrPath, "target", isTarget, "name, command, status and connect")
    : Object.hasOwn(targets, nameOrPath)
    ? targets[nameOrPath]
    : undefined

const isTarget = (x: unknown): x is Target =>
  typeof x === "object" && x !== null
  && ["command", "status", "connect"].every((name) => typeof (x as Record<string, unknown>)[name] === "function")
