// Goal: a history of transactions is read correctly in every notation, or refused with the position of the error.
import { Buffer } from "node:buffer"
import { expect, test } from "vitest"
import { readHistories } from "../../../../../check/tools/linearizability/files/read.ts"
import { TransactionEvents } from "../../../../../check/tools/transactions/input/events.ts"
import type { Transactions } from "../../../../../check/tools/transactions/history/Transactions.ts"
import { verifyTransactions } from "../../../../../check/tools/transactions/verifyTransactions.ts"
import { generate } from "../generate.ts"

const read = async (text: string): Promise<Transactions> => {
  const events = new TransactionEvents("h")
  for await (const history of readHistories([Buffer.from(text)], { file: "h", transactions: () => events }))
    throw new Error(`a history of ${history.model.name}`)
  return events.history
}

const columns = ({ calls, keys, kinds, outcomes, processes, returns, starts, values, versions }: Transactions) => ({
  columns: [calls, keys, kinds, outcomes, processes, returns, starts, values].map((column) => [...column.whole()]),
  versions: Array.from({ length: versions.length }, (_, v) => [versions.before(v), versions.value(v)])
})

/** EDN of these histories as JSON. */
const asJson = (edn: string): string =>
  edn.replaceAll(/:(process|type|f|value|index) /g, '"$1": ').replaceAll(/:([a-z]+)/g, '"$1"').replaceAll(
    /(?<=[\w"\]]) (?=["[\d]|nil)/g,
    ", "
  ).replaceAll("nil", "null")

test.each(["append", "register"] as const)(
  "%s: EDN and JSON give the same transactions",
  async (workload) => {
    const lines = [...generate({ workload, transactions: 300, open: 0.05, seed: 5 })]
    const quick = columns(await read(lines.join("\n")))
    expect(quick.columns[0]!.length).toBe(300)
    expect(columns(await read(lines.map((line) => line.replace("}", ", :note 1.5}")).join("\n")))).toEqual(quick)
    expect(columns(await read(lines.map(asJson).join("\n")))).toEqual(quick)
    expect(columns(await read(`[${lines.map(asJson).join(",\n")}]`))).toEqual(quick)
  }
)

test("keys and elements may have any type", async () => {
  const history = await read(
    '{:process "a" :type :invoke :f :txn :value [[:append :x "one"] [:r [1 2] nil]]}\n{:process "a" :type :ok :f :txn :value [[:append :x "one"] [:r [1 2] ["two" -3]]]}'
  )
  expect([history.keyName(0), history.keyName(1), history.versions.length]).toEqual([":x", "[1,2]", 3])
})

test("values of the form [key transaction] give each independent key its own objects", async () => {
  const lines = (
    key: number
  ) => [
    `{:process ${key}, :type :invoke, :f :txn, :value [${key} [[:append 1 2] [:r 1 nil]]]}`,
    `{:process ${key}, :type :ok, :f :txn, :value [${key} [[:append 1 2] [:r 1 [2]]]]}`
  ]
  const text = [...lines(7), ...lines(8)].join("\n")
  const history = await read(text)
  expect([history.length, history.keyCount, history.keyName(0), history.keyName(1)]).toEqual([2, 2, "[7,1]", "[8,1]"])
  const only = new TransactionEvents("h", "8")
  for await (const _ of readHistories([Buffer.from(text)], { file: "h", transactions: () => only }))
    throw new Error("no transactions")
  expect([only.history.length, only.history.keyName(0)]).toEqual([1, "[8,1]"])
  const mixed = "{:process 9, :type :invoke, :f :txn, :value [[:append 1 3]]}"
  await expect(read(`${text}\n${mixed}`)).rejects.toThrow(
    "h:5:1: some transactions have a key, [key [operation ...]], and others have none"
  )
})

test("plain operations among transactions are transactions of one step, whichever kind comes first", async () => {
  const plain = [
    "{:process 0, :type :invoke, :f :write, :value [5 1]}",
    "{:process 1, :type :invoke, :f :read, :value [5 nil]}",
    "{:process 0, :type :ok, :f :write, :value [5 1]}",
    "{:process 2, :type :invoke, :f :write, :value [5 9]}",
    "{:process 2, :type :fail, :f :write, :value [5 9]}",
    "{:process 3, :type :invoke, :f :cas, :value [5 [1 2]]}",
    "{:process 3, :type :ok, :f :cas, :value [5 [1 2]]}",
    "{:process 4, :type :invoke, :f :write, :value [6 7]}",
    "{:process 4, :type :info, :f :write, :value [6 7]}"
  ]
  const ended = "{:process 1, :type :ok, :f :read, :value [5 1]}"
  const transaction = (
    value: string
  ) => [
    "{:process 4, :type :invoke, :f :txn, :value [[:r 5 nil]]}",
    `{:process 4, :type :ok, :f :txn, :value [[:r 5 ${value}]]}`
  ]
  const found = async (...lines: ReadonlyArray<string>) => {
    const { anomalies: [worst], strongest, verdict } = verifyTransactions(await read(lines.join("\n")))
    return [verdict, strongest, worst?.name]
  }
  const keyed = plain.map((line) => line.replace(/:value \[(\d) (.*)\]\}$/, ":key $1, :value $2}"))
  for (const lines of [plain, keyed]) {
    const end = lines === plain ? ended : ended.replace("[5 1]", "1").replace(":value", ":key 5, :value")
    expect(await found(...lines, ...transaction("2"), end)).toEqual(["ok", "strict-serializable", undefined])
    expect(await found(...lines, ...transaction("1"), end)).toEqual(["illegal", "serializable", "G-single-realtime"])
    expect(await found(...transaction("nil"), ...lines, end)).toEqual(["ok", "strict-serializable", undefined])
  }
  const other = "{:process 1, :type :invoke, :f :add, :value [5 3]}"
  const refused = (...lines: ReadonlyArray<string>) => read(lines.join("\n")).catch((thrown: Error) => thrown.message)
  const reason =
    '"add" is neither a transaction (txn) nor a plain operation that one can have: read, get, write, put, append, cas'
  expect(await refused(...transaction("nil"), other)).toBe(`h:3: ${reason}`)
  expect(await refused(other, ...transaction("nil"))).toBe(`h:1: ${reason}`)
  expect(await refused(...transaction("nil"), "{:process 1, :type :invoke, :f :read, :value nil}")).toBe(
    "h:3: read has no key: expected [key value]"
  )
})

test("the library takes the initial value of registers", () => {
  const transactions = [
    { client: 0, operations: [["r", "x", 8], ["w", "x", 9]], call: 1, return: 2 },
    { client: 1, operations: [["r", "x", 9]], call: 3, return: 4 }
  ] as const
  const verdicts = [undefined, 8].map((init) => verifyTransactions(transactions, undefined, undefined, undefined, init))
  expect(verdicts.map(({ verdict }) => verdict)).toEqual(["illegal", "ok"])
})

test("each input error is reported with its line", async () => {
  const error = (...lines: ReadonlyArray<string>) => read(lines.join("\n")).catch((thrown: Error) => thrown.message)
  const event = (type: string, value: string, more = "") =>
    `{:process 0, :type :${type}, :f :txn, :value ${value}${more}}`
  const invoked = event("invoke", "[[:append 1 2]]")
  expect(await error(invoked, invoked)).toBe("h:2:1: process 0 invokes a transaction while that of line 1 is open")
  expect(await error(invoked, event("ok", "[[:append 1 3]]"))).toBe(
    'h:2:1: [[":append",1,3]] are not the operations that were invoked in line 1'
  )
  expect(await error(invoked, event("ok", "nil"))).toBe(
    "h:2:1: null are not the operations that were invoked in line 1"
  )
  expect(await error(event("invoke", "[[:cas 1 2]]"))).toBe(
    'h:1:1: [":cas",1,2] is no operation of a transaction: expected [:r key value], [:append key element] or [:w key value]'
  )
  expect(await error(event("invoke", "[[:append 1 2] [:w 2 3]]"))).toBe(
    "h:1:1: lists and registers in one history: [:append key element] and [:w key value]"
  )
  expect(await error(event("invoke", "[[:w 1 nil]]"))).toBe(
    'h:1:1: [":w",1,null] writes nil, which is what an object has at first'
  )
  expect(await error(event("invoke", "[[:append 1 2] [:r 1 nil]]"), event("ok", "[[:append 1 2] [:r 1 2]]"))).toBe(
    "h:2:1: a list was read as 2"
  )
  expect(await error(event("invoke", "[[:r 1 nil]]", ", :index 5"), event("ok", "[[:r 1 nil]]", ", :index 5"))).toBe(
    "h:2:1: index 5 is no integer larger than those before"
  )
})
