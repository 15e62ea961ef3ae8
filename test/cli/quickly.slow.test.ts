import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { interrupted } from "./interrupted.ts"
import { flagsOf } from "../../cli/quickly.ts"
import { defaults } from "../../cli/common/verifying.ts"

const verify = (...args: ReadonlyArray<string>) => spawnSync(process.execPath, [main(), "verify", ...args], { encoding: "utf8" })

describe("lockstep verify, at once", () => {
  it("takes plain flags", () => {
    expect(flagsOf(["a.jsonl", "--timeout=1.5", "--memory", "7", "-", "--json", "--fail", "answered-no", "--model", "cas", "--stale-bound", "9"])).toEqual({
      paths: ["a.jsonl", "-"],
      model: "cas",
      format: undefined,
      fail: "answered-no",
      consistency: "linearizable",
      key: undefined,
      staleBound: 9,
      timeout: 1.5,
      memory: 7,
      verdictOnly: false,
      hasPage: false,
      json: true
    })
    expect(flagsOf(["a"])).toEqual({ paths: ["a"], ...defaults, level: undefined, threads: undefined, key: undefined, staleBound: undefined, verdictOnly: false, hasPage: false, json: false })
  })

  it("takes a bound for stale reads, or none at all, and tells all three verdicts by its exit code", () => {
    const folder = temporaryDirectory()
    const file = join(folder, "h.jsonl")
    const put = { client: 1, op: "put", key: "x", value: "a", call: 0, return: 10, output: null }
    const get = { client: 2, op: "get", key: "x", value: null, call: 15, return: 20, output: null, stale: true }
    const of = (...args: ReadonlyArray<string>) => {
      const { status, stdout, stderr } = verify(file, ...args)
      return [status, ...(/^(\w+) .*, kv, (.*), read in/.exec(stdout)?.slice(1) ?? [stderr])]
    }
    writeFileSync(file, [put, get].map((x) => JSON.stringify(x)).join("\n"))
    expect(of("--stale-bound", "4")).toEqual([1, "illegal", "bounded staleness of 4"])
    expect(of("--stale-bound", "5")).toEqual([0, "ok", "bounded staleness of 5"])
    expect(of("--stale-bound", "unbounded")).toEqual([0, "ok", "stale reads of any age"])
    expect(of("--stale-bound", "-1")).toEqual([2, "--stale-bound: expected a whole number, at least 0, or unbounded\n"])
    writeFileSync(file, JSON.stringify({ ...get, return: null }))
    expect(of("--stale-bound", "5")).toEqual([3, "unknown", "bounded staleness of 5"])
  })

  it("leaves all that is to be explained to the other command line", () => {
    for (const args of ["", "a --help", "a --modell x", "a --format xml", "a --fail maybe", "a --consistency eventual", "a --level none", "a --timeout x", "a --memory 1.5", "a --threads two", "a --html b", "a --json=1", "a --model"]) {
      expect([args, flagsOf(args.split(" ").filter((arg) => arg !== ""))]).toEqual([args, undefined])
    }
  })

  it("says the same as the other one", () => {
    // Only the other one takes a level of the log.
    const quick = verify("none.jsonl", "--timeout", "0")
    expect(quick.stderr).toBe("--timeout 0: expected more than 0\n")
    const slow = verify("none.jsonl", "--timeout", "0", "--log-level", "all")
    expect([slow.status, slow.stdout, slow.stderr]).toEqual([quick.status, quick.stdout, quick.stderr])
  })

  it("interrupted while it waits for its input: exit code 130", async () => {
    const { status, stderr } = await interrupted(["verify", "-"], '{"client":0,"op":"put"')
    expect([status, stderr]).toEqual([130, "interrupted: the result is partial\n"])
  })

  it("is undecided when its memory is used up, and never crashes: exit code 3", () => {
    const folder = temporaryDirectory()
    // Every order of forty additions is a state of its own, and states are large.
    const add = (value: number) => ({ client: value, op: "add", key: "x", value, call: value, return: 1000 + value, output: null })
    const seen = { client: 99, op: "seen", key: "x", value: null, call: 2000, return: 2001, output: true }
    writeFileSync(join(folder, "h.jsonl"), [...Array.from({ length: 40 }, (_, i) => add(i)), seen].map((x) => JSON.stringify(x)).join("\n"))
    writeFileSync(
      join(folder, "mine.ts"),
      `export const model = { name: "list", init: [], step: (s, x) => x.op === "add" ? [...s, ...Array(300).fill(x.value)] : undefined }`
    )
    const args = [main(), "verify", join(folder, "h.jsonl"), "--model", join(folder, "mine.ts"), "--timeout", "100"]
    for (const [heap, memory] of [["4000", "50"], ["200", "20000"]] as const) {
      const { status, stdout } = spawnSync(process.execPath, [`--max-old-space-size=${heap}`, ...args, "--memory", memory], { encoding: "utf8" })
      expect([status, stdout.includes("key x is undecided: the search reached its memory limit")]).toEqual([3, true])
    }
  })
})
