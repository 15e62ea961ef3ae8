import { writeFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { describe, expect, test } from "vitest"
import { arityOf } from "../../../../../check/tools/linearizability/models/parameters.ts"
import { checkLinearizable, Recorder, sequential, verifyFiles } from "../../../../../entries/linearizability.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"

const directory = temporaryDirectory()
let files = 0

/** The verdict with its reasons, or the refusal. */
const verify = async (model, history, options = {}) => {
  const [module, file] = [join(directory, `${++files}.mjs`), join(directory, `${files}.txt`)]
  const library = JSON.stringify(resolve("entries/linearizability.ts"))
  writeFileSync(
    module,
    `import { canonical, counter, oneOf, register, sequential } from ${library}\nexport const model = ${model}`
  )
  writeFileSync(file, history)
  try {
    const [{ bad, nothing = "", verdict }] =
      (await verifyFiles([file], { model: module, timeoutMs: 100_000, ...options })).histories
    return `${verdict} ${bad.map(({ reason }) => reason).join()}${nothing}`.trim()
  } catch (error) {
    return `refused: ${error.message}`
  }
}

const jsonOf = (value) =>
  JSON.stringify(value, (_, part) => typeof part === "bigint" ? JSON.rawJSON(String(part)) : part)
const lines = (...calls) =>
  calls.map(([op, value, output], n) => jsonOf({ client: 0, op, value, output, call: 2 * n, return: 2 * n + 1 })).join(
    "\n"
  )
const edn = (...calls) =>
  calls.map(([f, value, reply, type = "ok"], n) =>
    `{:process ${n} :type :invoke :f :${f} :value ${value}}\n{:process ${n} :type :${type} :f :${f} :value ${reply}}`
  ).join("\n")
const porcupine = (...calls) =>
  jsonOf(calls.map(([Input, Output], n) => ({ ClientId: 0, Input, Call: 2 * n, Output, Return: 2 * n + 1 })))
const handwritten = (init, step, more = "") => `{ name: "mine", init: ${init}, step: ${step}, ${more} }`

const illegal = /^illegal/

describe("a function of several arguments", () => {
  test.for([
    ["s => s", "none"],
    ["s => f(s, 1)", "none"],
    ["() => 0", "none"],
    ["(s, /* a, b */) => 0", "none"],
    ["(s, a) => 0", "one"],
    ["(s, a = 1,) => 0", "one"],
    ["([s, t], [a, b]) => 0", "one"],
    ["(s, { a, b = ', )' } = {}) => 0", "one"],
    ["(s, a = /[,)']/) => 0", "one"],
    ["(s, // first, (second)\n a) => 0", "one"],
    ["((s, a) => 0).bind(null)", "one"],
    ["(s, a, b) => 0", "several"],
    ["(s, a = f(1, 2), b = 3) => 0", "several"],
    ["(s, ...items) => 0", "several"],
    ["(...all) => 0", "several"],
    ["({ book(s, a, b = 1) {} }).book", "several"]
  ])("%s declares %s", ([source, arity]) => {
    expect(arityOf(process.getBuiltinModule("node:vm").runInThisContext(source))).toBe(arity)
  })

  const seats = (parameters) =>
    `sequential({}, { book: (s, ${parameters}) => seat in s ? [s, false] : [{ ...s, [seat]: user }, true] })`
  const twice = (valueOf) => lines(["book", valueOf("12A", "ann"), true], ["book", valueOf("12A", "bob"), true])

  test.for(["seat, user", "seat, user = 'guest'", "seat, ...user"])(
    "(%s) refuses a bare list or object",
    async (parameters) => {
      const remedies = /^refused: .*:1: the value of book must be \{"\$args":.*\(state, \[a, b\]\)/
      expect(await verify(seats(parameters), twice((...all) => all))).toMatch(remedies)
      expect(await verify(seats(parameters), twice((seat, user) => ({ seat, user })))).toMatch(remedies)
      expect(await verify(seats(parameters), edn(["book", `["12A" "ann"]`, true]))).toMatch(remedies)
      expect(await verify(seats(parameters), twice((...$args) => ({ $args })))).toMatch(illegal)
      expect(await verify(seats(parameters), twice((seat) => seat))).toMatch(illegal)
    }
  )

  test("one destructured parameter gets the list or the object", async () => {
    expect(await verify(seats("[seat, user]"), twice((...all) => all))).toMatch(illegal)
    expect(await verify(seats("{ seat, user } = {}"), twice((seat, user) => ({ seat, user })))).toMatch(illegal)
  })

  test("the recorder writes $args where a bare list would be refused", async () => {
    const model = sequential(0, { add: (sum, items, _options) => [sum + items.length, sum + items.length] })
    const recorder = new Recorder()
    await recorder.client(model, { add: async (items) => items.length }).add(["a", "b"])
    const [x] = recorder.history().operations()
    expect(x.value).toEqual({ $args: [["a", "b"]] })
    expect(checkLinearizable([x], model).verdict).toBe("ok")
    expect(() => checkLinearizable([{ ...x, value: ["a", "b"] }], model)).toThrow("$args")
  })
})

describe("events", () => {
  const sum = (op) => [
    `sequential(0, { ${op}: (s, n) => [s + n, s + n] })`,
    handwritten(0, "(s, x) => x.return === null || x.output === s + x.value ? s + x.value : undefined")
  ]

  test.for(["add", "write", "put", "append", "enqueue", "remove", "cas", "acquire", "drain", "lock", "raise"])(
    "%s keeps its value and its reply",
    async (op) => {
      for (const model of sum(op)) {
        expect(await verify(model, edn([op, 1, 1], [op, 1, 2]))).toBe("ok")
        expect(await verify(model, edn([op, 2, 2], [op, 1, 3], [op, 1, 1]))).toMatch(illegal)
      }
    }
  )

  const fields = `sequential({}, { put: (s, [k, v]) => [{ ...s, [k]: v }, null], get: (s, k) => [s, s[k] ?? null] })`
  const put = ["put", `["mail" "a"]`, `["mail" "a"]`]

  test("a get keeps its argument, so a lost write is found", async () => {
    const keyed = (reply) => edn(put, ["get", `"mail"`, reply]).replaceAll(":f ", `:key "ann" :f `)
    expect(await verify(fields, keyed(`"a"`))).toBe("ok")
    expect(await verify(fields, keyed("nil"))).toMatch(illegal)
  })

  test("a reply that repeats its value matches null or that value, in every outcome of a choice", async () => {
    const model = `sequential(0, { offer: (s, n) => oneOf([[n, null], [-n, n]]), read: (s) => [s, s] })`
    expect(await verify(model, edn(["offer", 1, 1], ["read", "nil", 1]))).toBe("ok")
    expect(await verify(model, edn(["offer", 1, 1], ["read", "nil", -1]))).toBe("ok")
    expect(await verify(model, edn(["offer", 1, "nil"], ["read", "nil", -1]))).toMatch(illegal)
  })

  const cell =
    `sequential(null, { write: (s, v) => [v, null], read: (s) => [s, s], cas: (s, [a, b]) => s === a ? [b, true] : [s, false] })`
  const cellStep = handwritten(
    "null",
    `(s, { op, value, output, return: end }) => op === "write" ? (output === null ? value : undefined)
      : op === "read" ? (end === null || output === s ? s : undefined)
      : output === true || end === null && s === value[0] ? (s === value[0] ? value[1] : undefined) : s`
  )

  test.for([cell, cellStep])("a register of Jepsen's keeps its verdicts (%#)", async (model) => {
    const written = [["write", 1, 1], ["cas", "[1 2]", "[1 2]"]]
    expect(await verify(model, edn(...written, ["read", "nil", 2]))).toBe("ok")
    expect(await verify(model, edn(...written, ["cas", "[1 3]", "[1 3]"], ["read", "nil", 2]))).toMatch(illegal)
    // Knossos copies the reply into the invocation.
    expect(await verify(model, edn(["read", 5, 5], ["write", 1, 1]))).toMatch(illegal)
    const independent = (reply) =>
      edn(["write", "[7 1]", "[7 1]"], ["write", "[8 2]", "[8 2]"], ["read", "[7 nil]", reply])
    expect(await verify(model, independent("[7 1]"))).toBe("ok")
    expect(await verify(model, independent("[7 2]"))).toMatch(illegal)
  })

  test("a repeated value is no evidence", async () => {
    expect(await verify(cell, edn(["write", 1, 1], ["read", "nil", "nil", "info"]))).toMatch(
      /^unknown no read was answered/
    )
  })

  test.for(["true", "null"])("an acquire that returns %s may be written as :ok", async (output) => {
    const model =
      `sequential(false, { acquire: (s) => s ? oneOf([]) : [true, ${output}], release: () => [false, ${output}] })`
    const [acquire, release] = [["acquire", "nil", "nil"], ["release", "nil", "nil"]]
    expect(await verify(model, edn(acquire, release, acquire))).toBe("ok")
    expect(await verify(model, edn(acquire, acquire))).toMatch(illegal)
  })

  test("a pair that may be a key or an argument is refused", async () => {
    const history = edn(["put", `["a" nil]`, "nil"], ["put", `["b" 1]`, "nil"])
    expect(await verify(fields, history)).toMatch(/^refused: .*--keys in-values or --keys none/)
    expect(await verify(fields, history, { keys: "none" })).toBe("ok")
    expect(await verify(fields, edn(["put", `["a" nil]`, "nil"], put, ["get", `"mail"`, `"a"`]))).toBe("ok")
  })

  test("pairs are no versions, and lists are no transactions", async () => {
    const model = `sequential(null, { write: (s, v) => [v, null], read: (s) => [s, s] })`
    for (const value of ["[nil 5]", "[[:r 1 2]]"])
      expect(await verify(model, edn(["write", value, value], ["read", "nil", value]))).toBe("ok")
  })

  test("an operation of a built-in model keeps that model's conventions", async () => {
    const model = `{ ...counter, step: (s, x) => counter.step(s, x) }`
    expect(await verify(model, edn(["add", 1, 1], ["add", 1, 1], ["read", 2, 2]))).toBe("ok")
  })
})

describe("a repeated value among the results of an operation", () => {
  const swapping = `sequential(null, { swap: (s, x) => [x, s] })`
  const swapStep = handwritten("null", "(s, x) => x.return === null || x.output === s ? x.value : undefined")

  test.for([swapping, swapStep])("is refused if the history holds only with null in its place: %s", async (model) => {
    expect(await verify(model, edn(["swap", 5, 5], ["swap", 6, 5]))).toMatch(/^refused: .*:1: swap .* write nil/)
    expect(await verify(model, edn(["swap", 5, "nil"], ["swap", 5, 5], ["swap", 6, 5]))).toBe("ok")
    expect(await verify(model, edn(["swap", 5, 5], ["swap", 6, 7]))).toMatch(illegal)
  })
})

describe("a client that is a name or a thread's id", () => {
  const by = (...calls) =>
    calls.map(([client, op, value, output], n) => jsonOf({ client, op, value, output, call: 2 * n, return: 2 * n + 1 }))
      .join("\n")
  const owner = handwritten(
    "null",
    `(s, x) => x.op === "take" ? s ?? x.client : x.return === null || x.output === s ? s : undefined`
  )
  const approval = handwritten(
    "0",
    `(s, x) => x.return === null || x.output === (x.value !== x.client) ? s + (x.value === x.client ? 0 : 1) : undefined`,
    "reads: (x) => x.value === x.client"
  )

  test.for(["ann", 140_245_678_901_234, 7])("reaches a step as the file has it: %s", async (ann) => {
    expect(await verify(owner, by([ann, "take"], ["bob", "who", null, ann]))).toBe("ok")
    expect(await verify(owner, by([ann, "take"], ["bob", "who", null, "bob"]))).toMatch(illegal)
    expect(await verify(approval, by([ann, "approve", ann, false], ["bob", "approve", ann, true]))).toBe("ok")
    expect(await verify(approval, by([ann, "approve", ann, true], ["bob", "approve", ann, true]))).toMatch(illegal)
  })
})

describe("Porcupine's operations", () => {
  test("a put keeps its reply, and a zero value also matches null", async () => {
    const swaps = (last) =>
      porcupine([{ Op: "put", Value: "a" }, { Value: "" }], [{ Op: "put", Value: "b" }, { Value: last }])
    const model = `sequential(null, { put: (s, v) => [v, s] })`
    expect(await verify(model, swaps("a"))).toBe("ok")
    expect(await verify(model, swaps(""))).toMatch(illegal)
  })

  test("a repeated value among the results of an operation is refused if it must mean null", async () => {
    const swaps = (...calls) => porcupine(...calls.map(([Value, reply]) => [{ Op: "swap", Value }, { Value: reply }]))
    const swapping = `sequential(null, { swap: (s, v) => [v, s] })`
    expect(await verify(swapping, swaps(["a", "a"], ["b", "a"]))).toMatch(/^refused: .*:1: swap .* null/)
    expect(await verify(swapping, swaps(["a", ""], ["a", "a"], ["b", "a"]))).toBe("ok")
    const register = `sequential(null, { swap: (s, v) => [v, null], get: (s) => [s, s] })`
    const echoes = porcupine(
      [{ Op: "swap", Value: "a" }, { Value: "a" }],
      [{ Op: "swap", Value: "b" }, { Value: "" }],
      [{ Op: "get" }, { Value: "b" }]
    )
    expect(await verify(register, echoes)).toBe("ok")
  })

  const transfer = `sequential({ a: 10, b: 0 }, { operation: (s, { Key, To, Amount }) =>
    s[Key] >= Amount ? [{ ...s, [Key]: s[Key] - Amount, [To]: s[To] + Amount }, true] : [s, false] })`
  const transfers = porcupine([{ Key: "a", To: "b", Amount: 10 }, true], [{ Key: "b", To: "a", Amount: 10 }, true])

  test("whole inputs with several keys need a partition", async () => {
    expect(await verify(transfer, transfers)).toMatch(/^refused: .*partition: \(x\) => x\.key.*partition: \(\) => ""/)
    expect(await verify(`{ ...${transfer}, partition: () => "" }`, transfers)).toBe("ok")
    expect(await verify(`{ ...${transfer}, partition: (x) => x.key }`, transfers)).toMatch(illegal)
  })

  test("a model of named operations is not given a part of an input", async () => {
    const history = porcupine([{ Op: "put", Value: "a", Ttl: "" }, null], [{ Op: "put", Value: "b", Ttl: "1s" }, null])
    expect(await verify(`sequential(null, { put: (s, v) => [v, null] })`, history)).toMatch(
      /^refused: .*"ttl".*"operation"/
    )
  })

  test("a nil pointer is the reply null, also for a built-in model", async () => {
    const file = join(directory, "nil.json")
    const [get, put] = [{ Op: "get", Key: "x" }, { Op: "put", Key: "x", Value: "a" }]
    writeFileSync(file, porcupine([get, { Value: null }], [put, { Value: null }], [get, { Value: "a" }]))
    expect((await verifyFiles([file])).verdict).toBe("ok")
  })
})

describe("an integer beyond 2^53", () => {
  const id = 1_800_000_000_000_000_001n

  test("is a bigint, so arithmetic is exact or fails", async () => {
    const counter = (one) => `sequential(0n, { set: (s, n) => [n, null], incr: (s) => [s + ${one}, s + ${one}] })`
    const history = (reply) => lines(["set", id, null], ["incr", null, reply])
    expect(await verify(counter("1"), history(id + 1n))).toMatch(/^refused: .*BigInt.*beyond 2\^53/)
    expect(await verify(counter("1n"), history(id + 1n))).toBe("ok")
    expect(await verify(counter("1n"), history(id + 2n))).toMatch(/^illegal .*1800000000000000002/)
    expect(await verify(counter("1n"), edn(["set", id, id], ["incr", "nil", id + 1n]))).toBe("ok")
    const maximum = `sequential(0, { raise: (s, n) => n > s ? [n, n] : [s, s] })`
    expect(await verify(maximum, lines(["raise", 9n * 10n ** 17n, 9n * 10n ** 17n], ["raise", id, id]))).toBe("ok")
    expect(BigInt.prototype).not.toHaveProperty("toJSON")
  })

  const read = (isEqual) => `x.return === null || ${isEqual} ? s : undefined`
  test.for([
    `sequential(null, { write: (s, v) => [v, null], read: (s) => [s, s] })`,
    `sequential({}, { write: (s, v) => [{ rows: [v] }, null], read: (s) => [s, s.rows?.[0]] }, { hash: JSON.stringify })`,
    `sequential({}, { write: (s, v) => [JSON.parse(JSON.stringify({ v })), null], read: (s) => [s, s.v] })`,
    `{ ...register, step: (s, x) => register.step(s, x) }`,
    handwritten("null", `(s, x) => x.op === "write" ? x.value : ${read("canonical(s) === canonical(x.output)")}`),
    handwritten(
      "null",
      `(s, x) => x.op === "write" ? x.value : ${read("JSON.stringify(s) === JSON.stringify(x.output)")}`
    )
  ])("can be stored and compared (%#)", async (model) => {
    for (const row of [(n) => n, (n) => ({ id: n })]) {
      const history = (last) =>
        lines(["write", row(id), null], ["write", row(id + 1n), null], ["read", null, row(last)])
      expect(await verify(model, history(id + 1n))).toBe("ok")
      expect(await verify(model, history(id))).toMatch(illegal)
    }
  })

  test("is refused if a trip through JSON changes the verdict", async () => {
    const model = `sequential({}, { own: (s, id) => [JSON.parse(JSON.stringify({ id })), s.id === id] })`
    expect(await verify(model, lines(["own", id, false], ["own", id, true]))).toMatch(/^refused: .*structuredClone/)
  })

  test("stays a string if the file has a string", async () => {
    const model = `sequential(0, { kind: (s, v) => [s + 1, typeof v] })`
    expect(await verify(model, lines(["kind", String(id), "string"], ["kind", id + 1n, "bigint"]))).toBe("ok")
  })
})
