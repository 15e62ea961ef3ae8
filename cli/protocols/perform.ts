/** Does a task with `lockstep/protocol`, in the thread of worker.ts. */
import { exploreWith } from "../../check/tools/protocol/explore/explore.ts"
import { ThreadsDisagree } from "../../check/tools/protocol/explore/jobs.ts"
import { withNotes } from "../../check/tools/protocol/finding/index.ts"
import { cover, equal, follow, ProtocolError, skeleton, tla, tlc, ToolMissing } from "../../entries/protocol.ts"
import type { Driver, EqualOptions, Finding, Limits, Protocol, Spec } from "../../entries/protocol.ts"
import { closingNotes } from "../../check/tools/protocol/spec/index.ts"
import { checkExports } from "./checkExports.ts"
import type { Command } from "./checkExports.ts"
import { threadsFor } from "./helpers.ts"
import { loadExports } from "./loadExports.ts"
import type { Exports } from "./loadExports.ts"
import type { Disagreement, ModuleFiles, Outcome, Task } from "./Task.ts"

const withSpec = async <T>({ module, ...options }: ModuleFiles, use: (spec: Spec) => Promise<T>): Promise<T> => {
  const spec = tla(module, options)
  try {
    return await use(spec)
  } finally {
    await spec.close()
  }
}

/** The flag `--nil` wins over the file's export. */
const withNil = (spec: ModuleFiles, nil: string | undefined): ModuleFiles => ({ ...spec, nil: spec.nil ?? nil })

/** Checks the twin or the driver in a file. */
const withExports = async (file: string, command: Command, check: (exports: Exports) => Promise<Finding>) => {
  const exports = await loadExports(file, command === "cover" ? "driver" : "twin")
  const notes = checkExports(file, command, exports)
  return withNotes(await check(exports), notes)
}

const findingOf = async (task: Exclude<Task, { tool: "twin" }>, limits: Limits): Promise<Finding> => {
  switch (task.tool) {
    case "explore": {
      const { file, options, workers = 1 } = task
      const threads = workers > 1 ? threadsFor(file, options, workers) : undefined
      return withExports(
        file,
        "explore",
        ({ default: twin }) => exploreWith(twin as Protocol<object>, { ...options, ...limits }, threads)
      )
    }
    case "tlc": {
      const { module, ...options } = task.spec
      return tlc(module, { ...options, ...task.options, ...limits })
    }
    case "equal":
      return withExports(task.file, "equal", ({ default: twin, nil, ...exports }) => {
        const { exact, fromSpec, hidden, refines, toSpec } = exports as EqualOptions<object>
        const options = { exact, fromSpec, hidden, refines, toSpec, ...task.options, ...limits }
        return withSpec(withNil(task.spec, nil), (spec) => equal(spec, twin as Protocol<object>, options))
      })
    case "cover":
      return withExports(task.file, "cover", ({ default: driver, nil }) => {
        const options = { ...task.options, ...limits }
        return withSpec(withNil(task.spec, nil), (spec) => cover(spec, driver as Driver<unknown>, options))
      })
    case "follow":
      return withSpec(task.spec, (spec) => follow(spec, task.file, { ...task.options, ...limits }))
  }
}

export const perform = async (task: Task, limits: Limits): Promise<Outcome | Disagreement> => {
  try {
    if (task.tool !== "twin") return { kind: "finding", finding: await findingOf(task, limits) }
    return await withSpec(task.spec, async (spec) => {
      const text = await skeleton(spec, limits)
      return { kind: "skeleton", text, notes: closingNotes(await spec.describe(), await spec.caveats?.()) }
    })
  } catch (error) {
    if (error instanceof ThreadsDisagree) return { kind: "disagreement" }
    if (error instanceof ToolMissing) return { kind: "missingTool", message: error.message }
    if (!(error instanceof ProtocolError)) return { kind: "defect", error }
    // The library does not know the file that a twin or a driver came from.
    const hasPlace = /^[^:]*\.\w+:/.test(error.message) || !("file" in task) || task.tool === "follow"
    const { finding } = error as { readonly finding?: Finding }
    return { kind: "badInput", message: hasPlace ? error.message : `${task.file}: ${error.message}`, finding }
  }
}
