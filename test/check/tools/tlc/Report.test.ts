import { expect, test } from "vitest"
import { ReportReader } from "../../../../check/tools/tlc/Report.ts"

const readerOf = (code: number, text: string): ReportReader => {
  const reader = new ReportReader("MC", "MC.cfg")
  for (const line of [`@!@!@STARTMSG ${code}:1 @!@!@`, text, `@!@!@ENDMSG ${code} @!@!@`]) reader.line(line)
  return reader
}

test("running out of memory is distinguished from an error in the specification", () => {
  expect(readerOf(1001, "Java ran out of memory.").exhausted).toBe("Java ran out of memory.")
  expect(readerOf(2154, "Attempted to select nonexistent field x").exhausted).toBeUndefined()
})

const reportOf = (...messages: ReadonlyArray<readonly [code: number, severity: number, text: string] | string>) => {
  const reader = new ReportReader("MC", "MC.cfg")
  const lines = messages.flatMap((message) =>
    typeof message === "string"
      ? message.split("\n")
      : [`@!@!@STARTMSG ${message[0]}:${message[1]} @!@!@`, message[2], `@!@!@ENDMSG ${message[0]} @!@!@`]
  )
  for (const line of lines) reader.line(line)
  return reader.report(false)
}

test("warnings and unknown messages are kept, and an unknown warning puts a pass in doubt", () => {
  const sany = "Parsing file MC.tla\n!! WARNING: stale\nSemantic processing of module MC\nnews of SANY"
  const start = [[2220, 0, ""], sany, [2219, 0, ""], [2185, 0, "Starting"]] as const
  expect(reportOf(...start, [2144, 3, "EXCEPT"], [9, 0, "news"], [8, 3, "odd"]))
    .toMatchObject({ warnings: ["SANY: stale", "SANY: news of SANY", "EXCEPT", "news", "odd"], graveWarning: "odd" })
})

test("the missing statistics of a lost worker are no reason to doubt the search", () => {
  const warning = "Failed to read remote worker cache statistic (Expect to see a negative chache hit rate.)"
  const report = reportOf([2185, 0, "Starting"], [1000, 3, warning])
  expect([report.warnings, report.graveWarning]).toEqual([[warning], undefined])
  expect(reportOf([2185, 0, "Starting"], [1000, 3, "odd"]).graveWarning).toBe("odd")
})

test("the larger estimate of a fingerprint collision is read", () => {
  expect(reportOf([2193, 0, "calculated (optimistic):  val = 1.2E-4\n actual fingerprints:  val = .25"]).collision)
    .toBe(0.25)
})

test("the first of several false temporal properties is named", () => {
  expect(reportOf([2116, 1, "Temporal properties A, B, and C were violated."]).violated).toBe("A")
})
