// Goal: `drive` grades a starter's store, and survives it. Method: the command, on directories with edited stores.
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { starterFiles } from "../../check/tools/driver/stages/starter.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { edited } from "../check/tools/driver/sessions/variants.ts"
import { runCommand } from "../docs/Page.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const cwd = temporaryDirectory()
mkdirSync(join(cwd, "my"))

const write = (solved: number, store: string): void => {
  // The starter of 0.4.0 has no shards.ts.
  const { "shards.ts": _, ...older } = starterFiles(solved)
  const files = { ...older, "store.ts": store }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, "my", name), text)
}

const drive = (...args: ReadonlyArray<string>) =>
  spawnSync(process.execPath, [main(), "drive", "my", "--runs", "40", ...args], { cwd, encoding: "utf8" })

test("the store runs on the example's Raft alone, and on the student's after four stages", () => {
  write(0, edited([]))
  expect(drive("--stage", "sessions")).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^Stage 5 of 5: sessions\npassed[^]*example's Raft/)
  })
  write(4, edited([]))
  expect(JSON.parse(drive("--json", "--html", "page.html").stdout)).toMatchObject({
    verdict: "passed",
    raft: "own",
    passed: ["election", "replication", "persistence", "snapshots", "sessions"]
  })
  expect(existsSync(join(cwd, "page.html"))).toBe(true)
})

test("the command of a finding repeats it", async () => {
  write(0, edited([["seq <= session.seq", "false"]]))
  const { finding, replay } = JSON.parse(drive("--stage", "sessions", "--seed", "7", "--json").stdout)
  expect(await runCommand({ command: replay }, cwd)).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(finding.timeline.join("\n"))
  })
})

test.for(
  [
    ["for (;;);", 1, /Client\.call does not return/],
    ["for (;;) this.host.finish(``)", 1, /Client\.call throws .*more than 100/],
    ["process.exit(0)", 2, /store\.ts cannot be graded: it ends the process/],
    ["this.seq +=+= 1", 2, /store\.ts cannot be graded: SyntaxError.*store\.ts:\d+/]
  ] as const
)("a store with %s has the exit code %i", ([code, expected, message]) => {
  write(0, edited([["this.seq += 1", code]]))
  const { status, stderr, stdout } = drive("--stage", "sessions")
  expect({ status, output: stdout + stderr }).toEqual({ status: expected, output: expect.stringMatching(message) })
})

test("a directory without a store has four stages, and is told how to get the fifth", () => {
  write(0, edited([]))
  expect(drive("--stage", "sessions", "--save", "a").stderr).toContain("--save does not apply")
  rmSync(join(cwd, "my/store.ts"))
  expect(drive().stdout).toContain("Stage 1 of 4")
  expect(drive("--stage", "sessions")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("copy its store.ts")
  })
})
