import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { readHistories } from "../../../../../../check/tools/linearizability/files/read.ts"
import { verifyFiles } from "../../../../../../check/tools/linearizability/files/verify.ts"
import type { Level } from "../../../../../../check/tools/transactions/history/levels.ts"
import { transactionsAt } from "../../../../../../check/tools/transactions/verify.ts"
import type { TransactionsReport } from "../../../../../../check/tools/transactions/verify.ts"
import { temporaryDirectory } from "../../../../../support/temporary.ts"
import { generatePlume } from "../../../transactions/generatePlume.ts"
import { slowTest } from "../../../../../support/tier.ts"

const directory = temporaryDirectory()

interface Options {
  readonly init?: number
  readonly key?: string
  readonly format?: "plume"
}

const verify = async (text: string, level: Level, { format, init, key }: Options = {}): Promise<TransactionsReport> => {
  writeFileSync(join(directory, "h.txt"), text)
  const transactions = transactionsAt(level, Infinity, key, Infinity, { init })
  const { histories } = await verifyFiles([directory], { format, transactions })
  return histories[0] as TransactionsReport
}

const lines = (steps: string): string => steps.replaceAll(" ", "\n")

/** The name of the first anomaly, or else the verdict. */
const outcome = async (steps: string, level: Level, options?: Options): Promise<string> => {
  const { anomalies, verdict } = await verify(lines(steps), level, options)
  return anomalies[0]?.name ?? verdict
}

const SKEW = "r(7,0,4,10) w(8,5,4,10) r(8,0,9,11) w(7,5,9,11)"

describe("the text format of Plume", () => {
  it("is detected in a directory, and an anomaly has the file's lines and sessions", async () => {
    const report = await verify(lines(SKEW), "serializable")
    expect(report).toMatchObject({ format: "plume", operations: 2, keys: 2, strongest: "snapshot-isolation" })
    expect(report.anomalies[0]!.transactions).toMatchObject([{ line: 1, process: 4 }, { line: 3, process: 9 }])
  })

  it("starts every key at 0, unless another initial value is given", async () => {
    expect(await outcome("r(1,0,1,1) w(1,4,2,2)", "serializable")).toBe("ok")
    expect(await outcome("r(1,9,1,1) w(1,4,2,2)", "serializable")).toBe("thin-air-read")
    expect(await outcome("r(1,9,1,1) w(1,4,2,2)", "serializable", { init: 9 })).toBe("ok")
  })

  it("takes only a first transaction that writes nothing but 0 as the initial state", async () => {
    const report = await verify(lines(`w(7,0,0,0) w(8,0,0,0) ${SKEW}`), "snapshot-isolation")
    expect(report).toMatchObject({ verdict: "ok", operations: 2, notes: [expect.stringContaining("initial state")] })
    expect(await outcome(`${SKEW} w(7,0,0,0)`, "snapshot-isolation")).toBe("unknown")
    expect(await outcome(`w(7,0,0,0) ${SKEW} w(8,1,0,0)`, "snapshot-isolation")).toBe("unknown")
  })

  it("takes transaction -1 as aborted in every session, and ignores its reads", async () => {
    expect(await outcome("w(1,3,1,-1) w(1,4,2,-1) r(1,4,3,1)", "read-committed")).toBe("G1a")
    expect(await outcome("r(1,77,1,-1) w(1,3,1,-1) w(1,3,1,1) r(1,3,2,2)", "serializable")).toBe("ok")
  })

  it("orders the transactions of a session, and never takes the order of lines for real time", async () => {
    expect(await outcome("w(1,1,1,9) r(1,0,1,2)", "serializable")).toBe("ok")
    expect(await outcome("w(1,1,1,9) r(1,0,1,2)", "strong-session-serializable")).toBe("G-single-process")
    expect(await outcome("w(1,1,1,1) r(1,0,2,2)", "strong-session-serializable")).toBe("ok")
    expect(await outcome("w(1,1,1,1) r(1,0,2,2)", "strict-serializable")).toBe("unknown")
    expect(await outcome("w(1,1,1,1) r(1,1,2,2)", "strong-read-committed")).toBe("unknown")
  })

  it("joins the lines of a transaction that lie apart", async () => {
    expect(await outcome("r(7,0,4,10) r(8,0,9,11) w(8,5,4,10) w(7,5,9,11)", "serializable")).toBe("G2-item")
  })

  it("keeps all digits of large integers", async () => {
    const [even, odd] = ["9007199254740992", "9007199254740993"]
    expect(await outcome(`w(1,${even},1,1) r(1,${odd},2,2)`, "serializable")).toBe("thin-air-read")
    expect(await outcome(`w(${odd},4294967297,${odd},${odd}) r(${odd},4294967297,2,${even})`, "serializable")).toBe(
      "ok"
    )
    expect(await outcome("w(1,4294967297,1,1) r(1,1,2,2)", "serializable")).toBe("thin-air-read")
  })

  it("accepts spaces, blank lines, a byte order mark and Windows line ends", async () => {
    const report = await verify("\ufeff\r\n w( 1, -5, 1, 1 ) \r\n\r\nw(2,6,1,1)\r\nr(1,-05,2,2)", "serializable")
    expect(report).toMatchObject({ verdict: "ok", operations: 2 })
  })

  slowTest(
    "decides read committed for a long file of whole sessions, and leaves the stronger levels undecided",
    async () => {
      const text = generatePlume(6_000)
      expect(await verify(text, "strong-session-read-committed")).toMatchObject({
        verdict: "ok",
        operations: 6_000,
        undecidedLevels: [
          "strict-serializable",
          "serializable",
          "snapshot-isolation",
          "read-atomic",
          "monotonic-atomic-view"
        ]
      })
      const cycle = "w(1,-1,1,7001) r(2,-1,1,7001) w(2,-1,2,7002) r(1,-1,2,7002)"
      expect(await outcome(`${text}${cycle}`, "read-committed")).toBe("G1c")
    }
  )

  it.each([
    ["x(1,1,1,1)", `"x(1,1,1,1)" is no step of a transaction`],
    ["r(1,1,1,1", `"r(1,1,1,1" is no step of a transaction`],
    ["r(1,1,1,1)r(1,1,1,1)", `"r(1,1,1,1)r(1,1,1,1)" is no step of a transaction`],
    ["r(1,1,1)", `"r(1,1,1)" must have four fields`],
    ["r(1,1,1,1,1)", `"r(1,1,1,1,1)" must have four fields`],
    ["r(1,1.5,1,1)", `the value must be an integer, and is "1.5"`],
    ["r(1,1,,1)", `the session must be an integer, and is ""`],
    ["r(1,1,2,1)", "transaction 1 is in session 1 (line 1) and in session 2"]
  ])("refuses %s with its line", async (line, reason) => {
    await expect(verify(`w(1,1,1,1)\n\n${line}\n`, "serializable")).rejects.toThrow(`h.txt:3: ${reason}`)
  })

  it("refuses an empty file, --key, and a caller that takes no transactions", async () => {
    await expect(verify("", "serializable", { format: "plume" })).rejects.toThrow("no transactions")
    await expect(verify(lines(SKEW), "serializable", { key: "7" })).rejects.toThrow("--key is for independent tests")
    await expect(readHistories([Buffer.from(lines(SKEW))], { file: "h" }).next()).rejects.toThrow("has transactions")
  })
})
