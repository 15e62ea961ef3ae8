// A key and a value for which 0.9.2 gives a verdict, where 0.9.1 threw.
import { checkLinearizable, OnlineChecker } from "lockstep/linearizability"
import type { Json, Model } from "lockstep/linearizability"

/** The released programs compile without Node's types, so this stands in for `node:test`. */
const test = async (name: string, holds: boolean): Promise<void> => console.log(`${holds ? "ok" : "FAILED"}: ${name}`)

const cell: Model<number> = {
  name: "cell",
  init: 0,
  step: (n, x) => x.op === "write" ? Number(x.value) : x.return === null || Number(x.output) === n ? n : undefined
}

// Plain JavaScript passes these values without a cast.
const keyOf = (id: number): string => ["users", id] as unknown as string
const staleRead = [
  { client: 1, op: "write", key: keyOf(7), value: 1, call: 0, return: 1, output: null },
  { client: 1, op: "read", key: keyOf(7), value: null, call: 2, return: 3, output: 0 }
]
await test("a user's model takes an array as a key", checkLinearizable(staleRead, cell).verdict === "illegal")

const checker = new OnlineChecker(cell)
const ticket = checker.invoke({ client: 1, op: "read", key: "x", value: null }, 0)
const violation = checker.complete(ticket, 1, 5n as unknown as Json)
await test("the report shows a bigint", violation?.reason.includes("5n") === true)
