/** The examples of the reference page: the reader agrees with Node on the accepted ones, and refuses the others. */
import { describe, expect, it } from "vitest"
import { solver, withoutSolver } from "../solver.ts"
import { formulaOf, verdicts, withBody } from "./compared.ts"
import { refusalOf, unchanged } from "./edited.ts"

const page = "docs/reference/provable-typescript.md"

/** The construct and the example in each row of a section's table. */
const examplesOf = (heading) => {
  const section = unchanged.read(page).split("\n## ").find((text) => text.startsWith(heading))
  const rows = section.split("\n").filter((line) => line.startsWith("| ")).slice(1)
  return rows.map((row) => /^\| (.*) \| `(.*)` \|$/.exec(row).slice(1).map((cell) => cell.replaceAll("\\|", "|")))
}

describe.skipIf(!solver)(`the reader${withoutSolver}`, () => {
  it.each(examplesOf("Accepted"))("accepts %s", async (_, body) => {
    expect(await verdicts(body)).toEqual({ same: "sat", other: "unsat" })
  })
})

it.each(examplesOf("Refused"))("a refusal names its line and the page: %s", (_, body) => {
  const { file, lines, sources } = withBody(body)
  expect(refusalOf(() => formulaOf(sources)))
    .toMatchObject({ file, line: lines[0], reason: expect.stringContaining(page) })
})
