// A shorthand notation for small histories of transactions.
import type { Json } from "../../../../entries/linearizability.ts"
import type { MicroOperation, Transaction } from "../../../../check/tools/transactions/input/Transaction.ts"

/**
 * One transaction a line, all at once unless `>` begins the line: then it begins after all before it have ended. What is
 * asked stands first: `append x 1`, `w x 1`, `r x [1 2]`, `r x nil`; before it, perhaps, `aborted` or `open`.
 */
export const fromNotation = (text: string): ReadonlyArray<Transaction> => {
  let time = 0
  return text.trim().split("\n").map((line, client) => {
    const [, later, outcome, operations] = /^\s*(>?)\s*(aborted|open)?\s*(.*)$/.exec(line)!
    if (later === ">") time += 2
    return {
      client,
      operations: operations!.split(", ").map(operation),
      call: time,
      return: outcome === "open" ? null : time + 1,
      ...(outcome === "aborted" ? { aborted: true } : {})
    }
  })
}

/**
 * Transactions between bars, each after its process and perhaps its times: `p0: w x 1 | p1 2-3: open r x 1`. Without
 * times, the n-th transactions of all processes overlap, and end before the next ones begin.
 */
export const fromProcesses = (text: string): ReadonlyArray<Transaction> => {
  const rounds = new Map<number, number>()
  return text.split(" | ").map((part) => {
    const [, process, call, end, body] = /^p(\d+)(?: (\d+)-(\d+))?: (.*)$/.exec(part)!
    const client = Number(process)
    rounds.set(client, (rounds.get(client) ?? 0) + 1)
    const start = 100 * rounds.get(client)! + client
    const transaction = fromNotation(body!)[0]!
    const returned = transaction.return === null ? null : Number(end ?? start + 50)
    return { ...transaction, client, call: Number(call ?? start), return: returned }
  })
}

const operation = (text: string): MicroOperation => {
  const [name, key, ...value] = text.split(" ")
  const json = value.join(" ").replace("nil", "null").replaceAll(/(?<=\d) /g, ",")
  return [name as "r", key!, JSON.parse(json) as Json]
}
