// Goal: one command renews exactly the stale pins. Method: run it in a copy of the project with three small models.
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, test } from "vitest"
import { loadPins, modelsFile, modelsIn, pinsIn } from "../../check/models/table/load.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { hasJava } from "../support/hasJava.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const root = join(import.meta.dirname, "../..")
const equal = (project: string, ...args: Array<string>) =>
  spawnSync(process.execPath, [join(project, "cli/main.ts"), "equal", ...args], { encoding: "utf8" })

test.each([
  [[], "Missing required argument: model"],
  [["--stale", "--servers", "2"], "--servers applies only to a comparison without --stale"]
])("equal %j is refused", (args, reason) => {
  expect(equal(root, ...args)).toMatchObject({ status: 2, stderr: expect.stringContaining(reason) })
})

describe.skipIf(!hasJava)("equal --stale (needs Java)", () => {
  let copy: string
  const table = modelsIn(readFileSync(modelsFile, "utf8"))
  const { conflict, "lost-batch": lostBatch, "one-server": oneServer } = loadPins()
  const write = (file: string, value: unknown) => writeFileSync(join(copy, "spec", file), JSON.stringify(value))
  const read = (file: string) => readFileSync(join(copy, "spec", file), "utf8")

  beforeAll(() => {
    copy = temporaryDirectory()
    for (const path of ["check", "cli", "entries", "spec", "src", "package.json"]) {
      cpSync(join(root, path), join(copy, path), { recursive: true })
    }
    symlinkSync(join(root, "node_modules"), join(copy, "node_modules"))
  })

  test("with --pin, stale inputs and a stale graph are renewed, and the other pins stay", () => {
    // The model called deleted is not in the table.
    write("models.json", table.filter(({ name }) => name === "one-server" || name === "lost-batch"))
    write("pins.json", {
      "deleted": conflict,
      "one-server": { ...oneServer, liveness: { distinct: 1, reads: "0" } },
      "lost-batch": { ...lostBatch, safety: { ...lostBatch!.safety, graph: "0" } }
    })
    const before = read("models.json")
    const { status, stderr, stdout } = equal(copy, "--stale", "--pin", "--json")
    expect(status, stderr).toBe(0)
    expect(stderr).toContain("1 of 1  one-server, liveness: holds, pinned")
    expect(JSON.parse(stdout).rows).toMatchObject([
      { section: "progress", check: "one-server", renewed: true },
      { section: "models", check: "lost-batch", renewed: true }
    ])
    const safety = { ...lostBatch!.safety, seconds: expect.any(Number), date: expect.any(String) }
    expect(pinsIn(read("pins.json"))).toEqual({ "one-server": oneServer, "lost-batch": { ...lostBatch, safety } })
    expect(read("models.json")).toBe(before)
  }, 300_000)

  test("without a stale pin, the result speaks only of the models", () => {
    write("models.json", table.filter(({ name }) => name === "one-server"))
    write("pins.json", { "one-server": oneServer })
    expect(equal(copy, "--stale")).toMatchObject({ status: 0, stdout: "the checked models have no stale pin\n" })
  })

  test("without --pin, nothing is written", () => {
    write("models.json", table.filter(({ name }) => name === "one-server"))
    write("pins.json", { "one-server": { liveness: oneServer!.liveness } })
    const before = read("pins.json")
    expect(equal(copy, "--stale")).toMatchObject({ status: 0, stdout: expect.stringContaining("1 of 1 checks hold") })
    expect(read("pins.json")).toBe(before)
  }, 300_000)
})
