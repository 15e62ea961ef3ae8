// Goal: the libraries work with each supported major version of fast-check. Method: one project for each version
// installs the packed tarball, and compiles and runs the programs in `fastCheck` and the manual's simulation.
import { cpSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import packageJson from "../../package.json" with { type: "json" }
import { blocksOf } from "../docs/Page.ts"
import { clone, folder, output, project, run } from "./Project.ts"

const here = folder()
const tools = join(import.meta.dirname, "../../node_modules")
const programs: ReadonlyArray<string> = ["property.ts", "simulate.ts", "executions.ts"]

beforeAll(() => void output(clone(join(here, "clone")), "npm", "pack", "--pack-destination", here))
afterAll(() => rmSync(here, { recursive: true }))

describe.each(["4", "5"])("with fast-check %s", (major) => {
  const user = join(here, major)

  beforeAll(() => {
    project(user, "--omit=optional", `fast-check@${major}`, join(here, `lockstep-${packageJson.version}.tgz`))
    cpSync(join(import.meta.dirname, "fastCheck"), user, { recursive: true })
    cpSync(join(user, "node_modules/lockstep/examples/protocols/lease/twin.ts"), join(user, "twin.ts"))
  })

  test("the project has only that version", () => {
    const copies: ReadonlyArray<{ version: string }> = JSON.parse(output(user, "npm", "query", "#fast-check"))
    expect(copies.map(({ version }) => version.split(".")[0])).toEqual([major])
  })

  test.for(programs)("%s passes", (program) => {
    expect(run(user, process.execPath, program)).toEqual({ status: 0, stdout: "", stderr: "" })
  })

  test("the programs and the declarations that they use are well typed", () => {
    const options = ["--ignoreConfig", "--noEmit", "--strict", "--module", "nodenext", "--allowImportingTsExtensions"]
    const nodeTypes = ["--types", "node", "--typeRoots", join(tools, "@types")]
    expect(output(user, join(tools, ".bin/tsc"), ...options, ...nodeTypes, ...programs)).toBe("")
  })

  test("the manual's simulation prints what the manual shows", () => {
    const blocks = blocksOf("docs/run/state-machine.md")
    for (const name of ["seats.ts", "check.ts"])
      writeFileSync(join(user, name), blocks.find(({ info }) => info === name)!.text)
    const shown = blocks.find(({ text }) => text.includes("oneSeatEach is violated"))!.text
    expect(run(user, process.execPath, "check.ts")).toEqual({ status: 1, stdout: shown, stderr: "" })
  })
})
