/** Runs TLC on a model of the table. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import { fileURLToPath } from "node:url"
import { settled } from "../../tools/explorer/Naive.ts"
import { runTlc } from "../../tools/tlc/Tlc.ts"
import type { TlcRun } from "../../tools/tlc/Tlc.ts"
import { specDirectory } from "../table/load.ts"
import { layerOf } from "./Layer.ts"
import { hasOwnJar, projectJar } from "./projectJar.ts"
import type { Module } from "../table/Module.ts"
import { raftModel } from "../families/RaftModel.ts"
import { livenessModule } from "../families/RaftModule.ts"
import type { ModelSpec, RaftSpec } from "../table/Table.ts"

export { hasOwnJar, projectJar }

/** Writes a module and its configuration into a temporary folder of the scope, beside nothing else. */
export const writeModule = Effect.fnUntraced(function*(module: Module) {
  const files = yield* FileSystem.FileSystem
  const dir = yield* files.makeTempDirectoryScoped({ prefix: "lockstep-" })
  yield* files.writeFileString(`${dir}/${module.name}.tla`, module.tla)
  yield* files.writeFileString(`${dir}/${module.name}.cfg`, module.cfg)
  return { dir, module: module.name }
})

/**
 * TLC's own exploration of the model. `library` is the folder with the specification, by default the project's.
 * Fails as `findJar` and `runTlc` do.
 */
export const tlcModel = Effect.fnUntraced(function*(
  spec: ModelSpec,
  options: Pick<TlcRun, "workers" | "onProgress" | "stop" | "library" | "brief">
) {
  const jar = yield* projectJar
  const { dir, module } = yield* writeModule(layerOf(spec).module)
  return yield* runTlc({ library: fileURLToPath(specDirectory), ...options, jar, dir, module })
}, Effect.scoped)

/** The module that TLC checks for the liveness properties of these names. */
export const livenessModuleOf = (spec: RaftSpec, names: ReadonlyArray<string>): Module => {
  const model = raftModel(spec)
  return livenessModule(spec, settled(model, model.root), names)
}

/** TLC on progress in the model (spec/Liveness.tla): the properties of these names. Fails as `findJar` and `runTlc` do. */
export const tlcLiveness = Effect.fnUntraced(function*(
  spec: RaftSpec,
  names: ReadonlyArray<string>,
  options: Pick<TlcRun, "onProgress" | "stop" | "brief"> = {}
) {
  const jar = yield* projectJar
  const { dir, module } = yield* writeModule(livenessModuleOf(spec, names))
  return yield* runTlc({ ...options, jar, dir, module, library: fileURLToPath(specDirectory), workers: 1 })
}, Effect.scoped)
