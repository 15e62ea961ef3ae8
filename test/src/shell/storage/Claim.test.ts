// Goal: a new data directory survives a power cut, which needs an fsync of its parent. Method: record the real calls.
import * as Effect from "effect/Effect"
import { join } from "node:path"
import { expect, test } from "vitest"
import { claim } from "../../../../src/shell/storage/Claim.ts"
import { recordDirectorySyncs } from "../../../support/directorySyncs.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

test("the parent of each new directory is synced", async () => {
  const root = temporaryDirectory()
  const calls = recordDirectorySyncs()
  await Effect.runPromise(Effect.scoped(claim(join(root, "data", "s1"), () => false)))
  expect(calls).toEqual([`fsync ${join(root, "data")}`, `fsync ${root}`])
})
