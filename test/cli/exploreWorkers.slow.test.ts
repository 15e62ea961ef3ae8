// Goal: `explore FILE --workers` uses further threads, and gives the result of one thread whatever they do.
// Method: run the bundled command line on a file that holds the search back until a further thread has done a job.
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { waitingTwin } from "./waitingTwin.ts"

const directory = temporaryDirectory()

const explored = (source: string, ...flags: Array<string>) => {
  rmSync(join(directory, "helped"), { force: true })
  writeFileSync(join(directory, "twin.mjs"), source)
  const { status, stdout, stderr } = spawnSync(process.execPath, [main(), "explore", "twin.mjs", ...flags], {
    cwd: directory,
    encoding: "utf8"
  })
  return { status, text: stdout || stderr }
}

// The faults are in the last state. An earlier one could end the search before it has used any helper's job.
test.each([
  ["a pass", "", 0],
  ["a violation", "always: { Not: (s) => s.n !== 10_000 }", 1],
  ["a mistake", "always: { Odd: (s) => s.n !== 10_000 || 1 }", 2]
])("three threads print what one prints for %s", (_, fields, status) => {
  const found = explored(waitingTwin(fields), "--workers", "3")
  expect([found, found.status]).toEqual([explored(waitingTwin(fields)), status])
})

test("a file that defines another protocol in each thread is searched again in one", () => {
  const { status, text } = explored(waitingTwin("init: [{ n: 0, isHelper }]"), "--workers", "2")
  expect([status, text]).toEqual([0, expect.stringMatching(/10,001 states.*one thread, because the protocol has had/s)])
})

test("the time limit ends a search whose further thread never returns", () => {
  const fields = "always: { Loops: (s) => { while (isHelper); return true } }"
  expect(explored(waitingTwin(fields), "--workers", "2", "--timeout", "2")).toMatchObject({
    status: 3,
    text: expect.stringContaining("stopped at the time limit of 2 s")
  })
})

test("threads for which the memory limit has no room do not start", () => {
  const { status, text } = explored(waitingTwin("", false), "--workers", "16", "--memory", "1000")
  expect([status, text]).toEqual([0, expect.stringContaining("because the memory limit has no room for 16 threads")])
})

test("--workers with --walks says that it used one thread", () => {
  const { status, text } = explored(waitingTwin("", false), "--workers", "2", "--walks", "1")
  expect([status, text]).toEqual([3, expect.stringContaining("note: the search ran in one thread")])
})
