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

const operation = (text: string): MicroOperation => {
  const [name, key, ...value] = text.split(" ")
  const json = value.join(" ").replace("nil", "null").replaceAll(/(?<=\d) /g, ",")
  return [name as "r", key!, JSON.parse(json) as Json]
}
