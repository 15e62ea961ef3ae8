import { expect, test } from "vitest"
import { holds } from "../../../../../check/runs/histories/transactions/bruteForce.ts"
import { randomTransactions } from "../../../../../check/runs/histories/transactions/randomTransactions.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { levels, verifyTransactions } from "../../../../../entries/transactions.ts"
import { transactionsOf } from "../../../../../check/tools/transactions/input/Transaction.ts"
import { long } from "../../../../support/long.ts"
import { auditExplanation } from "./auditExplanation.ts"
import { fromNotation } from "../historyNotation.ts"

const right = fromNotation("w x 1, w y 1\n> w x 2, w y 2\n> w x 1, w y 1\n> r x 1, r y 1")
const torn = fromNotation("w x 1, w y 1\n> w x 2, w y 2\n> r x 1, r y 2\n> w x 1, w y 1")

test("a strict order of repeated values proves every level", () => {
  for (const level of levels) expect(verifyTransactions(right, level).verdict).toBe("ok")
})

test("a torn read is shown with its writers, and refutes no weaker level", () => {
  const { anomalies, verdict } = verifyTransactions(torn)
  expect(verdict).toBe("illegal")
  expect(anomalies[0]!.transactions.map(({ line }) => line)).toEqual([3, 1, 2])
  expect(verifyTransactions(torn, "serializable").verdict).toBe("unknown")
})

test("without real time, the order of the file proves only weaker levels, and refutes none", () => {
  const [good, bad] = [right, torn].map((all) => Object.assign(transactionsOf(all), { hasRealTime: false }))
  expect(verifyTransactions(good!).verdict).toBe("unknown")
  expect(verifyTransactions(bad!).verdict).toBe("unknown")
  expect(verifyTransactions(good!, "serializable")).toMatchObject({ verdict: "ok", strongest: "serializable" })
  good!.hasProcesses = false
  expect(verifyTransactions(good!, "strong-session-serializable").verdict).toBe("unknown")
})

test("a search that runs out of memory is undecided", () => {
  const writes = Array.from({ length: 30 }, (_, key) => `w x 1, w k${key} 1`).join("\n")
  const hard = fromNotation(`${writes}\n> w x 2\n> r x 1`)
  expect(verifyTransactions(hard, undefined, performance.now() + 1e6, 1e6))
    .toMatchObject({ verdict: "unknown", reason: expect.stringMatching(/ran out of memory$/) })
})

test("keys that no transaction joins are searched separately", () => {
  const writes = Array.from({ length: 30 }, (_, key) => `w k${key} 1`).join("\n")
  expect(verifyTransactions([...fromNotation(`${writes}\nw x 1\nw x 1\n> w x 2\n> r x 1`)]).verdict).toBe("illegal")
})

test("a transaction that reads only its own repeated writes does not make a history pass", () => {
  expect(verifyTransactions(fromNotation("w x 1, w x 1, r x 1")).verdict).toBe("unknown")
})

test.each([["register", null, false], ["register", 0, false], ["append", null, false], ["register", 0, true]] as const)(
  "repeated values are decided as by brute force: %s, initially %s, coarse clock %s",
  long,
  (workload, init, casual) => {
    const random = new Random(1)
    let refuted = 0
    for (let n = 0; n < 600; n++) {
      const history = randomTransactions(random, workload, undefined, { casual, init, repeats: true })
      for (const level of ["strict-serializable", random.of(levels)] as const) {
        const { anomalies, reason, verdict } = verifyTransactions(history, level, undefined, undefined, init)
        if (anomalies[0]?.name === "no-strict-order") {
          refuted++
          expect(auditExplanation(history, anomalies[0], init)).toBeUndefined()
        }
        if (verdict !== "unknown") expect(verdict === "ok").toBe(holds(level, history, init))
        else if (level === "strict-serializable") expect(reason).not.toMatch(/whose it was/)
      }
    }
    expect(refuted).toBeGreaterThan(5)
  }
)
