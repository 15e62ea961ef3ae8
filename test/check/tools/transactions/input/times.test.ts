// Goal: `verifyTransactions` reads times, aborts and unknown outcomes as the manual says. Method: the smallest
// histories.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { checkLinearizable, register, verifyFiles } from "../../../../../entries/linearizability.ts"
import { levels, verifyTransactions } from "../../../../../entries/transactions.ts"
import { transactionsAt } from "../../../../../check/tools/transactions/verify.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const [STRICT, SESSION, SERIAL] = ["strict-serializable", "strong-session-serializable", "serializable"] as const

const txn = (client, call, end, ...operations) => ({ client, call, return: end, operations })
const append = (element, key = "x") => ["append", key, element]
const write = (value) => ["w", "x", value]
const read = (value, key = "x") => ["r", key, value]
const verdicts = (history, ...some) => some.map((level) => verifyTransactions(history, level).verdict)

const fresh = [txn(1, 0, 10, append(1)), txn(2, 20, 30, read([1]))]
const stale = [fresh[0], txn(2, 20, 30, read([]))]
const skew = [txn(1, 0, 10, read([]), append(1, "y")), txn(2, 0, 10, read([], "y"), append(1))]

const timed = (convert) => (history) => history.map((x) => ({ ...x, call: convert(x.call), return: convert(x.return) }))
const without = (...fields) => (history) =>
  history.map((x) => Object.fromEntries(Object.entries(x).filter(([field]) => !fields.includes(field))))
const untimed = without("call", "return")

test.for(Object.entries({
  numbers: timed((t) => t),
  fractions: timed((t) => t / 1000),
  "Date objects": timed((t) => new Date(t)),
  "numbers as strings": timed((t) => String(t + 95)),
  "nanoseconds as strings": timed((t) => String(10n ** 18n + BigInt(t))),
  "ISO strings": timed((t) => new Date(t).toISOString()),
  "bigints above 2^53": timed((t) => 10n ** 18n + BigInt(t)),
  "named clients": (history) => history.map((x) => ({ ...x, client: `worker-${x.client}` })),
  "no clients": without("client"),
  "an iterator": (history) => history.values(),
  "a reversed list": (history) => history.toReversed()
}))("a history with %s has real time", ([, convert]) => {
  expect([fresh, stale].flatMap((history) => verdicts(convert(history), STRICT))).toEqual(["ok", "illegal"])
})

test.for(Object.entries({
  "no times": untimed,
  "no returns": without("return"),
  "no calls": without("call"),
  "calls of null": (history) => history.map((x) => ({ ...x, call: null })),
  "empty strings": timed(() => ""),
  pairs: timed((t) => [0, t])
}))("a history with %s is judged only without real time", ([, convert]) => {
  expect([fresh, stale, skew].flatMap((history) => verdicts(convert(history), SERIAL, STRICT)))
    .toEqual(["ok", "unknown", "ok", "unknown", "illegal", "illegal"])
  expect(verifyTransactions(convert(stale)).reason)
    .toBe(`${STRICT} needs real time, but transaction 0 lacks a time; ${SESSION} holds`)
})

describe("without usable times", () => {
  test("a return before its call is named", () => {
    const history = [fresh[0], txn(2, 20, 19, read([1]))]
    expect(verdicts(history, STRICT, SERIAL)).toEqual(["unknown", "ok"])
    expect(verifyTransactions(history).reason).toContain("transaction 1 returns before its call")
  })

  test("a client has the order of the list", () => {
    expect(verdicts(untimed([stale[0], { ...stale[1], client: 1 }]), SESSION, SERIAL)).toEqual(["illegal", "ok"])
  })

  test("transactions without a client have no order", () => {
    expect(verdicts(without("call", "return", "client")(stale), SESSION, SERIAL)).toEqual(["unknown", "ok"])
  })

  test("repeated values are searched", () => {
    expect(verdicts(untimed([txn(1, 0, 0, read(1)), txn(2, 0, 0, write(1)), txn(3, 0, 0, write(1))]), SERIAL, STRICT))
      .toEqual(["ok", "unknown"])
  })
})

describe("at equal times", () => {
  const ownRead = (list) => [fresh[0], txn(1, 10, 20, read(list)), txn(2, 30, 40, read([1]))]

  test("busy clients are concurrent", () => {
    expect([
      [txn(1, 0, 5, append(1)), txn(2, 0, 5, append(1, "y")), txn(1, 5, 5, read([], "y"))],
      [txn(1, 0, 5, append(1)), txn(2, 0, 5, read([], "y")), txn(1, 5, 9, append(2)), txn(2, 5, 9, read([]))]
    ].flatMap((history) => verdicts(history, STRICT))).toEqual(["ok", "ok"])
  })

  test("a script's stale read leaves the levels with real time undecided", () => {
    const script = (list) => [fresh[0], txn(2, 10, 20, read(list))]
    expect(verdicts(script([]), STRICT, "strong-snapshot-isolation", SESSION)).toEqual(["unknown", "unknown", "ok"])
    expect(verifyTransactions(script([])).reason).toContain("finer clock")
    expect(verifyTransactions(script([]), SERIAL))
      .toMatchObject({ verdict: "ok", strongest: SERIAL, undecidedLevels: [STRICT] })
    expect(verifyTransactions(script([1]))).toMatchObject({ verdict: "ok", strongest: STRICT, undecidedLevels: [] })
  })

  test("a script may read a transaction without a reply that began during the read", () => {
    expect(verdicts([fresh[0], txn(2, 10, 20, read([1, 2])), txn(3, 15, null, append(2))], STRICT)).toEqual(["ok"])
  })

  test("a client must see its own write", () => {
    expect(verdicts(ownRead([1]), STRICT, SESSION)).toEqual(["ok", "ok"])
    expect(verdicts(ownRead([]), STRICT, SESSION, "strong-snapshot-isolation", SERIAL))
      .toEqual(["illegal", "illegal", "illegal", "ok"])
    expect(verifyTransactions(ownRead([])).anomalies[0].steps.map(({ reason }) => reason))
      .toContainEqual(expect.stringMatching(/process 1 had ended T\d before it began T\d/))
  })

  test("a client has the order of the list, also with repeated values", () => {
    const inOneTick = (...steps) => steps.map((step) => txn(1, 7, 7, step))
    expect([[1, 2], [1]].flatMap((list) => verdicts(inOneTick(append(1), append(2), read(list)), STRICT)))
      .toEqual(["ok", "illegal"])
    const repeated = (
      value
    ) => [...inOneTick(write(1), write(2), write(1), write(3), read(value)), txn(2, 9, 9, read(1))]
    expect(verdicts([...repeated(3), txn(3, 8, 8, write(1))], STRICT, SESSION)).toEqual(["ok", "ok"])
    expect(verdicts([...repeated(1), txn(3, 8, 8, write(1))], STRICT, SESSION)).toEqual(["illegal", "unknown"])
  })
})

test("a transaction may begin at -Infinity", () => {
  expect(verdicts([txn(0, -Infinity, 0, append(1)), stale[1]], STRICT)).toEqual(["illegal"])
})

test("overlapping transactions of one client are refused", () => {
  expect(() => verifyTransactions([fresh[0], txn(1, 5, 30, read([1]))]))
    .toThrow("transaction 1: process 1 invokes a transaction while that of line 1 is open")
})

test.for([1.5, 2 ** 40, {}])("the client %j is refused", (client) => {
  expect(() => verifyTransactions([txn(client, 0, 1, append(1))])).toThrow(
    /^transaction 0: process .* is (neither|beyond)/
  )
})

test.for([null, undefined])("an abort with the return %s must not be read", (end) => {
  expect(verdicts([{ ...txn(1, 0, end, append(1)), aborted: true }, fresh[1]], "read-committed")).toEqual(["illegal"])
})

test.for([null, undefined])("a transaction with the return %s may take effect after its client's next", (end) => {
  const history = [txn(1, 0, end, read(null), append(1)), txn(1, 20, 30, read([])), txn(1, 40, 50, read([1]))]
  expect(verdicts(history, STRICT, SESSION)).toEqual(["ok", "ok"])
})

test("a misspelt level is refused with the list of levels", () => {
  expect(() => verifyTransactions(fresh, "serialisable"))
    .toThrow(new TypeError(`"serialisable" is no isolation level: expected one of ${levels.join(", ")}`))
})

describe("in a file", () => {
  const file = join(temporaryDirectory(), "history.jsonl")
  const verify = async (lines, level, asTransactions = true, { timeoutMs, memoryBytes } = {}) => {
    writeFileSync(file, lines.map((line) => JSON.stringify(line)).join("\n"))
    const transactions = transactionsAt(level, timeoutMs, undefined, memoryBytes)
    return (await verifyFiles([file], { transactions, asTransactions })).histories[0]
  }
  const plain = (output) => [
    { client: 1, op: "write", key: "x", value: 1, call: 0, return: 10, output: null },
    { client: 1, op: "read", key: "x", value: null, call: 10, return: 20, output },
    { client: 2, op: "read", key: "x", value: null, call: 30, return: 40, output: 1 }
  ]
  const UNCHECKED = expect.stringContaining("the clients' orders at equal times were not checked together")

  test("completions without invocations have no real time", async () => {
    const lines = stale.map(({ client, operations }) => ({ process: client, type: "ok", f: "txn", value: operations }))
    expect((await verify(lines, STRICT, false)).verdict).toBe("unknown")
  })

  test("a missed own write at equal times leaves linearizability undecided, and violates a session level", async () => {
    expect(checkLinearizable(plain(null), register).verdict).toBe("unknown")
    expect((await verify(plain(null), STRICT)).verdict).toBe("unknown")
    expect((await verify(plain(null), SERIAL)).verdict).toBe("ok")
    expect((await verify(plain(null), SESSION)).verdict).toBe("illegal")
    expect((await verifyFiles([file], { consistency: "sequential" })).verdict).toBe("illegal")
    const { notes, verdict } = await verify(plain(1), SESSION)
    expect(verdict).toBe("ok")
    expect(notes).not.toContainEqual(UNCHECKED)
  })

  /** A client writes `count` values and reads each, with a tie between any two calls. */
  const tied = (count, valueOf = (n) => n) =>
    Array.from({ length: count }, (_, n) => [
      { client: 3, op: "write", key: "y", value: valueOf(n), call: 2 * n, return: 2 * n + 1, output: null },
      { client: 3, op: "read", key: "y", value: null, call: 2 * n + 1, return: 2 * n + 2, output: valueOf(n) }
    ]).flat()

  test.for([
    ["memory to read the history", tied(100), { memoryBytes: 1000 }, "MiB"],
    ["memory for the graph", tied(100), { memoryBytes: 30_000 }, "MiB"],
    ["memory, with repeated values", tied(100, (n) => n % 3), { memoryBytes: 25_000 }, "MiB"],
    ["time", tied(5000), { timeoutMs: 0 }, "time ran out"]
  ])("a missed own write is undecided without enough %s", async ([, others, limits, limit]) => {
    const history = [...others, ...plain(null)]
    expect((await verify(history, SESSION)).verdict).toBe("illegal")
    const { nothing, verdict } = await verify(history, SESSION, true, limits)
    expect([verdict, nothing]).toEqual(["unknown", UNCHECKED])
    expect(nothing).toContain(limit)
  })

  test("a correct history with ties passes, also with repeated values", async () => {
    for (const history of [tied(100), tied(100, (n) => n % 3)])
      expect((await verify(history, SESSION)).verdict).toBe("ok")
  })

  test("strict serializability is linearizability, and needs no more memory", async () => {
    expect((await verify(plain(1), STRICT, true, { memoryBytes: 1 })).verdict).toBe("ok")
  })

  test.for(["strong-snapshot-isolation", "strong-serializable"])(
    "%s checks the ties of one client at a time, and says so",
    async (level) => {
      expect((await verify(plain(null), level)).verdict).toBe("unknown")
      expect(await verify(plain(1), level)).toMatchObject({ verdict: "ok", notes: [UNCHECKED] })
      expect((await verify(plain(1).toSpliced(1, 1), level)).notes).not.toContainEqual(UNCHECKED)
    }
  )

  test("overlapping operations of a client have no order", async () => {
    expect((await verify(plain(null).with(1, { ...plain(null)[1], call: 9 }), SESSION)).verdict).toBe("ok")
  })

  test.for([null, 1])(
    "a linearizable history that also writes %s passes a session level with a note",
    async (value) => {
      const { notes, verdict } = await verify([...plain(1), { ...plain(1)[0], value, call: 50, return: 60 }], SESSION)
      expect(verdict).toBe("ok")
      expect(notes).toContainEqual(UNCHECKED)
    }
  )
})
