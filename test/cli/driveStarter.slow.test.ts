// Goal: whatever a student's code does to its process, `lockstep drive` ends with one clear result.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { until } from "../../check/tools/support/until.ts"
import { example, written } from "../check/tools/driver/contract/solutions.ts"
import { main } from "../support/Program.ts"

const inCampaign = (code: string): string => written(example, ["this.term += 1", `this.term += 1\n${code}`])

const drive = (cwd: string, ...flags: ReadonlyArray<string>) =>
  spawnSync(process.execPath, [main(), "drive", ".", "--stage", "election", ...flags], {
    cwd,
    encoding: "utf8",
    env: { ...process.env, NODE_OPTIONS: "--max-old-space-size=200" }
  })

test.for(
  [
    ["an endless loop", "while (true);", 1, /FAILED +the adapter has not answered within 2 s/],
    ["an exception", `throw new Error("oops")`, 1, /VIOLATED +Error: .*oops \(raft\.ts:\d+\), in `campaign`/],
    ["console.log", `console.log("hello")`, 0, /passed/],
    ["a syntax error", "if (", 2, /FAILED[^]*raft\.ts:\d+[^]*SyntaxError/],
    ["process.exit", "process.exit(0)", 1, /VIOLATED +Error: .*exited with code 0/],
    ["a huge allocation", "for (const all = [];;) all.push(Array(1e6).fill(0.5))", 1, /VIOLATED[^]*out of memory/]
  ] as const
)("%s has one result", ([, code, status, text]) => {
  const timeout = code.startsWith("while") ? "2" : "60"
  const result = drive(inCampaign(code), "--runs", "2", "--timeout", timeout)
  expect(result).toMatchObject({ status, stdout: expect.stringMatching(text) })
  expect(result.stdout + result.stderr).not.toContain("hello")
})

test("Ctrl-C ends an endless loop, and its process", async () => {
  const cwd = inCampaign(`process.getBuiltinModule("fs").writeFileSync("pid", String(process.pid)); while (true);`)
  const child = spawn(process.execPath, [main(), "drive", ".", "--json"], { cwd })
  let stdout = ""
  child.stdout.on("data", (text) => stdout += text)
  const pid = (): number => existsSync(join(cwd, "pid")) ? Number(readFileSync(join(cwd, "pid"), "utf8")) : 0
  await until("the loop has begun", () => pid() > 0)
  child.kill("SIGINT")
  expect((await once(child, "close"))[0]).toBe(130)
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "undecided", reason: "interrupted" })
  expect(() => process.kill(pid(), 0)).toThrow("ESRCH")
})

test("a finding has its method in the JSON and on the page, and its replay shows console.log", () => {
  const cwd = written(example, ["this.vote = candidate", `console.log("hello")`])
  const { finding } = JSON.parse(drive(cwd, "--json", "--html", "run.html").stdout)
  expect(finding.explanation).toMatchObject({ rule: "Fig2.RV2", handler: "grantVote" })
  expect(readFileSync(join(cwd, "run.html"), "utf8")).toContain("grantVote")
  expect(drive(cwd, "--replay", "drive-finding.json")).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(finding.explanation.reason),
    stderr: expect.stringContaining("hello")
  })
})

test("a directory with another main.ts is graded through it", () => {
  const other = join(import.meta.dirname, "../../examples/adapters/typescript/main.ts")
  const cwd = written({ ...example, "main.ts": `import ${JSON.stringify(other)}` }, ["this.vote = candidate", ""])
  expect(drive(cwd, "--runs", "2")).toMatchObject({ status: 0, stdout: expect.stringContaining("single steps: ") })
})
