// Goal: the flags of `lockstep scenario` do what docs/check/scenarios.md says. Method: run the command line.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const directory = temporaryDirectory()

const scenario = (text: string, ...flags: ReadonlyArray<string>) => {
  writeFileSync(join(directory, "s.txt"), text)
  const { status, stderr, stdout } = spawnSync(process.execPath, [main(), "scenario", "s.txt", ...flags], {
    cwd: directory,
    encoding: "utf8"
  })
  return { status, stderr: stderr.trim(), lines: stdout.split("\n").filter((line) => line !== "") }
}

const restart = "servers 2\ntimeout s1\nrestart s1\n----\ns1 F t1 c0 [] v=s1\n"

test("--print shows the run up to a command that does nothing, and the reason", () => {
  expect(scenario("servers 2\ntimeout s1\ndrop all\ndeliver RequestVoteRequest s1->s2\n", "--print")).toEqual({
    status: 1,
    stderr: "",
    lines: [
      "servers 2",
      "   1  timeout s1",
      "        s1 C t1 c0 [] votes=s1",
      "        sends RequestVoteRequest s1->s2 #1: t1 last=0/t0",
      "   2  drop all",
      "        loses RequestVoteRequest s1->s2 #1",
      "FAILED  s.txt",
      "  s.txt:4: nothing happens: deliver RequestVoteRequest s1->s2 (the message was dropped)"
    ]
  })
})

test("a mutant is named by the flag or by the file, and the flag wins", () => {
  expect(scenario(restart).status).toBe(0)
  const runs = [scenario(`mutant E01\n${restart}`), scenario(`mutant C01\n${restart}`, "--mutant", "E01")]
  for (const { lines, status } of runs) {
    expect([status, lines[0]]).toEqual([1, "FAILED  s.txt (mutant E01)"])
    expect(lines).toContain("  violates VoteOnce: restart s1")
  }
})

test("an unknown mutant, and --tlc for a model, are one line with the place", () => {
  expect(scenario(`# Why.\nmutant X9\n${restart}`))
    .toEqual({ status: 2, lines: [], stderr: expect.stringMatching(/^s\.txt:2: no mutant X9 .*$/) })
  expect(scenario("model lease\n----\n", "--tlc"))
    .toEqual({ status: 2, lines: [], stderr: expect.stringMatching(/^s\.txt:1: --tlc replays .*$/) })
})

test("--tlc accepts a run of the correct rules, and names the line at which a mutant departs", ({ skip }) => {
  const correct = scenario(restart, "--tlc")
  if (correct.status === 4) skip(correct.stderr)
  expect(correct).toMatchObject({ status: 0, lines: ["ok  s.txt", "  TLC accepts all steps (2)"] })
  expect(scenario(restart, "--tlc", "--mutant", "E01").lines.at(-1))
    .toBe("  s.txt:3: TLC: RestartAction of s1 is not a step of the specification")
})
