// Goal: each emitter of docs/check/your-raft.md compiles, and writes correct lines. Method: scripted servers.
import { cpSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it } from "vitest"
import { judge } from "../../../../../check/tools/conformance/judge.ts"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../../../check/tools/support/findProgram.ts"
import { applyEdits, compile } from "../../../../support/compile.ts"
import type { Skip } from "../../../../support/compile.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const root = join(import.meta.dirname, "../../../../..")
const emitters = join(root, "check/tools/conformance/emitters")
const goManifests = ["go.mod", "go.sum"]

/** Copies a script. `manifests` come from the example adapter of the same library, which pins its version. */
const projectOf = (name: string, manifests: ReadonlyArray<string> = []): string => {
  const directory = temporaryDirectory()
  cpSync(join(import.meta.dirname, name), directory, { recursive: true })
  for (const file of manifests) cpSync(join(root, "examples/adapters", name, file), join(directory, file))
  if (name === "raft-rs") cpSync(join(emitters, "raft_rs.rs"), join(directory, "src/emitter.rs"))
  else cpSync(join(emitters, `${name}.go`), join(directory, "emitter.go"))
  return directory
}

const buildGo = (directory: string, skip?: Skip): string => {
  compile("go", directory, ["build", "-o", "run"], skip)
  return join(directory, "run")
}

const filesOf = (program: string, ...args: ReadonlyArray<string>): ReadonlyArray<string> => {
  const out = temporaryDirectory()
  execFileSync(program, args, { env: { ...process.env, CONFORM: out } })
  return readdirSync(out).toSorted().map((file) => join(out, file))
}

const expectAccepted = async (files: ReadonlyArray<string>): Promise<void> => {
  const { broken, lines, status } = await judge(files)
  expect({ broken, status }).toEqual({ broken: undefined, status: "accepted" })
  expect(lines).toBeGreaterThan(20)
  expect(readFileSync(files[0]!, "utf8")).toMatch(/"commit":[2-9]/)
}

const hasGo = findProgram(["go"]) !== undefined

describe("an emitter's run with restarts and a snapshot is accepted:", () => {
  it.skipIf(!hasGo).for(["3.6", "3.7"])("etcd's raft %s (needs go)", async (version, { skip }) => {
    await expectAccepted(filesOf(buildGo(projectOf("etcd", version === "3.7" ? goManifests : []), skip)))
  })

  it.skipIf(!hasGo)("hashicorp/raft (needs go)", async ({ skip }) => {
    const directory = projectOf("hashicorp", goManifests)
    applyEdits(directory, [["go.mod", "\tlockstep v0.0.0\n", ""]])
    await expectAccepted(filesOf(buildGo(directory, skip)))
  })

  it.skipIf(findProgram(["cargo"]) === undefined)("raft-rs (needs cargo)", async ({ skip }) => {
    const directory = projectOf("raft-rs", ["Cargo.toml", "Cargo.lock"])
    applyEdits(directory, [["Cargo.toml", "[dependencies]", '[dependencies]\ncrc32fast = "=1.5.6"']])
    compile("cargo", directory, ["build", "--quiet", "--target-dir", "target"], skip)
    await expectAccepted(filesOf(join(directory, "target/debug/adapter")))
  })
})

describe.skipIf(!hasGo)("the lab emitter (needs go)", () => {
  let program = ""
  beforeAll(() => {
    const directory = projectOf("lab")
    applyEdits(directory, [["emitter.go", "\npackage raft\n", "\npackage main\n"]])
    program = buildGo(directory)
  })

  it("writes an accepted run that commits entries", () => expectAccepted(filesOf(program, "agreement")))

  it("writes a file per test, keeps a lost vote, and drops the lines of a server that has crashed", async () => {
    const files = filesOf(program, "goroutines")
    expect(files).toEqual([expect.stringContaining("TestLostVote-"), expect.stringContaining("TestRestart-")])
    expect(await judge([files[0]!])).toMatchObject({ status: "rejected", broken: { look: { line: 9 } } })
    expect(await judge([files[1]!])).toMatchObject({ status: "accepted" })
  })

  it("appends the lines of all processes of a test to one file, and marks restarts", () => {
    const linesOf = (file: string): ReadonlyArray<string> =>
      readFileSync(file, "utf8").trim().split(/\s+/).map((text) => {
        const { node, restart, term } = JSON.parse(text) as { node: number; restart?: true; term: number }
        return `${node}:${term}${restart ? " restart" : ""}`
      })
    const lines = ["0:0", "0:1", "1:0", "1:1", "2:0", "2:1", "0:1 restart", "0:1 restart"]
    expect(filesOf(program, "processes").map(linesOf)).toEqual([lines, lines])
  })
})
