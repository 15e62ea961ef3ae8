// Goal: public histories have their known verdicts. The histories are not in the repository.
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { verifyFiles } from "../../../../../check/tools/linearizability/files/verify.ts"
import { transactionsAt } from "../../../../../check/tools/transactions/verify.ts"

const folder = process.env["LOCKSTEP_PUBLIC_HISTORIES"] ?? ""

describe.skipIf(folder === "")("public histories (LOCKSTEP_PUBLIC_HISTORIES)", () => {
  test("have their known verdicts", async () => {
    const [head, ...lines] = readFileSync(join(folder, "VERDICTS.tsv"), "utf8").trim().split("\n").map((line) =>
      line.split("\t")
    )
    expect([head![0], head![6]]).toEqual(["file", "verdict"])
    const known = lines.filter(([file]) => existsSync(join(folder, file!)))
    expect(known.length).toBeGreaterThan(100)
    const wrong: Array<string> = []
    for (const [file, , , , , , verdict] of known) {
      const found = await verifyFiles([join(folder, file!)], { explanations: false }).then(
        // Where nobody was answered any model would do, and that is said.
        ({ histories, verdict }) => (histories.every(({ nothing }) => nothing !== undefined) ? "ok" : verdict),
        (error: Error) => error.message
      )
      if (found !== verdict!.toLowerCase()) wrong.push(`${file}: ${found}, known: ${verdict}`)
    }
    expect(wrong).toEqual([])
  })

  test("the example of Elle's paper has the read skew that the paper describes", async () => {
    const file = join(folder, "elle/paper-example.edn")
    const { histories: [report] } = await verifyFiles([file], { transactions: transactionsAt("serializable") })
    expect(report).toMatchObject({ strongest: "read-atomic", anomalies: [{ name: "G-single" }] })
  })
})
