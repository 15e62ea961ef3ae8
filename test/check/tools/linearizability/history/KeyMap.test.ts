// Goal: operations on equal keys are checked together, also if the keys are no strings. Method: a write and a read,
// each with a key of its own, offline and online.
import { describe, expect, test } from "vitest"
import {
  checkLinearizable,
  OnlineChecker,
  OnlineFeed,
  register
} from "../../../../../check/tools/linearizability/index.ts"

const checkers = {
  offline: (operations, model) => checkLinearizable(operations, model, { timeoutMs: Infinity }).verdict,
  online: (operations, model) => {
    const checker = new OnlineChecker(model, { timeoutMs: Infinity })
    const feed = new OnlineFeed(checker)
    for (const x of operations) feed.add(x)
    feed.end()
    return checker.result().verdict
  }
}

class Connection {}
const [connection, buffer] = [new Connection(), Buffer.from("a")]

describe.for(["offline", "online"])("%s", (name) => {
  /** The verdicts if the read returns the written value, and if it returns null. */
  const verdictsOn = (written, read, model = register) =>
    [1, null].map((output) =>
      checkers[name]([
        { client: 1, op: "write", key: written, value: 1, call: 0, return: 1, output: null },
        { client: 2, op: "read", key: read, value: null, call: 2, return: 3, output }
      ], model)
    )

  test.for([
    [7, 7],
    [["a", 1], ["a", 1]],
    [[connection, 1n], [connection, 1n]],
    [{ table: "a", id: 1 }, { id: 1, table: "a" }],
    [buffer, buffer],
    [buffer, Buffer.from("ba").subarray(1)],
    [new Date(5), new Date(5)],
    [connection, connection]
  ])("%o and %o are one key", ([a, b]) => expect(verdictsOn(a, b)).toEqual(["ok", "illegal"]))

  test.for([
    [7, "7"],
    [["a", 1], ["a", "1"]],
    [["a", 1], '["a",1]'],
    [["a", ["b"]], [["a"], "b"]],
    [Buffer.of(1, 23), Buffer.of(12, 3)],
    [new Connection(), new Connection()]
  ])("%o and %o are two keys", ([a, b]) => expect(verdictsOn(a, b)).toEqual(["illegal", "ok"]))

  test.for([({ key }) => key.join("/"), ({ key }) => [key[0]]])(
    "a partition gets the key as it is: %s",
    (partition) => {
      expect(verdictsOn(["a", 1], ["a", 1], { ...register, partition })).toEqual(["ok", "illegal"])
    }
  )
})
