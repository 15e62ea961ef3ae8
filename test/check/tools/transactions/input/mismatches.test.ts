// Goal: among transactions, a compare-and-set that returns false is illegal only if it must have found its value.
// Method: small histories; and random ones, compared with the linearizability of the same plain operations.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { verifyFiles } from "../../../../../check/tools/linearizability/files/verify.ts"
import type { Level } from "../../../../../check/tools/transactions/history/levels.ts"
import { transactionsAt } from "../../../../../check/tools/transactions/verify.ts"
import type { TransactionsReport } from "../../../../../check/tools/transactions/verify.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const folder = temporaryDirectory()

const verify = async (lines: ReadonlyArray<string>, level: Level = "strict-serializable") => {
  const file = join(folder, "history.edn")
  writeFileSync(file, lines.join("\n"))
  return (await verifyFiles([file], { transactions: transactionsAt(level) })).histories[0] as TransactionsReport
}

const pair = (process: number, f: string, value: string, end: string, result = value): [string, string] => [
  `{:process ${process}, :type :invoke, :f :${f}, :value ${value}}`,
  `{:process ${process}, :type :${end}, :f :${f}, :value ${result}}`
]
const txn = (process: number, steps: string, end = "ok") => pair(process, "txn", `[${steps}]`, end)
const mismatch = (process: number, from: number | "nil") => pair(process, "cas", `[7 [${from} 99]]`, "ok", "[7 false]")
const sequential = [...txn(0, "[:w 7 4]"), ...mismatch(1, 4), ...txn(2, "[:r 7 4]")]

test("a result of false is illegal if the register held the expected value during the whole call", async () => {
  const { anomalies: [anomaly], strongest, verdict } = await verify(sequential)
  expect([verdict, strongest, anomaly?.transactions.map(({ line }) => line)]).toEqual(["illegal", undefined, [3, 1]])
  expect(anomaly?.reason).toContain("T2 wrote 4 and ended before T1 began")
  expect((await verify([...mismatch(1, "nil"), ...txn(0, "[:w 7 4]")])).verdict).toBe("illegal")
  expect((await verify([...txn(3, "[:w 7 3] [:w 7 5]"), ...txn(0, "[:w 7 6] [:w 7 4]"), ...mismatch(1, 4)])).verdict)
    .toBe("illegal")
})

test("a result of false is not illegal without real time, or after an open write of another value", async () => {
  expect((await verify(sequential, "serializable")).verdict).toBe("unknown")
  expect((await verify(sequential.slice(1))).verdict).toBe("unknown")
  expect((await verify([...txn(3, "[:w 7 5]", "info"), ...sequential])).verdict).toBe("unknown")
})

test("a decided verdict agrees with the linearizability of the same plain operations", async () => {
  const ends = fc.array(fc.constantFrom("ok", "ok", "fail", "info"), { minLength: 1, maxLength: 4 })
  const times = fc.array(fc.nat(30), { minLength: 6, maxLength: 6 })
  let refuted = 0
  await fc.assert(
    fc.asyncProperty(ends, times, fc.nat(3), async (outcomes, calls, from) => {
      const history = (write: (n: number, end: string) => [string, string]) =>
        [mismatch(9, from), ...outcomes.map((end, n) => write(n, end))]
          .flatMap((events, n) => events.map((line, i) => ({ line, time: calls[n]! + i * (1 + n) })))
          .sort((a, b) => a.time - b.time).map(({ line }) => line)
      const plain = await verify(history((n, end) => pair(n, "write", `[7 ${n}]`, end)))
      const { verdict } = await verify(history((n, end) => txn(n, `[:w 7 ${n}]`, end)))
      if (verdict === "illegal") refuted++
      expect(verdict === "illegal").toBe(plain.verdict === "illegal")
    }),
    { numRuns: 150, seed: 1 }
  )
  expect(refuted).toBeGreaterThan(5)
})
