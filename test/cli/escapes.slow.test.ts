// Goal: a user's text cannot drive the terminal. Method: keys, values, names and paths with control characters.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const directory = temporaryDirectory()
const odd = "é\u001b[1;31m\u009b\u202e"
const shown = String.raw`é\u001b[1;31m\u009b\u202e`
const control = /(?!\n)[\p{Cc}\p{Bidi_Control}]/u

const file = (name: string, ...lines: ReadonlyArray<unknown>): string => {
  const texts = lines.map((line) => typeof line === "string" ? line : JSON.stringify(line))
  writeFileSync(join(directory, odd + name), `${texts.join("\n")}\n`)
  return odd + name
}

const lockstep = (args: ReadonlyArray<string>, node: ReadonlyArray<string> = []) =>
  spawnSync(process.execPath, [...node, join(import.meta.dirname, "../../cli/main.ts"), ...args], {
    cwd: directory,
    encoding: "utf8"
  })

const keys = [`${odd}\nforged1`, `${odd}\nforged2`]
const history = file(
  ".jsonl",
  ...keys.flatMap((key) => [
    { process: odd, type: "invoke", f: "put", key, value: odd },
    { process: odd, type: "ok", f: "put", key, value: odd },
    { process: odd, type: "invoke", f: "get", key, value: null },
    { process: odd, type: "ok", f: "get", key, value: null }
  ])
)
const transactions = file(
  "txn.jsonl",
  { type: "invoke", process: 0, f: "txn", value: [["r", odd, null]] },
  { type: "ok", process: 0, f: "txn", value: [["r", odd, [odd]]] }
)
const states = file(".ndjson", ...[1, 2].map((term) => ({ node: keys[0], term, last: [0, 0], commit: 1 })))
const scenario = file(".txt", "servers 3", "----", odd)
const garbage = file(".bad", odd)

test.each([
  ["verify", "a history", [history], 1],
  ["verify", "transactions", [transactions], 1],
  ["verify", "bad input", [garbage], 2],
  ["conform", "a run", [states, "--history", history], 1],
  ["conform", "bad input", [garbage], 2],
  ["scenario", "a difference", [scenario, "--print"], 1],
  ["scenario", "bad input", [garbage], 2]
])("%s escapes the text of %s", (command, _, args, code) => {
  const { status, stderr, stdout } = lockstep([command, ...args])
  expect(status, stderr).toBe(code)
  expect(stdout + stderr).not.toMatch(control)
  expect(stdout + stderr).not.toMatch(/^forged/m)
  expect(stdout + stderr).toContain(shown)
})

test.each([
  ["verify", history, { histories: [{ file: history, bad: keys.map((key) => ({ key })) }] }],
  ["conform", states, { conformance: { servers: [keys[0]] } }],
  ["scenario", scenario, [{ file: scenario, differences: [{ expected: [odd] }] }]]
])("%s --json keeps its values", (command, path, values) => {
  const { stdout } = lockstep([command, path, "--json"])
  expect(JSON.parse(stdout)).toMatchObject(values)
  expect(stdout).not.toMatch(control)
})

test("a terminal gets only the escapes of the timeline's bars and of the progress line", () => {
  const terminal = ["--import", "data:text/javascript,process.stdout.isTTY = process.stderr.isTTY = true"]
  const { stderr, stdout } = lockstep(["verify", history], terminal)
  expect(stdout).toContain("\u001b[1;31m|=")
  expect(stdout.replaceAll("\u001b[1;31m|=", "").replaceAll("=|\u001b[0m", "")).not.toMatch(control)
  expect(stderr).toContain(`\r\u001b[Killegal ${shown}`)
  expect(stderr.replaceAll("\r\u001b[K", "")).not.toMatch(control)
})
