/** Exports a model as standalone files for TLC, an editor or the TLA+ Toolbox. */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Runtime from "effect/Runtime"
import { join } from "node:path"
import type { Module } from "../table/Module.ts"
import { editableModule } from "./editableModule.ts"
import { layerOf } from "./Layer.ts"
import type { ModelSpec } from "../table/Table.ts"
import { modulesOf } from "../table/TlcInputs.ts"

/** A module's name for a model's: `kv-retry` is MCKvRetry. (The Toolbox has modules called MC of its own.) */
const moduleName = (model: string): string =>
  `MC${model.split("-").map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join("")}`

/** What the files are, and how they are used, for whoever finds them. */
const headOf = (spec: ModelSpec, name: string, { cfg }: Module): string => {
  const specification = /^SPECIFICATION (\w+)$/m.exec(cfg)![1]!
  return `(* Model ${spec.name} of Lockstep, with all modules that it extends:
   ${spec.about}.

   ${name}.cfg lists what is checked. You may edit its constants, except
   those marked as fixed. This module has the other bounds, among them how often
   each event may happen (\`left\` or MCBudgets). In this directory, run:
     java -cp tla2tools.jar tlc2.TLC -config ${name}.cfg ${name}.tla
   Editors with TLC run ${name}.tla with the configuration beside it. In the
   TLA+ Toolbox, open ${name}.tla and make a model with the temporal formula
   ${specification}, without deadlock; its constants, invariants and properties are
   those of ${name}.cfg (Nil is a model value). *)
`
}

/** The files' texts by name: the module and its configuration first. */
export const filesOf = (spec: ModelSpec): ReadonlyMap<string, string> => {
  const module = editableModule(spec, layerOf(spec).module)
  const name = moduleName(spec.name)
  const [first, ...rest] = module.tla.split("\n").filter((line) => !line.startsWith(`\\* Model ${spec.name}: `))
  return new Map([
    [`${name}.tla`, [first!.replace(module.name, name), headOf(spec, name, module) + rest.join("\n")].join("\n")],
    [`${name}.cfg`, `\\* Model ${spec.name} of Lockstep: what TLC is told about ${name}.tla.\n${module.cfg}`],
    ...[...modulesOf(module)].map(([extended, text]) => [`${extended}.tla`, text] as const)
  ])
}

/** Another file has such a name already: whoever wrote it may want to keep it. */
export class ConflictingFile extends Data.TaggedError("FileInTheWay")<{ readonly message: string }> {
  override readonly [Runtime.errorExitCode] = 2
}

/**
 * Writes a model's files into a directory, creating it if needed, and returns the module's name. Several models can
 * share a directory. File system errors propagate. Nothing is written if an existing file would change.
 */
export const saveModel = Effect.fnUntraced(function*(spec: ModelSpec, dir: string) {
  const files = yield* FileSystem.FileSystem
  yield* files.makeDirectory(dir, { recursive: true })
  const texts = [...filesOf(spec)].map(([name, text]) => ({ path: join(dir, name), text }))
  for (const { path, text } of texts) {
    if ((yield* files.exists(path)) && (yield* files.readFileString(path)) !== text) {
      return yield* new ConflictingFile({
        message: `${path} already exists with different content: choose another directory, or remove the file`
      })
    }
  }
  for (const { path, text } of texts) yield* files.writeFileString(path, text)
  return moduleName(spec.name)
})
