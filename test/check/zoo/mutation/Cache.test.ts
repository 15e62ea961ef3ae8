// Goal: a damaged entry of the cache is computed again, and never taken for a result.
import * as Schema from "effect/Schema"
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { Cache } from "../../../../check/zoo/mutation/Cache.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const Entry = Schema.Struct({ tests: Schema.Number })

test.for(["", `{"tes`, "null", `{"tests":"1"}`])("the entry %j counts as absent, and can be replaced", (text) => {
  const directory = temporaryDirectory()
  writeFileSync(join(directory, "key"), text)
  const cache = new Cache(directory)
  expect(cache.get("key", Entry)).toBeUndefined()
  cache.set("key", { tests: 1 })
  expect(cache.get("key", Entry)).toEqual({ tests: 1 })
})
