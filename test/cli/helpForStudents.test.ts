import { expect, test } from "vitest"
import { boundNames } from "../../check/models/compare/Bounds.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { allFlags } from "../correspondence/flags.ts"
import { main } from "../support/Program.ts"

const lockstep = (...args: ReadonlyArray<string>): { readonly status: number | null; readonly stdout: string } =>
  spawnSync(process.execPath, [main(), ...args], { encoding: "utf8" })

test("the help lists the course, the playground and the starter under one heading", () => {
  const section = lockstep("--help").stdout.split("\n\n").find((each) => each.startsWith("LEARNING RAFT"))
  expect(section).toMatch(/raft-from-the-start\.md[^]*\n {2}playground [^]*\n {2}drive --starter /)
})

test("the help of explore shows its common uses before its flags, and the example of custom bounds runs", () => {
  const [opening] = lockstep("explore", "--help").stdout.split("\nFLAGS\n")
  const example = /lockstep (explore election --terms .*)/.exec(opening!)![1]!
  expect(lockstep(...example.split(" ")).status).toBe(0)
})

test.for(["explore", "tlc", "equal"])("the help of %s lists the custom bounds after all other flags", async (name) => {
  const bounds = Object.keys(boundNames)
  expect((await allFlags()).get(name)!.map((flag) => flag.name).slice(-bounds.length)).toEqual(bounds)
})
