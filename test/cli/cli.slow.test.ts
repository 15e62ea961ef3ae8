// Goal: whatever a user gets wrong ends in one clear line and a documented exit code. Method: run the command line.
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { utf16Forms } from "../support/encodings.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { interrupted } from "./interrupted.ts"
import { hasJava } from "../support/hasJava.ts"

const root = fileURLToPath(new URL("../../", import.meta.url))
const dir = temporaryDirectory()
const file = (name: string, text: string | Buffer): string => {
  writeFileSync(join(dir, name), text)
  return join(dir, name)
}

const lockstep = (args: ReadonlyArray<string>, env: NodeJS.ProcessEnv = {}) => {
  const { status, stderr, stdout } = spawnSync(process.execPath, [main(), ...args], {
    cwd: root,
    encoding: "utf8",
    env: { ...process.env, ...env }
  })
  return { status, stderr: stderr.trim(), stdout: stdout.trim() }
}

/** One line on stderr, nothing on stdout, no stack. */
const oneLine = (args: ReadonlyArray<string>, status: number, line: RegExp, env?: NodeJS.ProcessEnv) => {
  const ran = lockstep(args, env)
  expect({ status: ran.status, stdout: ran.stdout }).toEqual({ status, stdout: "" })
  expect(ran.stderr.split("\n")).toHaveLength(1)
  expect(ran.stderr).toMatch(line)
}

const request = readFileSync(join(root, "traces/request.ndjson"), "utf8").split("\n")
const noJava = { PATH: temporaryDirectory() }

describe("Bad usage and bad input: exit code 2, one line with file, line and reason", () => {
  it("an unknown command", () => oneLine(["explre"], 2, /Unknown subcommand "explre"/))
  it("an unknown flag", () => oneLine(["models", "--sorted"], 2, /--sorted/))
  it("an unknown model", () => oneLine(["explore", "elektion"], 2, /no model elektion in spec\/models.json \(lockstep models lists them\)/))
  it("a time limit of 0", () => oneLine(["explore", "election", "--timeout", "0"], 2, /^--timeout 0: expected more than 0/))
  it("a pin for a large model", () => oneLine(["equal", "large-restarts", "--pin"], 2, /large model, which has no pin/))
  it("a bound that isn't one", () => oneLine(["explore", "election", "--servers", "none"], 2, /--servers: "none"/))
  it("a bound of other models", () => oneLine(["equal", "election", "--clients", "2"], 2, /--clients: election has no such bound/))
  it("an unknown level", () => oneLine(["fuzz", "--level", "hardware"], 2, /hardware/))
  it("a number out of range", () => oneLine(["fuzz", "--servers", "0"], 2, /--servers 0: expected 1 to 9/))
  describe.each(["core", "runtime", "shards", "system"])("at level %s", (level) => {
    const flags = ["fuzz", "--level", level, "--runs", "1", ...level === "core" ? ["--events", "20"] : [], "--path"]
    it.each(["0:99999:1", "0:99999"])("the path %s, which leads to no run", (path) =>
      oneLine([...flags, path], 2, /^--path 0:99999(:1)?: no run has this path/))
    it("but not a path to a correct run", () =>
      expect(lockstep([...flags, "0:0"])).toMatchObject({ status: 0, stdout: "nothing is violated there" }))
  })
  it("an unreadable trace", () => oneLine(["validate", join(dir, "none.ndjson")], 2, /none.ndjson: cannot be read/))
  it("a trace that isn't JSON", () => oneLine(["validate", file("a.ndjson", `${request[0]}\nhello\n`)], 2, /a.ndjson:2: not JSON/))
  it("a trace with a gap", () => {
    const text = request.filter((_, n) => n !== 1).join("\n")
    oneLine(["validate", file("b.ndjson", text)], 2, /b.ndjson:2: /)
  })
  it("a scenario in Latin-1", () =>
    oneLine(["scenario", file("latin1.txt", Buffer.from("\n# Zürich\n", "latin1"))], 2, /latin1.txt:2: not UTF-8: save it as UTF-8$/))
  it.for(utf16Forms)("a trace in %s", ([, encode]) =>
    oneLine(["validate", file("wide.ndjson", encode(request.join("\n")))], 2, /wide.ndjson:1: not UTF-8: save it as UTF-8$/))
  it("a trace to merge is refused for its bad line, and not for a last line that is torn inside a character", () => {
    const torn = Buffer.from(`${request[0]}\nhello\n{"value":"é`).subarray(0, -1)
    oneLine(["validate", "--merge", file("torn.ndjson", torn)], 2, /torn.ndjson:2: not JSON/)
  })
  it("an empty trace", () => oneLine(["validate", file("c.ndjson", "")], 2, /c.ndjson:1: empty/))
  it("an unreadable history", () => oneLine(["verify", join(dir, "none.jsonl")], 2, /none.jsonl: cannot be read/))
  it("a malformed history", () => {
    const line = { client: 1, op: "put", key: "k", value: "v", call: 5, return: 3, output: null }
    oneLine(["verify", file("a.jsonl", `${JSON.stringify(line)}\n`)], 2, /a.jsonl:1: /)
  })
  it("two promises at once", () =>
    oneLine(["verify", "none.jsonl", "--consistency", "sequential", "--stale-bound", "5"], 2, /--stale-bound goes with --consistency linearizable/))
  it("a scenario with an unknown command", () =>
    oneLine(["scenario", file("a.txt", "servers 3\n----\n\nelekt s1\n----\n")], 2, /a.txt:4: .*elekt/))
  it("a scenario to replay with a server that doesn't exist", () =>
    oneLine(["fuzz", "--replay", file("c9.txt", "servers 3\napply s9 unheard\n")], 2, /c9.txt: line 2: no server s9/))
  it("a scenario to replay with too many servers", () =>
    oneLine(["fuzz", "--replay", file("c99.txt", "servers 99999999\ntimeout s1\n")], 2, /c99.txt: line 1: expected "servers n" with n from 1 to 9/))
  it("a scenario to replay that can't happen", () =>
    oneLine(["fuzz", "--replay", file("b.txt", "servers 3\nheartbeat s1\n")], 2, /b.txt: line 2: nothing happens/))
})

describe("Scenarios that can't go on, or can't be read", () => {
  const good = file("good.txt", "servers 3\ntimeout s1\n----\ns1 C t1 c0 [] votes=s1\n")
  const stuck = file("stuck.txt", "servers 3\nheartbeat s1\n----\n")
  const busy = file("busy.txt", "servers 3\nnothing: timeout s1\n----\n")
  const unreadable = file("unreadable.txt", "servers 3\nelekt s1\n----\n")

  it("a story that can't go on has FAILED with file and line, and the files behind it are run: exit code 1", () => {
    const { status, stderr, stdout } = lockstep(["scenario", stuck, busy, good])
    expect({ status, stderr }).toEqual({ status: 1, stderr: "" })
    expect(stdout.split("\n")).toEqual([
      `FAILED  ${stuck}`,
      `  ${stuck}:2: nothing happens: heartbeat s1 (s1 is a follower, not the leader)`,
      `FAILED  ${busy}`,
      `  ${busy}:2: something happens: timeout s1`,
      `ok  ${good}`
    ])
  })

  it("a file that can't be read doesn't hide the others' results: exit code 2", () => {
    const { status, stderr, stdout } = lockstep(["scenario", unreadable, good, join(dir, "none.txt")])
    expect({ status, stdout }).toEqual({ status: 2, stdout: `ok  ${good}` })
    expect(stderr.split("\n")).toEqual([
      `${unreadable}:2: no command "elekt"`,
      expect.stringMatching(/none\.txt: cannot be read/)
    ])
  })
})

describe("A missing tool: exit code 4", () => {
  it("no Java", () => oneLine(["tlc", "one-server"], 4, /no Java found/, noJava))
  it("no Java, and TLC required", () => oneLine(["check", "--require-tlc"], 4, /no Java found/, noJava))
  it.skipIf(!hasJava)("a jar without TLC (needs Java)", () =>
    oneLine(["tlc", "one-server"], 4, /not a jar with TLC/, { TLA2TOOLS_JAR: join(root, "package.json") }))
})

describe("Results", () => {
  it("hold: exit code 0, and one JSON document with --json", () => {
    const { status, stdout } = lockstep(["explore", "one-server", "--json"])
    expect(status).toBe(0)
    expect(JSON.parse(stdout)).toMatchObject({ model: "one-server", distinct: 20, complete: true, violations: [] })
  })

  it("hold within own bounds, too: which ones, and what isn't reached then", () => {
    const { status, stdout } = lockstep(["explore", "election", "--terms", "1"])
    expect(status).toBe(0)
    expect(stdout).toMatch(/^custom bounds: servers 3, terms 1, requests 0, /m)
    expect(stdout).toMatch(/^all \d+ properties hold: ElectionSafety, /m)
    expect(stdout).toMatch(/^not reached within these bounds: .*LeadersInTwoTerms/m)
  })

  it("are not searched if the page of --html cannot be written", () => {
    const { status, stderr, stdout } = lockstep(["explore", "one-server", "--html", join(dir, "no-folder/x.html")])
    expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringMatching(/no-folder\/x.html: cannot be written/) })
    expect(stdout).toBe("")
  })

  it("violated: exit code 1", () => {
    const { status, stdout } = lockstep(["verify", join(root, "check/runs/histories/etcd/serializable-reads.jsonl")])
    expect(status).toBe(1)
    expect(stdout).toMatch(/^illegal .*not linearizable/s)
  })

  it("interrupted: exit code 130, and what was found so far", async () => {
    const { status, stdout } = await interrupted(["fuzz", "--runs", "1000000"])
    expect(status).toBe(130)
    expect(stdout).toMatch(/3 servers, seed 1: [\d,]+ runs, [\d,]+ events/)
  })

  it("a run's trace and history can be saved, and the history is linearizable", () => {
    expect(lockstep(["fuzz", "--runs", "1", "--seed", "3", "--save", join(dir, "saved")]).status).toBe(0)
    expect(readFileSync(join(dir, "saved/run-0.ndjson"), "utf8")).toMatch(/^\{"format":"lockstep-trace","version":5,/)
    const { status, stdout } = lockstep(["verify", join(dir, "saved/run-0.jsonl")])
    expect(status).toBe(0)
    expect(stdout).toMatch(/^ok .*[1-9]\d* operations/)
  })

  it("a flag of the other level changes nothing, and a line says so", () => {
    const ran = (...more: ReadonlyArray<string>) => lockstep(["fuzz", "--level", "runtime", "--servers", "1", "--runs", "1", ...more])
    const { status, stderr } = ran("--events", "5")
    expect([status, stderr]).toEqual([0, expect.stringMatching(/^--events is for --level core/)])
    expect(ran().stderr).toBe("")
  })

  it("undecided when memory is used up: exit code 3, and what was covered", () => {
    const { status, stdout } = lockstep(["explore", "two-requests", "--memory", "4"])
    expect(status).toBe(3)
    expect(stdout).toMatch(/stopped \(memory\): \d+ levels complete/)
  })

  it("undecided when a search's time is over: exit code 3, also when the run is done again", () => {
    // Whenever somebody looks at the clock, minutes have passed.
    const late = { NODE_OPTIONS: "--import data:text/javascript,let%20time=0;performance.now=()=>time+=1e6" }
    const { status, stdout } = lockstep(["fuzz", "--runs", "1"], late)
    expect({ status, stdout }).toEqual({ status: 3, stdout: expect.stringMatching(/^undecided: the search ran out of time or memory\nagain: /) })
    const run = file("late.txt", stdout.slice(stdout.indexOf("\nservers 3\n")))
    expect(lockstep(["fuzz", "--replay", run], late)).toMatchObject({ status: 3, stdout: `${run}: undecided: the search ran out of time or memory` })
    expect(lockstep(["fuzz", "--replay", run])).toMatchObject({ status: 0, stdout: `${run}: nothing is violated` })
  })

  it("a scenario whose output differs: exit code 1, with the line", () => {
    const { status, stdout } = lockstep(["scenario", file("d.txt", "servers 3\ntimeout s1\n----\ns1 F t1 c0\n")])
    expect(status).toBe(1)
    expect(stdout).toMatch(/d.txt\n {2}from line 4:\n {4}- s1 F t1 c0\n {4}\+ s1 C t1 c0/)
  })

  it("a scenario that ends without its output: exit code 1, and how to add it", () => {
    const { status, stdout } = lockstep(["scenario", file("e.txt", "servers 3\n")])
    expect(status).toBe(1)
    expect(stdout).toMatch(/e.txt\n {2}the last commands have no "----" .*--rewrite/)
  })
})

describe("--timeout on a built-in model", () => {
  it.each(["1", "2"])("ends the search of %s threads as undecided, and says how deep it got", (workers) => {
    const { status, stdout } = lockstep(["explore", "large-requests", "--timeout", "2", "--workers", workers, "--json"])
    const { complete, depth, levels, stopped } = JSON.parse(stdout)
    expect({ status, complete, stopped }).toEqual({ status: 3, complete: false, stopped: "timeout" })
    expect(depth).toBeLessThanOrEqual(levels + 1)
  })

  it("ends a search for liveness", () => {
    const { status, stdout } = lockstep(["explore", "large-requests", "--liveness", "--timeout", "0.1"])
    expect({ status, stdout }).toEqual({ status: 3, stdout: expect.stringContaining("stopped (timeout)") })
  })

  it("leaves a search alone that ends in time, even if the limit exceeds the longest timer", () => {
    expect(lockstep(["explore", "election", "--timeout", "1e9"]).status).toBe(0)
  })
})
