// Goal: `verify --model` is right wherever the model lies, and whichever copy of the library it names.
// Method: run the bundled command, to which the sources are another copy, in directories outside the checkout.
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { derivedModels, moduleOf, overdraft, prepare, programs } from "./ownModels.ts"
import type { OwnModel } from "./ownModels.ts"

const otherCopy = new URL("../../entries/linearizability.ts", import.meta.url).href

const expectResult = (own: OwnModel, file?: string, source?: string, cwd: string = temporaryDirectory()): void => {
  const args = [main(), ...prepare(cwd, own, file, source)]
  const { status, stderr, stdout } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" })
  expect(status, stdout + stderr).toBe(own.status)
  expect((stdout + stderr).replaceAll(/\s+/g, " ")).toContain(own.says ?? "")
  if (status !== 2) expect(stderr).toBe("")
}

test.for([...derivedModels, ...programs])("outside of a project: $name", (own) => expectResult(own))

test.for(derivedModels)("derived from another copy: $name", (own) => {
  expectResult(own, "model.mjs", moduleOf(own.model, otherCopy))
})

const required = `const { sequential } = require("lockstep/linearizability")\n`

test.for([
  ["model.ts", moduleOf(overdraft.model.replace("balance, n", "balance: number, n: number"))],
  ["model.mts", moduleOf(overdraft.model)],
  ["model.js", moduleOf(overdraft.model)],
  ["model.js", `${required}module.exports = ${overdraft.model}`],
  ["model.cjs", `${required}exports.model = ${overdraft.model}`],
  ["model.cjs", `${required}module.exports = { version: 1, model: ${overdraft.model} }`]
])("a model needs no package.json: %s, case %#", ([file, source]) => expectResult(overdraft, file, source))

test("a model does not get the version that its project has installed", () => {
  const project = temporaryDirectory()
  const installed = join(project, "node_modules/lockstep")
  mkdirSync(installed, { recursive: true })
  writeFileSync(join(installed, "package.json"), JSON.stringify({ exports: { "./*": "./all.js" } }))
  writeFileSync(join(installed, "all.js"), `throw new Error("the project's version")`)
  expectResult(overdraft, undefined, undefined, project)
  const refused = { ...overdraft, status: 2, says: "the project's version" }
  expectResult(refused, "other.mjs", `import "lockstep/transactions"`, project)
})

test("a module in a CommonJS project is refused with the remedy", () => {
  const project = temporaryDirectory()
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "commonjs" }))
  const args = [main(), ...prepare(project, overdraft, "model.ts")]
  expect(spawnSync(process.execPath, args, { cwd: project, encoding: "utf8" }))
    .toMatchObject({ status: 2, stderr: expect.stringContaining("name the file .mts or .mjs") })
})

test.for(["lockstep/linearizability", otherCopy])("a large history with threads keeps a model of %s", (library) => {
  const history = Array.from(
    { length: 200_000 },
    (_, n) =>
      JSON.stringify({
        op: "add",
        key: `${n % 100}`,
        value: 1,
        output: 101 + Math.floor(n / 100),
        call: 2 * n,
        return: 2 * n + 1
      })
  ).join("\n")
  const own = { name: "", model: "{ ...counter, init: 100 }", history, flags: ["--threads", "2"], status: 0 }
  expectResult(own, "model.mjs", moduleOf(own.model, library))
})
