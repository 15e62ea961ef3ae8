/** Loads the adapter of a starter's directory into this process, which the student's code may then hang or end. */
import { readFileSync, realpathSync } from "node:fs"
import { registerHooks } from "node:module"
import { resolve } from "node:path"
import { pathToFileURL } from "node:url"
import type { Adapter } from "../adapter/Adapter.ts"
import { checked } from "../contract/checked.ts"
import type { Timing } from "../contract/Context.ts"
import { Tracer } from "../contract/Tracer.ts"

interface Constants {
  readonly ELECTION_TIMEOUT_MS?: { readonly min?: number; readonly max?: number }
  readonly HEARTBEAT_MS?: number
}

const timingOf = ({ ELECTION_TIMEOUT_MS: range, HEARTBEAT_MS: heartbeat }: Constants): Timing | undefined =>
  range?.min && range.max && heartbeat ? { min: range.min, max: range.max, heartbeat } : undefined

/** Imports the adapter, which gets the traced class when it imports `Raft`. */
const importTraced = async (adapter: string, raft: string, tracer: Tracer): Promise<{ createAdapter(): Adapter }> => {
  const key = `lockstep:${raft}`
  Reflect.set(globalThis, Symbol.for(key), tracer.Raft)
  const source = `export * from ${JSON.stringify(raft)}
    export const Raft = globalThis[Symbol.for(${JSON.stringify(key)})]`
  const hooks = registerHooks({
    resolve: (specifier, context, next) =>
      context.parentURL === adapter && specifier === "./raft.ts"
        ? { url: `data:text/javascript,${encodeURIComponent(source)}`, shortCircuit: true }
        : next(specifier, context)
  })
  try {
    return await import(adapter)
  } finally {
    hooks.deregister()
  }
}

export const loadUnchecked = async (directory: string): Promise<Adapter> =>
  (await import(pathToFileURL(resolve(directory, "adapter.ts")).href)).createAdapter()

/** Whether `main.ts` serves the `createAdapter` of `adapter.ts`, as the starter's does. */
export const isLoadable = (directory: string): boolean => {
  try {
    const read = (name: string): string => readFileSync(resolve(directory, name), "utf8")
    return ["./adapter.ts", "createAdapter()"].every((text) => read("main.ts").includes(text))
      && ["./raft.ts", "createAdapter"].every((text) => read("adapter.ts").includes(text))
  } catch {
    return false
  }
}

/** The adapter, with a check of each step by the rules of the stage. A process can load a directory only once. */
export const loadAdapter = async (directory: string, stage: string | undefined): Promise<Adapter> => {
  const urlOf = (name: string): string => pathToFileURL(realpathSync(resolve(directory, name))).href
  const raft = await import(urlOf("raft.ts"))
  if (typeof raft.Raft !== "function") return (await import(urlOf("adapter.ts"))).createAdapter()
  const tracer = new Tracer(raft.Raft)
  const adapter = (await importTraced(urlOf("adapter.ts"), urlOf("raft.ts"), tracer)).createAdapter()
  return checked({ adapter, tracer, timing: timingOf(raft), replicates: stage !== "election" })
}
