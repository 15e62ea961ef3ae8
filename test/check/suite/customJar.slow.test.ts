// Goal: a user's own jar runs, without our classes, and pins nothing. Method: a jar that differs by one more file.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { copyFileSync, readFileSync, writeFileSync } from "node:fs"
import { join, relative } from "node:path"
import { beforeAll, describe, expect, test, vi } from "vitest"
import type { SuiteOptions } from "../../../check/suite/rows/Options.ts"
import { modelRow } from "../../../check/suite/rows/models.ts"
import { compareModel } from "../../../check/models/compare/checkModel.ts"
import { loadModels, pinsFile } from "../../../check/models/table/load.ts"
import { tlcModel } from "../../../check/models/compare/TlcModel.ts"
import { spawnSync } from "../../../check/tools/support/childProcess.ts"
import { findJar } from "../../../check/tools/tlc/Jar.ts"
import { temporaryDirectory } from "../../support/temporary.ts"
import { mutatedSpec, swapTwoActions } from "../models/mutatedSpec.ts"

const root = join(import.meta.dirname, "../../..")
const dir = temporaryDirectory()
const jar = join(dir, "tla2tools.jar")
const spec = loadModels().find(({ name }) => name === "one-server")!

const run = <A, E>(effect: Effect.Effect<A, E, NodeServices.NodeServices>): Promise<A> =>
  Effect.runPromise(Effect.provide(effect, NodeServices.layer))

describe.skipIf(spawnSync("jar", ["--version"]).status !== 0)("With $TLA2TOOLS_JAR (needs a JDK)", () => {
  beforeAll(async () => {
    copyFileSync(await run(findJar({ ...process.env, TLA2TOOLS_JAR: undefined })), jar)
    writeFileSync(join(dir, "NOTICE.txt"), "another build")
    expect(spawnSync("jar", ["-uf", jar, "NOTICE.txt"], { cwd: dir }).status).toBe(0)
    vi.stubEnv("TLA2TOOLS_JAR", relative(process.cwd(), jar))
    return () => void vi.unstubAllEnvs()
  })

  test("TLC runs without Memo.java, which would print the numbers of values", async () => {
    const found = await run(tlcModel(spec, { workers: 1, brief: true }))
    expect(found).toMatchObject({ outcome: "ok", distinct: spec.pinned!.distinct })
    expect(found.printed.filter((line) => line.startsWith("#"))).toEqual([])
  })

  test("states and edges are compared", async () => {
    const { differences } = await run(compareModel(spec, true, { library: mutatedSpec(dir, swapTwoActions) }))
    expect(differences).toMatchObject([{ what: expect.stringContaining("TimeoutAction_s1") }])
  })

  test("check compares a model", async () => {
    const options = { deep: true, onProgress: () => {}, signal: new AbortController().signal }
    const row = modelRow(spec, options as unknown as SuiteOptions)
    expect(await run(row.run)).toMatchObject({ status: "ran", found: expect.stringContaining("states and edges") })
  })

  test("equal --pin is refused", () => {
    const before = readFileSync(pinsFile, "utf8")
    const command = [join(root, "cli/main.ts"), "equal", spec.name, "--pin"]
    const { status, stderr } = spawnSync(process.execPath, command, { encoding: "utf8" })
    expect([status, stderr]).toEqual([2, expect.stringContaining("unset TLA2TOOLS_JAR")])
    expect(readFileSync(pinsFile, "utf8")).toBe(before)
  })
})
