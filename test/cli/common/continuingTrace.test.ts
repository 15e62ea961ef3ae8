import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { continuingTrace } from "../../../cli/common/continuingTrace.ts"
import { servedSettings } from "../../../src/shell/ClusterFile.ts"
import type { ClusterFile } from "../../../src/shell/ClusterFile.ts"
import { temporaryDirectory } from "../../support/temporary.ts"

const released = `{"maxBatchBytes":1000000,"maxInflight":4096,"maxUncommittedBytes":64000000,"chunkSize":16,`
  + `"preVote":true,"checkQuorum":true}`
const current = JSON.stringify(servedSettings)

test.each([["t.ndjson", undefined], ["t.1.ndjson", {}]])("a server keeps the settings of %s", async (name, sharing) => {
  const directory = temporaryDirectory()
  const file = { configuration: { settings: servedSettings }, sharing } as ClusterFile
  const chosen = continuingTrace(file, join(directory, "t.ndjson")).pipe(
    Effect.map(({ configuration }) => JSON.stringify(configuration.settings)),
    Effect.provide(Logger.layer([]))
  )
  expect(await Effect.runPromise(chosen)).toBe(current)
  for (const settings of [released, current]) {
    writeFileSync(join(directory, name), `{"format":"lockstep-trace","settings":${settings}}\n`)
    expect(await Effect.runPromise(chosen)).toBe(settings)
  }
})
