// Goal: the models compare the guards against late replies, and every reply to a chunk. Method: one mistake at a time in
// the specification of a copy of the project.
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { hasJava } from "../../../support/hasJava.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const root = join(import.meta.dirname, "../../../..")

test.skipIf(!hasJava).for([
  ["late-votes", "spec/Election.tla", 'm.term < s0.currentTerm \\/ s0.role # "candidate"', 's0.role # "candidate"'],
  ["late-replies", "spec/Replication.tla", 'm.term < s0.currentTerm \\/ s0.role # "leader"', 's0.role # "leader"'],
  ["shards-replies", "spec/Group.tla", "inquiry.done /\\ g.config.num < inquiry.num", "FALSE"],
  ["shards-replies", "spec/Group.tla", "copy |-> here.copy", "copy |-> 77"],
  ["shards-replies", "spec/Group.tla", "offset |-> here.pieces", "offset |-> 77"]
])("%s is not equal if %s lacks %s (needs Java)", ([model, file, from, to]) => {
  const copy = temporaryDirectory()
  for (const path of ["check", "cli", "entries", "spec", "src", "package.json"]) {
    cpSync(join(root, path), join(copy, path), { recursive: true })
  }
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"))
  writeFileSync(join(copy, file), readFileSync(join(root, file), "utf8").replace(from, to))
  expect(spawnSync(process.execPath, [join(copy, "cli/main.ts"), "equal", model, "--edges"], { encoding: "utf8" }))
    .toMatchObject({ status: 1, stdout: expect.stringContaining("NOT EQUAL") })
})
