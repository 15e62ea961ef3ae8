// Goal: a reader that stops to load the checker of transactions loses no event and no position.
import { expect, test } from "vitest"
import { readHistories } from "../../../../../check/tools/linearizability/files/read.ts"
import { TransactionEvents } from "../../../../../check/tools/transactions/input/events.ts"

/** The line of each transaction. */
const read = async (text: string, blockSize: number = text.length): Promise<ReadonlyArray<number>> => {
  let events: TransactionEvents | undefined
  const blocks = text.match(new RegExp(`[^]{1,${blockSize}}`, "g"))!.map((block) => Buffer.from(block))
  const loadTransactions = async () => (events = await Promise.resolve(new TransactionEvents("h")))
  await Array.fromAsync(readHistories(blocks, { file: "h", loadTransactions, transactions: () => events! }))
  return [...events!.history.lines.whole()]
}

test.each<[string, number, (type: string, f: string, value: string) => string]>([
  ["EDN", 2, (type, f, value) => `{:process 0 :type :${type}\n :f :${f} :value ${value}}\n`],
  ["JSON", 2, (type, f, value) => `{"process":0,"type":"${type}",\n"f":"${f}","value":${value}}\n`],
  ["a log", 1, (type, f, value) => `INFO  jepsen.util - 0 :${type} :${f} ${value}\n`]
])("the first transaction may stand anywhere in %s", async (_, height, event) => {
  const pair = (f: string, value: string): string => event("invoke", f, value) + event("ok", f, value)
  for (const before of [0, 1, 100]) {
    const text = pair("write", '["x",1]').repeat(before) + pair("txn", '[["w","x",2]]')
    const lines = Array.from({ length: before + 1 }, (__, n) => 1 + 2 * height * n)
    for (const size of [7, text.length]) expect(await read(text, size)).toEqual(lines)
  }
})

test("an error in the first transaction has its line and column", async () => {
  await expect(read("\n[  {:process 0 :type :invoke\n:f :txn :value 5}]")).rejects.toThrow("h:2:4: 5 is no transaction")
})

test("the first error of a bundle is reported", async () => {
  await expect(read('{"id":"a","model":"none","ops":[]}\n{]')).rejects.toThrow("h:1: unknown model")
})

test.each(["```json", "// run 1", "# run 1"])("the first line %s is named as the cause", async (line) => {
  await expect(read(`${line}\n{"op":"get","call":1}`)).rejects.toThrow("remove the comment or Markdown fence")
})
