// Calls without a reply, which 0.8.1 gets right.
import { checkLinearizable, set, unorderedQueue } from "lockstep/linearizability"
import type { Operation } from "lockstep/linearizability"

/** The released programs compile without Node's types, so this stands in for `node:test`. */
const test = async (name: string, holds: boolean): Promise<void> => console.log(`${holds ? "ok" : "FAILED"}: ${name}`)

const timedOut: Operation = { client: 0, op: "deq", key: "k", value: null, call: 2, return: null, output: null }
const emptied = [{ ...timedOut, op: "enq", value: 1, call: 0, return: 1 }, timedOut, {
  ...timedOut,
  call: 4,
  return: 5
}]

await test("a timed-out dequeue may take an element", checkLinearizable(emptied, unorderedQueue).verdict === "ok")
await test(
  "a read may be applied",
  checkLinearizable([{ ...timedOut, op: "read", applied: true }], set).verdict === "ok"
)
