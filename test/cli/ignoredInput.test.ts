// Goal: `verify` silently ignores no part of a file and no flag. Method: small files, given to the command.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { verifyHistories } from "../../cli/common/verifying.ts"
import { flagsOf } from "../../cli/quickly.ts"
import type { Checkable } from "../../check/tools/linearizability/files/read.ts"
import { readHistories } from "../../check/tools/linearizability/files/read.ts"
import { TransactionEvents } from "../../check/tools/transactions/input/events.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const folder = temporaryDirectory()

/** The command's output, or its reason to refuse the file. */
const verify = async (lines: ReadonlyArray<string>, ...flags: ReadonlyArray<string>): Promise<string> => {
  const file = join(folder, "h")
  writeFileSync(file, lines.join("\n"))
  const { message, text } = await verifyHistories(
    flagsOf([file, "--timeout", "600", ...flags])!,
    new AbortController().signal
  )
  return (text ?? `refused ${message}`).replaceAll(file, "h")
}

const event = (process: number | string, type: string, f: string, value: string, more = ""): string =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${value}${more}}`
/** An invocation and its `:ok`. */
const call = (process: number | string, f: string, asked: string, answer = asked): ReadonlyArray<string> => [
  event(process, "invoke", f, asked),
  event(process, "ok", f, answer)
]
const timed = (lines: ReadonlyArray<string>, ...times: ReadonlyArray<number | string>): ReadonlyArray<string> =>
  lines.map((line, i) => line.replace(/\}$/, `, :time ${times[i]}}`))

const register = [...call(0, "write", "4"), ...call(1, "read", "nil", "4")]
const transactions = [...call(0, "txn", "[[:w 1 4]]"), ...call(1, "txn", "[[:r 1 nil]]", "[[:r 1 4]]")]

describe.each([["plain operations", register], ["transactions", transactions]])("%s", (_, lines) => {
  test.each([
    ["numbers", [700, 800, 100, 200]],
    ["nanoseconds since 1970", [7, 8, 1, 2].map((second) => `179000000${second}000000000`)],
    ["dates", [7, 8, 1, 2].map((second) => `#inst "2020-01-01T00:00:0${second}Z"`)]
  ])("times far out of order are refused: %s", async (_, times) => {
    expect(await verify(timed(lines, ...times))).toMatch(/^refused h:3: the time goes back/)
  })

  test("a small step back in time, other fields and events of the nemesis are named", async () => {
    expect(await verify(timed(lines, 0, 501, 500, 1000))).toMatch(/^ok[^]*line 3: the time goes back by 1;/)
    expect(await verify(lines.map((line) => line.replace("}", ", :result 9}")))).toMatch(
      /^ok[^]*ignored fields: :result/
    )
    expect(await verify([...lines, event(":nemesis", "info", "kill", "nil")])).toMatch(
      /^ok[^]*passed over: an event of :nemesis/
    )
  })

  test("a history without a completed read is undecided", async () => {
    expect(await verify(lines.slice(0, 2))).toMatch(/^unknown/)
    for (const type of [":fail", ":info"]) {
      expect(await verify(lines.with(3, lines[2]!.replace(":invoke", type)))).toMatch(/^unknown/)
    }
  })

  test("completions without invocations decide only levels without real time", async () => {
    const ends = lines.filter((line) => line.includes(":ok"))
    expect(await verify(ends, "--level", "serializable")).toMatch(/^ok[^]*without an invocation/)
    expect(await verify(ends, "--level", "strict-serializable")).toMatch(/^unknown[^]*real time/)
    expect(await verify(ends.with(1, ends[1]!.replace("4", "5")), "--level", "serializable")).toMatch(/^illegal/)
  })
})

test("a drain leaves no acknowledged element behind", async () => {
  const drained = (answer: string) => [
    ...call(0, "enqueue", "7"),
    ...call(0, "enqueue", "8"),
    ...call(1, "drain", "nil", answer)
  ]
  for (const model of ["queue", "unordered-queue"]) {
    expect(await verify(drained("[7 8]"), "--model", model)).toMatch(/^ok/)
    for (const answer of ["[7]", "[]"]) expect(await verify(drained(answer), "--model", model)).toMatch(/^illegal/)
  }
})

test("Porcupine's operations with other numbers are refused, and dropped values are named", async () => {
  const operation = (op: number | string, value: string, answer: string, time: number) =>
    JSON.stringify({
      ClientId: 0,
      Input: { Op: op, Key: "k", Value: value },
      Call: time,
      Output: { Value: answer },
      Return: time + 1
    })
  expect(await verify([operation(0, "x", "", 1)])).toMatch(/^refused h:1:1: Op 0 is get .* is given "x"/)
  expect(await verify([operation(1, "x", "", 1), operation(2, "", "x", 3)])).toMatch(
    /^refused h:2:1: Op 2 is append .* answers "x"/
  )
  expect(await verify([operation("put", "x", "done", 1), operation("get", "", "x", 3)])).toMatch(
    /^ok[^]*line 1: put answers "done"/
  )
})

test("a result that the model does not know is named", async () => {
  expect(await verify(register.with(1, event(0, "ok", "write", "5")))).toMatch(/^ok[^]*line 1: write answers 5/)
})

test("steps may be called :read and :write, and registers may begin with --init", async () => {
  const lines = [
    ...call(0, "txn", "[[:read 1 nil] [:write 1 4]]", "[[:read 1 3] [:write 1 4]]"),
    ...transactions.slice(2)
  ]
  expect(await verify(lines)).toMatch(/^illegal/)
  expect(await verify(lines, "--init", "3")).toMatch(/^ok/)
  expect(await verify(call(0, "txn", "[[:append 1 4]]"), "--init", "3")).toMatch(/^refused h: --init is for registers/)
})

test("an element of a queue may look like a step, and a plain operation does not end as a transaction", async () => {
  expect(await verify([...call(0, "enqueue", "[:write 1 2]"), ...call(0, "dequeue", "nil", "[:write 1 2]")])).toMatch(
    /^ok .* queue/
  )
  expect(await verify([register[0]!, event(0, "fail", "txn", "[[:w 1 4]]")])).toMatch(
    /^refused h:2:1: .* but invoked write/
  )
})

test("--verdict-only names the anomalies of transactions without their steps", async () => {
  const lines = [...transactions.slice(0, 2), ...call(1, "txn", "[[:r 1 nil]]")]
  expect(await verify(lines)).toMatch(/G-single-realtime[^]*T1 before T2/)
  expect(await verify(lines, "--verdict-only")).toMatch(/^illegal[^]*G-single-realtime.*$/)
})

test("the :key of a transaction names an independent test", async () => {
  const keyed = transactions.map((line, i) => line.replace("}", `, :key ${i < 2 ? 1 : 2}}`))
  expect(await verify(keyed)).toMatch(/^illegal[^]*thin-air-read/)
})

test("--level judges plain operations as transactions of one step", async () => {
  const stale = [...call(0, "write", "3"), ...call(0, "write", "4"), ...call(1, "read", "nil", "3")]
  expect(await verify(stale, "--level", "serializable")).toMatch(/^ok +h: 3 transactions/)
  expect(await verify(stale, "--level", "strict-serializable")).toMatch(/^illegal[^]*this level is linearizability/)
  const lists = [
    ...call(0, "append", "[1 3]"),
    ...call(0, "append", "[1 4]"),
    ...call(1, "read", "[1 nil]", "[1 [3]]")
  ]
  expect(await verify(lists, "--level", "serializable")).toMatch(/^ok/)
  expect(await verify(lists, "--level", "strict-serializable")).toMatch(/^illegal/)
  const queue = [...call(0, "enqueue", "3"), ...call(1, "dequeue", "nil", "4")]
  expect(await verify(queue, "--level", "serializable")).toMatch(
    /^refused h: --level serializable needs reads and writes/
  )
})

test("a flag without effect is refused or named", async () => {
  const jsonl = ['{"client":1,"op":"read","key":"k","value":null,"call":1,"return":2,"output":null}']
  expect(await verify(jsonl, "--nil", "anything")).toMatch(/--nil is ignored/)
  expect(await verify(jsonl, "--stale-bound", "3")).toMatch(/--stale-bound is ignored/)
  expect(await verify(jsonl, "--level", "serializable", "--consistency", "sequential")).toMatch(
    /^refused --level goes with neither/
  )
  expect(await verify(transactions, "--threads", "3")).toMatch(/--threads is ignored/)
  expect(await verify(transactions, "--nil", "anything")).toMatch(/^refused h: has transactions, and --nil/)
})

test.each([[":start-ts", ":commit-ts"], [":start_ts", ":commit_ts"], [":startTs", ":commitTs"]])(
  "timestamps are read exactly: %s",
  async (start, commit) => {
    const stamped = (line: string, from: number, to: number) =>
      line.replace("}", `, ${start} 44900000000000000${from}, ${commit} 44900000000000000${to}}`)
    const text = transactions.with(1, stamped(transactions[1]!, 1, 3)).with(3, stamped(transactions[3]!, 3, 4)).join(
      "\n"
    )
    const events = new TransactionEvents("h")
    await Array.fromAsync(readHistories([Buffer.from(text)], { file: "h", transactions: () => events }))
    expect(events.history.timestamps).toEqual({ starts: Int32Array.of(0, 1), commits: Int32Array.of(1, 2) })
  }
)

test("processes keep their names or numbers from the file", async () => {
  const lines = [...call(":setup", "write", "[1 4]"), ...call(0, "read", "[1 nil]", "[1 nil]")]
  const [{ history }] = await Array.fromAsync(readHistories([Buffer.from(lines.join("\n"))], { file: "h" })) as [
    Checkable
  ]
  expect(Array.from(history.clients, (client) => history.clientName(client))).toEqual([":setup", 0])
  expect(await verify([...lines, ...call(7, "txn", "[[:w 2 2]]")])).toMatch(/^illegal[^]*process :setup[^]*process 0/)
})
