// Goal: a file of transactions gets its verdict, its exit code and its page. Method: files as Jepsen writes them.
import { fileURLToPath } from "node:url"
import { expect, test } from "vitest"
import { verifyFiles } from "../../../../check/tools/linearizability/files/verify.ts"
import type { Level } from "../../../../check/tools/transactions/history/levels.ts"
import { transactionsPicture } from "../../../../check/tools/transactions/picture.ts"
import { transactionsAt } from "../../../../check/tools/transactions/verify.ts"
import type { TransactionsReport } from "../../../../check/tools/transactions/verify.ts"

const example = fileURLToPath(new URL("../../../../examples/transactions/write-skew.edn", import.meta.url))
const verify = async (file: string, level: Level) => {
  const { exitCode, histories: [report] } = await verifyFiles([file], { transactions: transactionsAt(level) })
  return { exitCode, report: report as TransactionsReport }
}

test("the requested level decides the exit code", async () => {
  expect((await verify(example, "snapshot-isolation")).exitCode).toBe(0)
  const { exitCode, report } = await verify(example, "serializable")
  expect([exitCode, report.verdict, report.strongest, report.operations, report.anomalies.map(({ name }) => name)])
    .toEqual([1, "illegal", "snapshot-isolation", 2, ["G2-item"]])
})

test("the page has a sheet for each anomaly, with an arrow for each step", async () => {
  const { report } = await verify(example, "serializable")
  const { sheets: [sheet] } = transactionsPicture(report)
  if (sheet?.kind !== "circle") throw new Error("no circle")
  expect(sheet.steps.map(({ from, to }) => [from, to])).toEqual([[0, 1], [1, 0]])
  expect(sheet.transactions.map(({ call, return: returned }) => [call, returned])).toEqual([[1, 3], [2, 4]])
})
