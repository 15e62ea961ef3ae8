// Goal: a command treats a user's files alike, however Lockstep is installed. Method: run each command that loads such
// a file from the clone, from the user's project and from elsewhere, and compare the outputs.
// package.slow.test.ts builds and installs the package for these tests.
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { describe, expect, test } from "vitest"
import { findProgram } from "../../check/tools/support/findProgram.ts"
import packageJson from "../../package.json" with { type: "json" }
import { derivedModels, moduleOf, overdraft, prepare, programs } from "../cli/ownModels.ts"
import { blocksOf, commandLines, root } from "../docs/Page.ts"
import { hasJava } from "../support/hasJava.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { output, run } from "./Project.ts"
import type { Ended } from "./Project.ts"

interface Installed {
  /** A project that has installed the tarball. */
  readonly project: string
  readonly tarball: string
}

/** Writes the user's files into a directory, and returns the arguments of `lockstep`. */
type Setup = (directory: string) => ReadonlyArray<string>

const withoutTimes = (text: string): string => text.replaceAll(/\b\d[\d,.]* (m?s|states\/s)\b/g, "TIME")

const example = (name: string, line: string): Setup => (directory) => {
  cpSync(join(root, "examples", name), directory, { recursive: true })
  return line.split(" ")
}

export const describeUserFiles = (installed: () => Installed): void => {
  const packageFile = (path: string): string => join(installed().project, "node_modules/lockstep", path)

  /** The result of the command, which must be the same in all three ways. */
  const threeWays = (setup: Setup): Ended => {
    const [clone, inProject, elsewhere] = [
      [join(root, "cli/main.ts"), temporaryDirectory()],
      [packageFile(packageJson.bin.lockstep), temporaryDirectory("files-", installed().project)],
      [packageFile(packageJson.bin.lockstep), temporaryDirectory()]
    ].map(([main, directory]): Ended => {
      const { status, stderr, stdout } = run(directory, process.execPath, main, ...setup(directory))
      // A later run of vitest in the project would collect the tests of a copied example.
      rmSync(directory, { recursive: true })
      const comparable = (text: string): string => withoutTimes(text).replaceAll(directory, "DIRECTORY")
      // Progress depends on the machine's speed.
      return { status, stdout: comparable(stdout), stderr: status === 2 ? comparable(stderr) : "" }
    })
    expect({ inProject, elsewhere }).toEqual({ inProject: clone, elsewhere: clone })
    return clone
  }

  describe("the clone, the project's package and a package elsewhere agree", () => {
    test.for([...derivedModels, ...programs])("verify: $name", (own) => {
      expect(threeWays((directory) => prepare(directory, own)).status).toBe(own.status)
    })

    test.for(derivedModels)("verify, with the package's library by its path: $name", (own) => {
      const source = moduleOf(own.model, pathToFileURL(packageFile("dist/entries/linearizability.js")).href)
      expect(threeWays((directory) => prepare(directory, own, "model.mjs", source)).status).toBe(own.status)
    })

    test.for([
      ["model.ts", moduleOf(overdraft.model)],
      ["model.cjs", `const { sequential } = require("lockstep/linearizability")\nexports.model = ${overdraft.model}`]
    ])("verify: %s", ([file, source]) => {
      expect(threeWays((directory) => prepare(directory, overdraft, file, source)).status).toBe(1)
    })

    test.for([["explore twin.ts", 0], ["explore buggy.ts", 1]] as const)("%s", ([line, status]) => {
      expect(threeWays(example("protocols/two-phase-commit", `${line} --workers 1 --timeout 300`)).status).toBe(status)
    })

    test.skipIf(!hasJava).for(
      [
        ["two-phase-commit", "tlc TwoPhaseCommit.tla --workers 1", 0],
        ["two-phase-commit", "equal TwoPhaseCommit.tla buggy.ts", 1],
        ["lease", "cover Lease.tla driver.ts", 0],
        ["lease", "follow Lease.tla stale-write.ndjson --unlogged Expire", 1]
      ] as const
    )("%s: %s (needs Java)", ([name, line, status]) => {
      expect(threeWays(example(`protocols/${name}`, line)).status).toBe(status)
    })

    test("drive", () => {
      const { status, stdout } = threeWays((directory) => {
        output(directory, process.execPath, packageFile(packageJson.bin.lockstep), "drive", "--starter", "raft")
        return ["drive", "raft"]
      })
      expect({ status, stdout }).toEqual({ status: 1, stdout: expect.stringContaining("INCOMPLETE") })
    })

    // A run of real processes has no repeatable output, so this target is loaded and refused.
    test("nemesis", () => {
      const { stderr } = threeWays((directory) => {
        writeFileSync(join(directory, "target.ts"), `export const target: object = { name: "mine" }`)
        return ["nemesis", "--target", "./target.ts"]
      })
      expect(stderr).toContain("no target: expected a default export")
    })
  })

  const hasLanguages = ["go", "python3"].every((name) => findProgram([name]) !== undefined)

  test.skipIf(!hasLanguages)("any-language.md works in a directory with only the tarball (needs Go and Python)", () => {
    const directory = temporaryDirectory()
    cpSync(installed().tarball, join(directory, `lockstep-${packageJson.version}.tgz`))
    const verify = "node lockstep/dist/cli/main.js verify --model ./seats.mjs history.jsonl"
    const blocks = blocksOf("docs/check/any-language.md")
    for (const { info, text } of blocks) if (info !== "project") writeFileSync(join(directory, info), text)
    for (const { command, status } of blocks.filter(({ info }) => info === "project").flatMap(commandLines)) {
      const ended = run(directory, "sh", "-c", command)
      expect(ended.status, `${command}\n${ended.stderr}`).toBe(status)
      if (command.endsWith("> history.jsonl"))
        expect(output(directory, "sh", "-c", verify)).toMatch(/^ok .* 200 operations, 50 keys/)
    }
    expect(existsSync(join(directory, "report.html"))).toBe(true)
  })

  test("the unpacked tarball verifies each kind of history without its dependencies", () => {
    const directory = join(temporaryDirectory(), "unpacked")
    mkdirSync(directory)
    output(directory, "tar", "-xzf", installed().tarball, "--strip-components", "1")
    const verify = (...args: ReadonlyArray<string>): Ended =>
      run(directory, process.execPath, packageJson.bin.lockstep, ...args)
    for (const path of [
      "dist/check/runs/histories/etcd/serializable-reads.jsonl",
      "examples/transactions/write-skew.edn",
      "examples/workloads/bank.edn"
    ])
      expect(verify("verify", "--html", "page.html", path), path).toMatchObject({ status: 1, stderr: "" })
    expect(verify(...prepare(directory, overdraft))).toMatchObject({ status: 1, stderr: "" })
    expect(JSON.parse(verify("verify", "--json", "--unknown").stdout)).toMatchObject({ exitCode: 2 })
  })
}
