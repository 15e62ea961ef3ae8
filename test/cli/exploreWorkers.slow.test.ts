// Goal: `explore FILE --workers` gives the result of one thread, with real threads whose tables of values differ.
import { writeFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../support/temporary.ts"

/** The search waits until the helper calls `release`, so the test does not depend on their speeds. */
const explored = (inHelper: string) => {
  const cwd = temporaryDirectory()
  writeFileSync(
    join(cwd, "twin.mjs"),
    `import { existsSync, writeFileSync } from "node:fs"
    import { workerData } from "node:worker_threads"
    import { same } from "lockstep/protocol"
    const isHelper = workerData.jobs !== undefined
    const release = () => writeFileSync("released", "")
    if (isHelper) same(["z", "y", new Set([0.5]), { b: 1 }])
    const Step = (s) => {
      if (isHelper) { ${inHelper} }
      else if (s.id === 100) while (!existsSync("released"));
      return s.id >= 0 && { id: -1, data: new Map([[[s.id % 50], { a: new Set(["y", "z", 0.5, 1n]), b: s.data }]]) }
    }
    export default {
      init: Array.from({ length: 5000 }, (_, id) => ({ id, data: [null, "y"] })),
      actions: { Step },
      always: { Any: () => true }
    }`
  )
  const args = [resolve("cli/main.ts"), "explore", "twin.mjs", "--workers", "2"]
  const { status, stdout } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" })
  expect([status, stdout.split("\n")[0]]).toEqual([0, "holds: Any (5,050 states, 10,000 generated)"])
  return stdout
}

test("values of every kind travel between the threads", () => {
  expect(explored("if (s.id === 4400) release()")).toMatch(/further threads expanded [1-9]/)
})

test.each(["process.exit(7)", "for (;;);"])("the search ends although a helper runs %s", (code) => {
  expect(explored(`release(); ${code}`)).toContain("further threads expanded 0 states")
})
