import { expect, it } from "vitest"
import { everyModel } from "../../check/models/table/load.ts"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { main } from "../support/Program.ts"

const output = execFileSync(process.execPath, [main(), "models"], { encoding: "utf8" })

it("lockstep models fits 100 columns", () => {
  expect(output.split("\n").filter((line) => line.length > 100)).toEqual([])
})

it("lockstep models prints each model's whole description, and its bounds", () => {
  const unwrapped = output.replaceAll("\n    ", " ")
  for (const { about, name } of everyModel()) expect(unwrapped).toContain(`\n${name}: ${about}\n`)
  expect(unwrapped).toMatch(/^election: .*\n {2}bounds: terms 2$/m)
})
