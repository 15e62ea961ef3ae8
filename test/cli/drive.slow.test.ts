// Goal: `lockstep drive` prints and exits as documented. Method: run it with the example adapter and with broken ones.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { starterFiles } from "../../check/tools/driver/stages/starter.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { until } from "../../check/tools/support/until.ts"
import { runCommand } from "../docs/Page.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const cwd = temporaryDirectory()

const lockstep = (...args: ReadonlyArray<string>) =>
  spawnSync(process.execPath, [main(), ...args], { cwd, encoding: "utf8" })

const correct = ["--", process.execPath, join(import.meta.dirname, "../../examples/adapters/typescript/main.ts")]
const forgetful = [...correct, "--bug", "unsaved-vote"]

/** An adapter that answers `reset`, and runs this code for each other request. */
const scripted = (code: string): ReadonlyArray<string> => [
  "--",
  process.execPath,
  "-e",
  `
  require("readline").createInterface({ input: process.stdin }).on("line", (line) => {
    if (line.includes("reset")) console.log('{"traits":{"electionTimeoutMs":9,"heartbeatMs":1,"transport":"calls","restart":false}}')
    else { ${code} }
  })`
]
const idle = scripted(`console.log('{"state":{"term":0,"leader":false,"commit":0,"log":[]}}')`)
const dying = scripted(`console.error("last words"); process.exit(7)`)

test("the printed command replays a finding, conform rejects its lines, and the fixed adapter passes", async () => {
  const found = lockstep("drive", "--save", "it's mine.json", "--lines", "lines", "--html", "page", ...forgetful)
  expect(found).toMatchObject({ status: 1, stderr: "" })
  const replayed = await runCommand({ command: found.stdout.trimEnd().split("\n").at(-1)! }, cwd)
  expect(replayed).toEqual({ status: 1, stderr: "", stdout: found.stdout.replace(/ +Found in run.*\n/, "") })
  expect(lockstep("conform", "lines").status).toBe(1)
  expect(readFileSync(join(cwd, "page"), "utf8")).toContain("<svg")
  const fixed = lockstep("drive", "--replay", "it's mine.json", ...correct)
  expect(fixed).toMatchObject({ status: 0, stdout: expect.stringContaining("differs from the saved run from step 6") })
})

test("--json is one document, --ignore shows the next finding, and the run is saved by default", () => {
  const { status, stdout } = lockstep("drive", "--json", "--runs", "2", "--ignore", "votedFor", ...forgetful)
  expect(status).toBe(1)
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "violated",
    finding: { after: ["votedFor"], saved: JSON.parse(readFileSync(join(cwd, "drive-finding.json"), "utf8")) },
    replay: expect.stringContaining("--replay drive-finding.json")
  })
})

test.for(
  [
    ["idle servers", 3, /^undecided no server/, idle],
    ["a death", 1, /^VIOLATED +Error: .*exited with code 7[^]*last words[^]*--replay/, dying],
    ["nonsense", 2, /^FAILED .*not JSON/, scripted(`console.log("hello")`)],
    ["a death at the start", 2, /^FAILED .*exited with code 0/, ["--", process.execPath, "-e", ""]],
    ["a missing command", 4, /^$/, ["--", "./absent"]],
    ["a failed check", 1, /^FAILED +protocol: .*state is missing/, ["--check", ...scripted(`console.log("{}")`)]]
  ] as const
)("%s: the exit code is %i", ([, status, stdout, args]) => {
  const runs = args[0] === "--check" ? [] : ["--runs", "1"]
  expect(lockstep("drive", ...runs, ...args)).toMatchObject({ status, stdout: expect.stringMatching(stdout) })
})

test.for(
  [
    ["--stage election", "--stage needs a directory"],
    ["--starter --runs 2", "--starter takes one directory"],
    ["--runs 0", "--runs 0: expected 1 to"],
    ["--ignore vote", "--ignore vote: expected one of"],
    ["--shard 3/2", "--shard 3/2: expected INDEX/COUNT"],
    ["--replay . --html a", "--html needs one saved run"],
    ["--replay a --seed 2", "--seed has no effect with --replay"],
    ["--replay a --html ./a", "--replay and --html name the same file"],
    ["--save absent/a", "there is no directory absent"],
    ["--save adapter", "the command names this file"],
    ["--replay absent", "absent: cannot be read"]
  ] as const
)("%s is refused in one line before the adapter starts", ([flags, message]) => {
  const { status, stderr, stdout } = lockstep("drive", ...flags.split(" "), "--", "./adapter")
  expect({ status, stdout, lines: stderr.trimEnd().split("\n") })
    .toEqual({ status: 2, stdout: "", lines: [expect.stringContaining(message)] })
})

test("a run in which the adapter exits is saved, and a directory of saved runs gets their worst verdict", () => {
  mkdirSync(join(cwd, "runs"))
  expect(lockstep("drive", "--replay", "runs", ...correct)).toMatchObject({ status: 2, stdout: "" })
  const state = `console.log('{"state":{"term":0,"leader":false,"commit":0,"log":[]}}')`
  const diesAt = (op: string) => scripted(`if (line.includes("${op}")) process.exit(7); ${state}`)
  expect(lockstep("drive", "--save", "runs/a.json", ...diesAt("tick")).status).toBe(1)
  const saved = readFileSync(join(cwd, "runs/a.json"), "utf8")
  writeFileSync(join(cwd, "runs/b.json"), saved.replace(/"op":"tick"/, '"op":"propose","value":1'))
  expect(lockstep("drive", "--replay", "runs", ...diesAt("tick"))).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/^runs\/a\.json: VIOLATED[^]*^runs\/b\.json: passed.*\n1 of 2 saved runs passed/m)
  })
})

test("SIGTERM ends an adapter that hangs, and leaves a partial result", async () => {
  const hanging = scripted(`fs.writeFileSync("new", String(process.pid)); fs.renameSync("new", "pid"); for (;;);`)
  const child = spawn(process.execPath, [main(), "drive", "--json", "--timeout", "600", ...hanging], { cwd })
  const stdout = child.stdout.toArray()
  await until("the adapter to hang", () => existsSync(join(cwd, "pid")))
  child.kill("SIGTERM")
  expect(await once(child, "exit")).toEqual([130, null])
  expect(JSON.parse((await stdout).join(""))).toMatchObject({ verdict: "undecided", reason: "interrupted" })
  expect(() => process.kill(Number(readFileSync(join(cwd, "pid"), "utf8")), 0)).toThrow("ESRCH")
})

test("SIGTERM during shrinking prints and saves the finding", async () => {
  const panicsOnce = scripted(`
    if ((globalThis.starts = (globalThis.starts ?? 0) + 1) <= 3) console.log('{"error":"panic"}')
    else fs.writeFileSync("shrinking", "")`)
  const flags = ["--json", "--timeout", "600", "--save", "kept.json"]
  const child = spawn(process.execPath, [main(), "drive", ...flags, ...panicsOnce], { cwd })
  const stdout = child.stdout.toArray()
  await until("the shrinking", () => existsSync(join(cwd, "shrinking")))
  child.kill("SIGTERM")
  expect(await once(child, "exit")).toEqual([130, null])
  expect(JSON.parse((await stdout).join(""))).toMatchObject({ verdict: "violated", finding: { interrupted: true } })
  expect(JSON.parse(readFileSync(join(cwd, "kept.json"), "utf8"))).toMatchObject({ rule: "Error" })
})

test("without --, the words from the adapter's command on belong to the adapter", () => {
  const { status, stdout } = lockstep("drive", "--runs", "5", "--seed=2", "--json", ...forgetful.slice(1))
  expect(status).toBe(1)
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "violated", seed: 2 })
})

test("a directory that is neither a lab nor a starter is refused with the cause", () => {
  mkdirSync(join(cwd, "course"))
  for (const args of [["course"], ["./course", "--runs", "1"], ["--check", "--", "course"]]) {
    expect(lockstep("drive", ...args)).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/^.*course: the directory has neither .*\n$/)
    })
  }
})

test("a directory does not hide a program of the same name", () => {
  mkdirSync(join(cwd, "env"))
  writeFileSync(join(cwd, "env/main.go"), "package main")
  expect(lockstep("drive", "--runs", "5", "env", ...forgetful.slice(1)).stdout).toContain("VIOLATED")
})

test("a starter has no type error, is never overwritten, and is graded up to its first failure", async () => {
  const solve = (stages: number): void => writeFileSync(join(cwd, "my raft/raft.ts"), starterFiles(stages)["raft.ts"]!)
  const graded = () => lockstep("drive", "my raft", "--runs", "12", "--json")
  expect(lockstep("drive", "--starter", "my raft").status).toBe(0)
  const tsc = join(import.meta.dirname, "../../node_modules/typescript/bin/tsc")
  expect(spawnSync(process.execPath, [tsc, "-p", "my raft"], { cwd, encoding: "utf8" })).toMatchObject({
    status: 0,
    stdout: ""
  })
  expect(lockstep("drive", "my raft")).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/election\nINCOMPLETE/)
  })
  solve(2)
  expect(lockstep("drive", "--starter", "my raft").status).toBe(2)
  expect(lockstep("drive", "--ignore", "votedFor", "my raft").status).toBe(2)
  const report = JSON.parse(graded().stdout)
  expect(report).toMatchObject({ verdict: "violated", stage: "persistence", passed: ["election", "replication"] })
  expect((await runCommand({ command: report.replay }, cwd)).status).toBe(1)
  solve(4)
  expect(await runCommand({ command: report.replay }, cwd)).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("is gone")
  })
  expect(JSON.parse(graded().stdout)).toMatchObject({ verdict: "incomplete", stage: "sessions", raft: "own" })
  for (const file of ["store.ts", "shards.ts"]) rmSync(join(cwd, "my raft", file))
  expect(graded().status).toBe(0)
})
