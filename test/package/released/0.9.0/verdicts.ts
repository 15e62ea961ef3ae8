// Input and reports that 0.9.0 gets right, and the types that it adds.
import { checkLinearizable, unorderedQueue } from "lockstep/linearizability"
import type { Operation } from "lockstep/linearizability"
import type { Concurrency } from "lockstep/linearizability/fast-check"
import { verifyTransactions } from "lockstep/transactions"

/** The released programs compile without Node's types, so this stands in for `node:test`. */
const test = async (name: string, holds: boolean): Promise<void> => console.log(`${holds ? "ok" : "FAILED"}: ${name}`)

export const forLocks: Partial<Concurrency<unknown>> = { keepsNumber: true }

const { verdict } = verifyTransactions([
  { client: 1, operations: [["append", "x", 1]], call: 0, return: 10 },
  { client: 1, operations: [["r", "x", []]], call: 10, return: 20 }
])
await test("a client must see its own write at equal times", verdict === "illegal")

const empty: Operation = { client: 0, op: "deq", key: "q", value: null, call: 21, return: 22, output: null }
const [key] = checkLinearizable([
  { ...empty, op: "enq", value: 1, call: 0, return: 1 },
  { ...empty, client: 1, call: 20, return: 29, output: 9 },
  empty,
  { ...empty, op: "enq", value: 9, call: 23, return: 24 }
], unorderedQueue).keys
await test("the empty dequeue is blamed for a loss", key?.verdict === "illegal" && key.explanation?.blamed === 2)
