// Goal: `drive` grades a starter's sharded store, and survives it. Method: the command, on directories with edited stores.
import { mkdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { starterFiles } from "../../check/tools/driver/stages/starter.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { edited } from "../check/tools/driver/shards/variants.ts"
import { runCommand } from "../docs/Page.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const cwd = temporaryDirectory()
mkdirSync(join(cwd, "my"))

const write = (solved: number, others: Readonly<Record<string, string>> = {}): void => {
  const files = { ...starterFiles(solved), ...others }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, "my", name), text)
}

const drive = (...args: ReadonlyArray<string>) =>
  spawnSync(process.execPath, [main(), "drive", "my", "--runs", "120", ...args], { cwd, encoding: "utf8" })

test("the stage needs no other file of the starter", () => {
  write(0, { "shards.ts": edited([]), "raft.ts": "not TypeScript" })
  expect(drive("--stage", "shards")).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^Stage 6 of 6: shards\npassed/)
  })
})

test("the stage follows `sessions`, and --json prints one document", () => {
  write(5)
  const { status, stdout } = drive("--json")
  expect({ status, ...JSON.parse(stdout) }).toMatchObject({
    status: 1,
    stage: "shards",
    passed: ["election", "replication", "persistence", "snapshots", "sessions"],
    finding: { method: "rebalance" }
  })
})

test("the command of a finding repeats it", async () => {
  write(0, { "shards.ts": edited([["num > this.config.num", "false"]]) })
  const { finding, replay } = JSON.parse(drive("--stage", "shards", "--seed", "7", "--json").stdout)
  expect(await runCommand({ command: replay }, cwd)).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(finding.timeline.join("\n"))
  })
})

test.for(
  [
    ["this.config = config", "for (;;);", 1, /Server\.reconfigure does not return/],
    ["const count", "for (;;); const count", 1, /rebalance does not return/],
    ["this.config = config", "for (;;) this.host.propose(config)", 1, /Server\.reconfigure throws .*more than 100/],
    ["this.config = config", "process.exit(0)", 2, /shards\.ts cannot be graded: it ends the process/],
    ["this.config = config", "this.config +=+= 1", 2, /shards\.ts cannot be graded: SyntaxError.*shards\.ts:\d+/],
    ["export function", "function", 2, /shards\.ts cannot be graded: it exports no function rebalance/]
  ] as const
)("%s, changed to %s, has the exit code %i", ([old, replacement, expected, message]) => {
  write(0, { "shards.ts": edited([[old, replacement]]) })
  const { status, stderr, stdout } = drive("--stage", "shards")
  expect({ status, output: stdout + stderr }).toEqual({ status: expected, output: expect.stringMatching(message) })
})

test("a directory without shards.ts has five stages, and is told how to get the sixth", () => {
  write(0)
  rmSync(join(cwd, "my/shards.ts"))
  expect(drive().stdout).toContain("Stage 1 of 5")
  expect(drive("--stage", "shards")).toMatchObject({ status: 2, stderr: expect.stringContaining("copy its shards.ts") })
})
