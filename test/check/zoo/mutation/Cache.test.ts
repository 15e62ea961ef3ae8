// Goal: a damaged entry of the cache is computed again, and never taken for a result.
import * as Schema from "effect/Schema"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { Cache } from "../../../../check/zoo/mutation/Cache.ts"

const Entry = Schema.Struct({ tests: Schema.Number })

test.for(["", `{"tes`, "null", `{"tests":"1"}`])("the entry %j counts as absent, and can be replaced", (text) => {
  const directory = mkdtempSync(join(tmpdir(), "lockstep-cache-"))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, "key"), text)
  const cache = new Cache(directory)
  expect(cache.get("key", Entry)).toBeUndefined()
  cache.set("key", { tests: 1 })
  expect(cache.get("key", Entry)).toEqual({ tests: 1 })
})
