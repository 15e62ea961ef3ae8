// Goal: a run has one seed, no silent skip and no leftover directory. Method: runs of Vitest on a small project.
import * as fc from "fast-check"
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { Random } from "../../check/tools/support/Random.ts"
import { runDetailsOf } from "../../check/tools/support/fastCheck.ts"
import { long } from "./long.ts"
import { seed } from "./seed.ts"
import { temporaryDirectory } from "./temporary.ts"

const pathOf = (name: string): string => join(import.meta.dirname, name)

const config = `import { Summary } from ${JSON.stringify(pathOf("summary.ts"))}
export default { test: { globals: true, tags: [{ name: "long" }], reporters: [new Summary()], setupFiles: ${
  JSON.stringify(pathOf("setup.ts"))
} } }`

const run = (name: string, text: string, variables: Readonly<Record<string, string>>, ...flags) => {
  const cwd = temporaryDirectory()
  mkdirSync(join(cwd, "toy"))
  writeFileSync(join(cwd, "vitest.config.mjs"), config)
  writeFileSync(join(cwd, "toy", name), text)
  const args = [pathOf("../../node_modules/vitest/vitest.mjs"), "run", ...flags]
  return { cwd, ...spawnSync(process.execPath, args, { cwd, encoding: "utf8", env: { ...process.env, ...variables } }) }
}

test("properties and Math.random start from the seed", async () => {
  expect(Math.random()).toBe(new Random(seed).fraction())
  expect((await runDetailsOf(fc.property(fc.nat(), () => true))).seed).toBe(seed)
})

test.each([["", 0], ["1", 1]])("with LOCKSTEP_STRICT=%j, skips are named and the exit code is %i", (strict, code) => {
  const text = `describe.skip("a", () => test("b", () => {})); test("c", ({ skip }) => skip("no tool")); test.todo("d")`
  const { status, stdout } = run("x.test.ts", text, { LOCKSTEP_STRICT: strict })
  expect(stdout).toContain("toy/x.test.ts > a > b\n  toy/x.test.ts > c: no tool\n  toy/x.test.ts > d\n")
  expect(status).toBe(code)
})

test("a strict run allows a listed skip, takes the given seed and removes its directories", () => {
  const text = `import { writeFileSync } from "node:fs"
    import { temporaryDirectory } from ${JSON.stringify(pathOf("temporary.ts"))}
    test.skip("a", () => {})
    test("b", () => writeFileSync("seen", JSON.stringify([Math.random(), temporaryDirectory()])))`
  const { cwd, status, stdout } = run("publicHistories.slow.test.ts", text, {
    LOCKSTEP_STRICT: "1",
    LOCKSTEP_SEED: "7"
  })
  expect(stdout).toMatch(/^Slowest files:\n.* > a: these histories are not in the repository\nLOCKSTEP_SEED=7\n/s)
  const [number, directory] = JSON.parse(readFileSync(join(cwd, "seen"), "utf8"))
  expect([status, number, existsSync(directory)]).toEqual([0, new Random(7).fraction(), false])
})

test.each([["!long", "b"], ["long", "d"]])("the filter %s names only its own skip, %s", long, (filter, skipped) => {
  const text = `test("a", () => {}); test.skip("b", () => {})
    test("c", { tags: "long" }, () => {}); test.skip("d", { tags: "long" }, () => {})`
  const { stdout } = run("x.test.ts", text, { LOCKSTEP_STRICT: "1" }, "--tagsFilter", filter)
  expect(stdout.match(/x\.test\.ts > \w/g)).toEqual([`x.test.ts > ${skipped}`])
})
