// Goal: the lab emitter compiles in any solution, and writes one correct file per test. Method: scripted servers.
import { execFileSync } from "node:child_process"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { findProgram } from "../../../../../check/tools/support/findProgram.ts"
import { judge } from "../../../../../check/tools/conformance/judge.ts"
import { build } from "../../../../../check/runs/conformance/campaign/build.ts"

describe.skipIf(findProgram(["go"]) === undefined)("the lab emitter (needs go)", () => {
  let directory = ""
  let program = ""
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "lockstep-lab-"))
    program = build("lab-skeletons", directory)
  }, 600_000)
  afterAll(() => rmSync(directory, { recursive: true }))

  const filesOf = (skeleton: string): ReadonlyArray<string> => {
    const out = join(directory, skeleton)
    execFileSync(program, [skeleton], { env: { ...process.env, CONFORM: out } })
    return readdirSync(out).toSorted().map((file) => join(out, file))
  }

  it("writes a file per test, keeps a lost vote, and drops the lines of a server that has crashed", async () => {
    const files = filesOf("goroutines")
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
    expect(filesOf("processes").map(linesOf)).toEqual([lines, lines])
  })
})
