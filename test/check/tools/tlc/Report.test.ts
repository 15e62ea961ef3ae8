import { expect, test } from "vitest"
import { ReportReader } from "../../../../check/tools/tlc/Report.ts"

const readerOf = (code: number, text: string): ReportReader => {
  const reader = new ReportReader("MC", "MC.cfg")
  for (const line of [`@!@!@STARTMSG ${code}:1 @!@!@`, text, `@!@!@ENDMSG ${code} @!@!@`]) reader.line(line)
  return reader
}

test("a machine without memory left is told apart from an error of the specification", () => {
  expect(readerOf(1001, "Java ran out of memory.").exhausted).toBe("Java ran out of memory.")
  expect(readerOf(2154, "Attempted to select nonexistent field x").exhausted).toBeUndefined()
})
