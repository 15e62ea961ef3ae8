// Goal: no output destroys a file of another kind, and no earlier page outlives a run. Method: one table of all outputs.
// TraceFile.slow.test.ts has `serve --trace`.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const root = join(import.meta.dirname, "../..")
const NOTES = "My only notes.\n"
const history = (seen) =>
  `{"op":"put","key":"x","value":"a","call":1,"return":2}\n{"op":"get","key":"x","call":3,"return":4,"output":"${seen}"}\n`
const inputs = {
  "fine.jsonl": history("a"),
  "faulty.jsonl": history("b"),
  "malformed.jsonl": "{\n",
  "trace.ndjson": readFileSync(join(root, "examples/conformance/raft.ndjson"), "utf8"),
  "story.txt": readFileSync(join(root, "check/models/scenarios/figure-7.txt"), "utf8"),
  "count.mjs":
    "export default { init: [{ n: 0 }], actions: { Add: (s) => ({ n: 1 - s.n }) }, always: { Zero: (s) => !s.n } }",
  "Count.tla": "---- MODULE Count ----\n====\n",
  "lockstep.json": JSON.stringify({
    cluster: "outputs",
    servers: { s1: { peers: "127.0.0.1:1", clients: "127.0.0.1:2", http: "127.0.0.1:3" } }
  })
}
const adapter = `-- ${process.execPath} ${join(root, "examples/adapters/typescript/main.ts")}`

const directoryWith = (files) => {
  const cwd = temporaryDirectory()
  for (const [name, text] of Object.entries({ ...inputs, ...files })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }
  const run = (line) => spawnSync(process.execPath, [main(), ...line.split(" ")], { cwd, encoding: "utf8" })
  const contents = () =>
    readdirSync(cwd, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
      .map(({ name, parentPath }) => [name, readFileSync(join(parentPath, name), "utf8")])
  return { contents, path: (name) => join(cwd, name), run }
}

/** Each command, with the file that it would write. */
const outputs = [
  ["verify fine.jsonl --html OUT"],
  ["conform trace.ndjson --html OUT"],
  ["scenario story.txt --html OUT"],
  ["playground --html OUT"],
  ["explore --html OUT"],
  ["explore election --html OUT"],
  ["explore count.mjs --html OUT"],
  ["explore count.mjs --itf OUT"],
  ["tlc election --html OUT"],
  ...["tlc Count.tla", "equal Count.tla count.mjs", "cover Count.tla count.mjs", "follow Count.tla trace.ndjson"]
    .flatMap((command) => [[`${command} --html OUT`], [`${command} --itf OUT`]]),
  ["nemesis --html OUT"],
  ...["html", "save", "lines"].map((flag) => [`drive --${flag} OUT ${adapter}`]),
  ["admin backup OUT"],
  ["twin Count.tla OUT", "mine.ts"],
  ["fuzz --save runs", "runs/run-0.jsonl"],
  ["fuzz --save runs", "runs/run-0.ndjson"],
  ["tlc election --save model", "model/Election.tla"],
  ["playground --site site", "site/index.html"],
  ["drive --starter raft", "raft/raft.ts"],
  ["nemesis --data data", "data/notes.txt"]
]

describe.for(outputs)("%s", ([line, file = "out"]) => {
  test(`refuses notes in ${file}, and changes nothing`, () => {
    const { contents, run } = directoryWith({ [file]: NOTES })
    const before = contents()
    const { status, stderr, stdout } = run(line.replace("OUT", file))
    expect({ status, stdout, stderr }).toEqual({
      status: 2,
      stdout: "",
      stderr: expect.stringContaining(file.split("/")[0])
    })
    expect(contents()).toEqual(before)
  })
})

test.for(outputs.filter(([line]) => /^(verify|explore el|drive --save|admin|nemesis --html)/.test(line)))(
  "%s reports a missing directory before it does any work",
  ([line]) => {
    expect(directoryWith({}).run(line.replace("OUT", "nowhere/out")))
      .toMatchObject({
        status: 2,
        stdout: "",
        stderr: "nowhere/out: cannot be written: there is no directory nowhere\n"
      })
  }
)

test.for([
  ["verify --html faulty.jsonl fine.jsonl", {}],
  ["verify fine.jsonl --html index.html", { "index.html": '<!doctype html>\n<html lang="en">\n<p>Mine</p>\n' }]
])("%s is refused", ([line, files]) => {
  const { contents, run } = directoryWith(files)
  const before = contents()
  expect(run(line)).toMatchObject({ status: 2, stderr: expect.stringContaining("is not a page of Lockstep") })
  expect(contents()).toEqual(before)
})

test.for([
  ["verify faulty.jsonl --html out", 1],
  ["playground story.txt --html out", 0],
  ["explore count.mjs --html out --itf out.json", 1],
  [`drive --html out --save out.json --lines out.ndjson ${adapter} --bug unsaved-vote`, 1],
  ...["core", "runtime", "shards", "system"].map((level) => [`fuzz --level ${level} --runs 1 --save runs`, undefined])
])("%s replaces an empty file, and then its own", ([line, status]) => {
  const { run } = directoryWith({ out: "" })
  const [first, second] = [run(line), run(line)]
  expect([first.status, second.status]).toEqual([status ?? first.status, first.status])
  expect(first.status).not.toBe(2)
})

test.for(["verify malformed.jsonl", "conform missing.ndjson", "explore missing.mjs", "drive raft"])(
  "%s leaves no earlier page",
  (line) => {
    const { path, run } = directoryWith({})
    expect([run("drive --starter raft").status, run("verify fine.jsonl --html out").status]).toEqual([0, 0])
    expect(run(`${line} --html out`).status).not.toBe(0)
    expect(existsSync(path("out"))).toBe(false)
  }
)
