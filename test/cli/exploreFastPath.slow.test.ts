// Goal: the fast path of `explore` takes only arguments that mean the same to the full command line.
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { taskOf } from "../../cli/exploreFastPath.ts"

test("the fast path turns its flags into the task's options", () => {
  const options = { audit: "full", deadlock: true, fingerprints: false }
  expect(taskOf(["--audit", "full", "a.ts", "--deadlock", "--json"]))
    .toEqual({ task: { tool: "explore", file: "a.ts", options, workers: 1 }, json: true })
})

test("the fast path takes the number of threads", () => {
  expect(taskOf(["a.ts", "--workers", "16"])).toMatchObject({ task: { workers: 16 } })
})

test.each([
  "a.ts --workers 0",
  "a.ts --workers 17",
  "a.ts --workers 1.5",
  "election",
  "--json",
  "a.ts b.ts",
  "a.ts --help",
  "a.ts --audit none",
  "a.ts --audit full --audit quick",
  "a.ts --deadlock false",
  "a.ts --deadlock=false",
  "a.ts --timeout 1"
])(
  "the fast path leaves these arguments to the full command line: %s",
  (line) => expect(taskOf(line.split(" "))).toBeUndefined()
)

test.each([
  ["examples/protocols/two-phase-commit/twin.ts --json", 0],
  ["missing.ts", 2]
])("the fast path and the full command line give the same output: %s", (line, status) => {
  const [fast, full] = [line, `${line} --memory 4096`].map((args) => {
    const ended = spawnSync(process.execPath, ["cli/main.ts", "explore", ...args.split(" ")], { encoding: "utf8" })
    return { status: ended.status, text: ended.stdout || ended.stderr }
  })
  expect([fast, fast!.status]).toEqual([full, status])
})
