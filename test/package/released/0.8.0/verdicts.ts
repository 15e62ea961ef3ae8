// Uses of the unordered queue that 0.8.0 gets right, with its type of state.
import { checkLinearizable, OnlineChecker, OnlineFeed, refute, unorderedQueue } from "lockstep/linearizability"
import type { Model, Operation } from "lockstep/linearizability"

/** The released programs compile without Node's types, so this stands in for `node:test`. */
const test = async (name: string, holds: boolean): Promise<void> => console.log(`${holds ? "ok" : "FAILED"}: ${name}`)

const filled: Model<ReadonlyArray<string>> = { ...unorderedQueue, init: ["1", "2"] }
const timedOut: Operation = { client: 0, op: "deq", key: "k", value: null, call: 0, return: null, output: null }
const took = (output: number, call: number): Operation => ({ ...timedOut, client: 1, call, return: call + 1, output })

await test("a duplicate is illegal", checkLinearizable([took(1, 2), took(1, 4)], filled).verdict === "illegal")
await test("an order may begin with a timeout", refute([0, 1], [timedOut, took(1, 2)], filled) === undefined)

const checker = new OnlineChecker(filled, { timeoutMs: Infinity })
const feed = new OnlineFeed(checker)
for (const x of [timedOut, took(2, 2), took(1, 4)]) feed.add(x)
feed.end()
await test("a timed-out dequeue may have no effect", checker.result().verdict === "ok")
