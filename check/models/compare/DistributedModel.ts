/** The server side of a model check in TLC's distributed mode. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import type { Address } from "../../../src/wire/Address.ts"
import { saveModel } from "./ExportModel.ts"
import type { ModelSpec } from "../table/Table.ts"
import { projectJar } from "./TlcModel.ts"
import { serveTlc } from "../../tools/tlc/distributed/Serve.ts"
import type { News } from "../../tools/tlc/distributed/Serve.ts"
import type { TlcRun } from "../../tools/tlc/Tlc.ts"

/** Waits for workers at the address and distributes the search among them. Fails as `findJar` and `serveTlc` do. */
export const serveModel = Effect.fnUntraced(function*(
  spec: ModelSpec,
  listen: Address,
  { onNews, ...options }: Pick<TlcRun, "onProgress" | "stop"> & { readonly onNews: (news: News) => void }
) {
  const jar = yield* projectJar
  const files = yield* FileSystem.FileSystem
  const dir = yield* files.makeTempDirectoryScoped({ prefix: "lockstep-" })
  return yield* serveTlc({ ...options, jar, dir, module: yield* saveModel(spec, dir) }, listen, onNews)
}, Effect.scoped)
