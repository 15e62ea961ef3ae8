// Goal: the data of older versions opens completely, as that of the default group. Method: directories that they wrote:
// `format-4/file` after a kill (without the zeros after its frames), and `format-4/sqlite` after a clean shutdown.
import * as Effect from "effect/Effect"
import { cpSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import { valueOf } from "../../../../src/kv/Map.ts"
import { entryAt, lastIndex } from "../../../../src/raft/Server.ts"
import { layerData } from "../../../../src/shell/startup/DataDirectory.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

test.each(["file", "sqlite"] as const)("a data directory of format 4 opens with all its keys: %s", async (storage) => {
  const folder = temporaryDirectory()
  cpSync(join(import.meta.dirname, "format-4", storage), folder, { recursive: true })

  const { log, snapshot } = (await Effect.runPromise(
    Storage.use(({ load }) => load).pipe(Effect.provide(layerData({ cluster: "old", id: "s1", folder, storage })))
  ))!
  expect(snapshot).not.toBeNull()
  let state = mapMachine.fromPieces(snapshot!.data)
  for (let n = log.lastIncludedIndex + 1; n <= lastIndex(log); n++)
    ({ state } = mapMachine.apply(state, n, entryAt(log, n)))

  const expected = new Map(Array.from({ length: 20 }, (_, n) => [`k${n}`, `value ${n + 20}`]))
  expected.set("text", "é中\0").set("empty", "").set("log", "ab").delete("k3")
  // Keys and values are bytes inside.
  const bytes = (text: string) => Buffer.from(text).toString("latin1")
  for (const [key, value] of expected) expect(valueOf(state.data, key)).toBe(bytes(value))
  expect(state.data.size).toBe(expected.size)
})
