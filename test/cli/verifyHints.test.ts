// Goal: `verify` names only flags that clear a violation, and shows the smallest example first.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test, vi } from "vitest"
import { hintsFor } from "../../check/tools/linearizability/files/hints.ts"
import type { Trial } from "../../check/tools/linearizability/files/hints.ts"
import type { TransactionsReader } from "../../check/tools/linearizability/files/verify.ts"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { verifyHistories } from "../../cli/common/verifying.ts"
import type { Verified } from "../../cli/common/verifying.ts"
import { flagsOf } from "../../cli/quickly.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const file = join(temporaryDirectory(), "history")

/** Operations in sequence, each by its own process. Each compare-and-set fails. */
const log = (operations: string): string =>
  operations.split("; ").map((x, p) =>
    `${p} :invoke :${x.replace(/^(read|dequeue).*/, "$1 nil")}\n${p} :${x.startsWith("cas") ? "fail" : "ok"} :${x}\n`
  ).join("")

const verify = (operations: string, ...args: ReadonlyArray<string>): Promise<Verified> => {
  writeFileSync(file, log(operations))
  return verifyHistories(flagsOf([file, ...args])!, new AbortController().signal)
}

const startsAtZero = "read 0; write 3; read 3"

test.each([
  [startsAtZero, "--init 0"],
  ["read -1; write 3; read 3", "--init=-1"],
  ["read nil; write 3; cas [3 4]; read 3", "--fail no-effect"],
  ["write 3; cas [1 4]; read nil; read 3", "--nil anything"],
  ["read 0; write 3; cas [3 4]; read 3", "--init 0 --fail no-effect"],
  ["enqueue 1; enqueue 2; dequeue 2", "--model unordered-queue"],
  ["txn [[:r 1 0]]; txn [[:w 1 5]]; txn [[:r 1 5]]", "--init 0"]
])("the violation in %s gets the hint %s", async (operations, flags) => {
  const { only } = await verify(operations)
  expect(only).toMatchObject({ verdict: "illegal", hints: [expect.stringContaining(`with ${flags} (`)] })
  expect((await verify(operations, ...flags.split(" "))).only?.verdict).toBe("ok")
})

test.each([
  "read nil; write 1; cas [3 4]; write 2; read 1",
  "read 0; write 1; read 0",
  "read 48; write 48",
  "read 48; write 3; cas [1 48]",
  "read [48]; add 48",
  "txn [[:r 1 48]]; txn [[:w 1 48]]",
  "add 2; read 7",
  "enqueue 1; dequeue 2",
  "txn [[:r 1 0]]; txn [[:w 1 5]]; txn [[:r 1 0]]"
])("%s gets no hint", async (operations) => {
  const { ending, text } = await verify(operations)
  expect(ending).toBe("violated")
  expect(text).not.toMatch(/--\w/)
})

test("a flag that was given is not advised with another value", async () => {
  expect((await verify(startsAtZero, "--init", "1")).text).not.toContain("--init")
})

test("standard input gets its hint", () => {
  const { stdout } = spawnSync("bin/lockstep", ["verify", "-"], { input: log(startsAtZero), encoding: "utf8" })
  expect(stdout).toContain("with --init 0 ")
})

test("trials get only the time that is left, and one that runs out gives no hint", async () => {
  const report = { ...(await verify(startsAtZero)).only!, seconds: 1000 }
  const source = { earlyReads: () => [0] } as unknown as TransactionsReader
  const trial = vi.fn<Trial>().mockResolvedValue({
    ...report,
    verdict: "unknown",
    undecided: [{ key: "", reason: "time" }]
  })
  await hintsFor(source, report, { timeoutMs: 1_000_000 }, trial)
  expect(trial).not.toHaveBeenCalled()
  expect(await hintsFor(source, report, { timeoutMs: 1_500_000 }, trial)).toEqual([])
  expect(trial.mock.calls[0]![1]).toBeLessThan(performance.now() + 500_000)
})

test("a lost commit opens with its two transactions, and not with the longer cycle that it causes", async () => {
  const { text } = await verify(
    "txn [[:r 3 []] [:append 1 1]]; txn [[:r 1 []] [:append 2 1]]; txn [[:r 2 []] [:append 3 1]]"
  )
  expect(text!.split("\n\n")[1]!.match(/T\d, line/g)).toHaveLength(2)
})

test("a trial that throws gives no hint, and the next one is tried", async () => {
  const report = (await verify(startsAtZero)).only!
  const source = { earlyReads: () => [0, 1] } as unknown as TransactionsReader
  const trial = vi.fn<Trial>().mockRejectedValueOnce(new Error("a bug")).mockResolvedValue({ ...report, verdict: "ok" })
  expect(await hintsFor(source, report, { timeoutMs: Infinity }, trial)).toEqual([expect.stringContaining("--init 1 ")])
})

test("a double append is named, although a hint tries its result as the initial value", async () => {
  const operations = [
    { client: 0, op: "append", key: "j", value: "b", call: 1, return: 2, output: null },
    { client: 0, op: "get", key: "j", call: 3, return: 4, output: "b" },
    { client: 1, op: "append", key: "k", value: "a", call: 1, return: 4, output: null },
    { client: 2, op: "get", key: "k", call: 2, return: 3, output: "aa" }
  ]
  writeFileSync(file, operations.map((x) => `${JSON.stringify(x)}\n`).join(""))
  const { ending, text } = await verifyHistories(flagsOf([file])!, new AbortController().signal)
  expect(ending).toBe("violated")
  expect(text).toContain("a write took effect twice")
})
