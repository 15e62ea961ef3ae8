// Goal: operations on equal keys are checked together, also if the keys are no strings. Method: a write and a read,
// each with a key of its own, offline and online.
import { describe, expect, test } from "vitest"
import {
  checkLinearizable,
  explanationText,
  History,
  OnlineChecker,
  OnlineFeed,
  register,
  sequential
} from "../../../../../entries/linearizability.ts"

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
class Id {
  constructor(n) {
    this.n = n
  }
}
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
    ["total", 7],
    ["config", ["users", 7]],
    [["a", 1], '["a",1]'],
    [["a", ["b"]], [["a"], "b"]],
    [Buffer.of(1, 23), Buffer.of(12, 3)],
    [Buffer.of(254), Buffer.of(255)],
    [new Id(1), new Id(2)]
  ])("%o and %o are two keys", ([a, b]) => expect(verdictsOn(a, b)).toEqual(["illegal", "ok"]))

  test.for([
    [7, "7"],
    [7, 7n],
    [["a", 1], ["a", "1"]],
    [{ id: 1, table: "a" }, { table: "a", id: "1" }],
    [Buffer.from("é"), "é"],
    [new Date(5), new Date(5).toISOString()],
    [new Id(7), new Id(7)],
    [new Connection(), new Connection()]
  ])("%o beside %o is refused", ([a, b]) => expect(() => verdictsOn(a, b)).toThrow("have the same text"))

  test.for([["k", undefined], [undefined, "k"]])("%o beside %o is refused", ([a, b]) => {
    expect(() => verdictsOn(a, b)).toThrow("some operations have a key, and others have none")
  })

  test("all operations may omit the key", () => expect(verdictsOn(undefined, undefined)).toEqual(["ok", "illegal"]))

  test("a partition may join two forms of a key", () => {
    expect(verdictsOn(7, "7", { ...register, partition: ({ key }) => String(key) })).toEqual(["ok", "illegal"])
  })

  test.for([({ key }) => key.join("/"), ({ key }) => [key[0]]])(
    "a partition gets the key as it is: %s",
    (partition) => {
      expect(verdictsOn(["a", 1], ["a", 1], { ...register, partition })).toEqual(["ok", "illegal"])
    }
  )
})

const cellByStep = (more) => ({
  name: "cell",
  init: 0,
  step: (n, x) => x.op === "write" ? x.value : x.return === null || x.output === n ? n : undefined,
  ...more
})

describe.for([
  ["sequential", () => sequential(0, { write: (_, n) => [n, null], read: (n) => [n, n] })],
  ["a step", cellByStep],
  ["a partition that returns the key", () => cellByStep({ partition: ({ key }) => key })]
])("offline, a user's model with %s", ([, modelOf]) => {
  const historyOf = (keyOf, output) =>
    History.of([
      { client: 1, op: "write", key: keyOf(), value: 1, call: 0, return: 1, output: null },
      { client: 1, op: "read", key: keyOf(), value: null, call: 2, return: 3, output }
    ])
  const check = (keyOf, output) => checkLinearizable(historyOf(keyOf, output), modelOf())

  test.for([
    () => ["users", 7],
    () => Buffer.from("a"),
    () => ({ id: 7 })
  ])("takes the key %s", (keyOf) => {
    const stale = check(keyOf, 0)
    expect([check(keyOf, 1).verdict, stale.verdict]).toEqual(["ok", "illegal"])
    expect(explanationText(historyOf(keyOf, 0), modelOf(), stale.keys[0])).toContain("read()")
  })

  test.for([() => new Connection(), () => [{ on: new Connection() }]])(
    "refuses a new instance in the key %s",
    (keyOf) => {
      expect(() => check(keyOf, 0)).toThrow(/^partition of model \w+ must answer a string/)
    }
  )
})

test.for([async ({ key }) => key, (x) => x])(
  "the partition %s would hide a stale read, and is refused",
  (partition) => {
    const history = [
      { client: 1, op: "write", key: "a", value: 1, call: 0, return: 1, output: null },
      { client: 1, op: "read", key: "a", value: null, call: 2, return: 3, output: 0 }
    ]
    expect(() => checkLinearizable(history, cellByStep({ partition }))).toThrow("partition of model cell must answer")
  }
)

test("online, an instance stays one key although a field changes", () => {
  const [account, checker] = [
    new (class {
      calls = 0
    })(),
    new OnlineChecker(register, { timeoutMs: Infinity })
  ]
  checker.complete(checker.invoke({ client: 1, op: "write", key: account, value: 1 }, 0), 1, null)
  account.calls++
  checker.complete(checker.invoke({ client: 1, op: "read", key: account, value: null }, 2), 3, null)
  expect(checker.result().verdict).toBe("illegal")
})
