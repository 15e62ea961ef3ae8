// Goal: a script can parse the output of `verify --json` whatever is wrong with the input, and the reference has its
// fields. Method: give each kind of bad input to the fast path and to the full command line.
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { inSequence, moduleOf } from "./ownModels.ts"

const cwd = temporaryDirectory()
const throwing = `() => { throw new Error("broken") }`
const files = {
  "stale.jsonl": inSequence(["write", 1, null], ["read", null, null]),
  "malformed.jsonl": `{"op":"read","call":0.5,"return":1}`,
  "unloadable.mjs": moduleOf("missing"),
  "empty.mjs": "",
  "step.mjs": moduleOf(`{ name: "mine", init: 0, step: ${throwing} }`),
  "program.mjs": moduleOf(`sequential(0, { read: ${throwing}, write: ${throwing} })`),
  "from.mjs": moduleOf(`{ ...register, from: ${throwing} }`),
  "describeState.mjs": moduleOf(`{ ...register, describeState: ${throwing} }`),
  "right.jsonl": inSequence(["write", 1, null], ["read", null, 1]),
  "describe.mjs": moduleOf(`{ ...register, describe: ${throwing} }`)
}
for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text)

const lockstep = (line: string) => spawnSync(process.execPath, [main(), ...line.split(" ")], { cwd, encoding: "utf8" })

const badInputs = [
  "malformed.jsonl",
  "absent.jsonl",
  "stale.jsonl --timeout 0",
  "stale.jsonl --stale-bound soon",
  "stale.jsonl --model nothing",
  "stale.jsonl --model ./unloadable.mjs",
  "stale.jsonl --model ./empty.mjs",
  "stale.jsonl --model ./step.mjs",
  "stale.jsonl --model ./program.mjs",
  "stale.jsonl --model ./from.mjs --init 1",
  "stale.jsonl --model ./describeState.mjs",
  "stale.jsonl --model ./describe.mjs"
]

test.for([
  ...badInputs.flatMap((line) => [`verify --json ${line}`, `verify --json --html page.html ${line}`]),
  "verify --json --html page.html right.jsonl --model ./describe.mjs",
  "verify --json",
  "verify --json=true stale.jsonl --timeout soon",
  "verify stale.jsonl --format prose --json",
  "verify stale.jsonl --json --unknown",
  "verify stale.jsonl --json --key a --key b",
  "verify stale.jsonl --json --html malformed.jsonl",
  "verify stale.jsonl --json --html absent/page.html",
  "--log-level error verify --json"
])("%s prints one document with the message of stderr", (line) => {
  const { status, stderr, stdout } = lockstep(line)
  expect(status, stderr).toBe(2)
  expect(JSON.parse(stdout)).toEqual({
    histories: [],
    skipped: [],
    traces: [],
    refused: [{ file: expect.toBeOneOf([null, expect.any(String)]), message: stderr.trim() }],
    verdict: "unknown",
    exitCode: 2
  })
})

test.for(["verify malformed.jsonl", "verify --unknown", "verify --json=false --unknown", "verify --unknown -- --json"])(
  "%s prints no document",
  (line) => expect(lockstep(line)).toMatchObject({ status: 2, stdout: "" })
)

test("the reference names each field of a report", () => {
  const page = readFileSync(new URL("../../docs/reference/commands.md", import.meta.url), "utf8")
  const section = page.split("## The JSON of `verify`")[1].split("\n## ")[0]
  const report = JSON.parse(lockstep("verify --json stale.jsonl malformed.jsonl").stdout)
  const [history] = report.histories
  const fields = [report, report.refused[0], history, history.outcomes, history.bad[0]].flatMap(Object.keys)
  expect(fields.filter((field) => !section.includes(`\`${field}\``))).toEqual([])
})

test("what a model logs goes to stderr", () => {
  writeFileSync(join(cwd, "logging.mjs"), moduleOf(`console.log("loaded") ?? register`))
  const { stderr, stdout } = lockstep("verify --json right.jsonl --model ./logging.mjs")
  expect([JSON.parse(stdout).verdict, stderr]).toEqual(["ok", "loaded\n"])
})
